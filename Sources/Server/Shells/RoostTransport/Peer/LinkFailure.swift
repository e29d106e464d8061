import Glibc
import NIOCore

/// How a link has broken, or why it could not connect.
public enum LinkFailure: Sendable {
    /// The host answers, but nothing listens on the port.
    case refused
    /// The host does not answer.
    case noRoute
    /// The port takes the connection, but no hello comes.
    case mute
    /// The connection was closed, or the name has no address.
    case other

    init(connecting error: any Error) {
        if case ChannelError.connectTimeout = error {
            self = .noRoute
            return
        }
        switch (error as? IOError)?.errnoCode {
        case ECONNREFUSED: self = .refused
        // EACCES and EPERM come from this host's own routes and firewall.
        case ETIMEDOUT, EHOSTUNREACH, EHOSTDOWN, ENETUNREACH, ENETDOWN, EACCES, EPERM: self = .noRoute
        default: self = .other
        }
    }
}
