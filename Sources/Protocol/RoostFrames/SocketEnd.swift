/// How a connection ended.
public enum SocketEnd: Equatable, Sendable {
    /// With a close frame. The code is `nil` if the frame had none.
    case closed(code: UInt16?, reason: String)
    /// Without a close frame: the network or the node failed.
    case broken(reason: String)

    /// The code, if it is part of the protocol.
    public var code: CloseCode? {
        switch self {
        case .closed(let code?, _): CloseCode(rawValue: code)
        case .closed(nil, _), .broken: nil
        }
    }
}
