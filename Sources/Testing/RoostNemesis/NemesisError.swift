/// An error that prevents or interrupts a run. Errors of the nodes are in the report instead.
package enum NemesisError: Error, Equatable, CustomStringConvertible {
    /// A program that the run needs failed.
    case commandFailed(command: String, status: Int32, output: String)
    /// A node stopped by itself, or did not start.
    case nodeNotUp(name: String, log: String)
    /// A node should have stopped, but still runs.
    case nodeNotStopped(name: String, seconds: Double, log: String)
    /// Something did not happen in time.
    case timedOut(what: String, seconds: Double)
    /// An answer could not be parsed.
    case unreadable(what: String)
    /// The run was interrupted on request.
    case interrupted
    /// An option is out of its range.
    case invalidOption(String)

    /// A message for people.
    package var description: String {
        switch self {
        case .commandFailed(let command, let status, let output): "\(command): status \(status): \(output)"
        case .nodeNotUp(let name, let log): "\(name) is not running; the end of its log:\n\(log)"
        case .nodeNotStopped(let name, let seconds, let log):
            "\(name) has not stopped after \(Int(seconds)) s; the end of its log:\n\(log)"
        case .timedOut(let what, let seconds): "timeout after \(Int(seconds)) s of waiting for \(what)"
        case .unreadable(let what): "\(what) cannot be read"
        case .interrupted: "the run was interrupted"
        case .invalidOption(let text): text
        }
    }
}
