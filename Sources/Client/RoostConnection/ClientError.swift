import RoostCore
import RoostFrameCodec

/// Why a request to a node failed. Each case names the node.
public enum ClientError: Error, Equatable, Sendable, CustomStringConvertible {
    /// The text is not a node's address.
    case invalidAddress(String)
    /// The connection failed.
    case unreachable(url: String, reason: String)
    /// The node did not answer in time.
    case timedOut(url: String, seconds: Int)
    /// The node answered with an HTTP error; `code` and `text` are its own.
    case refused(url: String, status: Int, code: String, text: String)
    /// The answer violates the protocol.
    case malformedAnswer(url: String, reason: String)
    /// The connection ended before the answer arrived.
    case connectionLost(url: String)

    /// The error in one sentence.
    public var description: String {
        switch self {
        case .invalidAddress(let text):
            "“\(text)” is not a node's address: use for example http://127.0.0.1:7400"
        case .unreachable(let url, let reason): "cannot reach \(url): \(reason)"
        case .timedOut(let url, let seconds): "\(url) did not answer within \(seconds) s"
        case .refused(let url, let status, let code, let text):
            "\(url) refused the request: \(text.escapedForTerminal) (\(code.escapedForTerminal), HTTP \(status))"
        case .malformedAnswer(let url, let reason): "\(url) sent an invalid answer: \(reason)"
        case .connectionLost(let url): "\(url) closed the connection before it answered"
        }
    }
}
