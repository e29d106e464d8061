import NIOCore

/// What a NATS server sends to a client that has not asked for headers: lines, of which `MSG` has a payload.
enum NATSOperation {
    case info, ping, pong
    case message(subscription: Int, replyTo: String?, payload: ByteBuffer)

    /// Reads the next complete operation from `input`; `nil` if more bytes are needed.
    static func next(from input: inout ByteBuffer) throws -> NATSOperation? {
        let bytes: ByteBufferView = input.readableBytesView
        guard let end = bytes.firstIndex(of: UInt8(ascii: "\n")) else { return nil }
        let words: [String] = bytes[..<end].dropLast().split(separator: UInt8(ascii: " ")).map {
            String(decoding: $0, as: UTF8.self)
        }
        // MSG subject subscription [reply-to] bytes
        if words.first == "MSG", (4...5).contains(words.count), let subscription = Int(words[2]),
            let count = UInt32(words[words.count - 1]).map(Int.init)
        {
            let next: Int = end + 1 + count + 2
            guard next <= input.writerIndex, let payload = input.getSlice(at: end + 1, length: count) else {
                return nil
            }
            input.moveReaderIndex(to: next)
            return .message(subscription: subscription, replyTo: words.count == 5 ? words[3] : nil, payload: payload)
        }
        input.moveReaderIndex(to: end + 1)
        switch words.first {
        case "INFO": return .info
        case "PING": return .ping
        case "PONG": return .pong
        default: throw BenchFailure("NATS sent: \(words.joined(separator: " "))")
        }
    }
}
