/// Why settings are refused.
public enum SettingsError: Error, Equatable, Sendable, CustomStringConvertible {
    /// An invalid value: the key, the value and the rule that it breaks.
    case invalid(String, String, String)
    /// The file of `--config` cannot be read.
    case unreadableFile(String, String)
    /// The node cannot listen on the given address.
    case cannotListen(String, String, String)
    /// There are no keys for S3 in the given file, or without one, in the environment.
    case noKeys(String, String)
    /// Other nodes could not reach this one. The text says what to add.
    case unreachable(String)
    /// Only some of these settings are given.
    case incomplete(String)
    /// Any other mistakes, one on each line.
    case mistaken(String)

    /// Tells a supervisor not to start the node again: an operator must act first.
    public static let refusalExitCode: Int32 = 3

    /// The exit code of a node. A supervisor starts it again only after 1: a port or a name server may come back.
    public var exitCode: Int32 {
        switch self {
        case .invalid, .unreadableFile, .incomplete, .mistaken: 64
        case .noKeys: Self.refusalExitCode
        case .cannotListen, .unreachable: 1
        }
    }

    /// The error for the operator.
    public var description: String {
        switch self {
        case .invalid(let key, let value, let rule): "--\(key) '\(value)' is invalid: it must be \(rule)"
        case .unreadableFile(let file, let reason): "cannot read the configuration file \(file): \(reason)"
        case .cannotListen(let key, let address, let reason):
            "cannot listen on \(address) (\(reason)): set another address with --\(key)"
        case .noKeys(let file, let reason):
            file.isEmpty
                ? "no keys for S3: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or use --s3-credentials"
                : "cannot read the keys for S3 from \(file): \(reason)"
        case .unreachable(let text), .mistaken(let text): text
        case .incomplete(let keys): "a setting is missing: give all of \(keys)"
        }
    }
}
