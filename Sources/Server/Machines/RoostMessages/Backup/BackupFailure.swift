/// Why accounts cannot be read or written now.
public enum BackupFailure: Error, Equatable, Sendable, CustomStringConvertible {
    /// An owner cannot read something that it has listed.
    case unreadable
    /// An owner has no room.
    case diskFull
    /// An answer does not fit its request.
    case unexpectedAnswer

    /// What happened, and what to do.
    public var description: String {
        switch self {
        case .unreadable: "a node cannot read an account from its disk: see roost status, then try again"
        case .diskFull: "a node's disk is full: roost status names it. Make room, then run the restore again"
        case .unexpectedAnswer: "a node gave an unexpected answer: use the roost program of the nodes' release"
        }
    }
}
