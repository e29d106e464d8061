/// The frame types of RFC 6455 section 5.2. The other values of the four-bit field are reserved.
public enum WebSocketOpcode: UInt8, Sendable {
    /// The next part of a fragmented message.
    case continuation = 0x0
    /// A text message in UTF-8.
    case text = 0x1
    /// A binary message.
    case binary = 0x2
    /// The close frame.
    case close = 0x8
    /// A ping.
    case ping = 0x9
    /// A pong, the reply to a ping.
    case pong = 0xA

    /// Whether this is a control frame: short, never fragmented, allowed between the fragments of a message.
    public var isControl: Bool { rawValue & 0x8 != 0 }
}
