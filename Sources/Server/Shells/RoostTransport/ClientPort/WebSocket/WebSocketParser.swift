import NIOCore
import RoostCore

/// An event in a client's byte stream.
public enum WebSocketEvent: Equatable, Sendable {
    /// A whole message, unmasked, with the opcode that the subprotocol requires; a text is UTF-8.
    case message(ByteBuffer)
    /// A ping with its payload; the pong repeats it.
    case ping(ByteBuffer)
    /// A pong.
    case pong
    /// The client's close frame; `nil` when it has no code.
    case close(code: UInt16?)
}

/// Parses the frames of a WebSocket client from pieces of any size (RFC 6455 section 5).
///
/// It accepts arbitrary bytes and buffers at most one message of at most `messageBytesMax` bytes. It never allocates
/// for a declared length before the bytes arrive, allocates nothing for a message that arrives in one read, and keeps
/// no buffer between messages.
///
/// NIO's `WebSocketFrameDecoder` does not fit a port that is open to strangers. It shows a frame only when its whole
/// payload has arrived, so a wrong head is refused late, and the work of partial frames cannot be charged to their
/// sender. NIO also unmasks one byte at a time.
public struct WebSocketParser: Sendable {
    private enum Progress {
        /// Collects the bytes of a frame's head.
        case head
        /// Collects the payload; `left` bytes are missing.
        case payload(left: Int)
    }

    private let messageOpcode: WebSocketOpcode
    private let messageBytesMax: Int
    private let fragmentsMax: Int
    private var progress = Progress.head
    private var head = WebSocketFrameHead()
    /// The received part of the current message; `nil` between messages.
    private var message: ByteBuffer?
    /// The received part of the current control frame, when it arrives in pieces.
    private var control: ByteBuffer?
    /// Frames of the current message; 0 between messages.
    private var fragments = 0
    /// The work of all calls since the last ``takeWork()``.
    private var work = 0

    /// Creates a parser for the start of a connection.
    public init(
        isText: Bool, messageBytesMax: Int = Limits.clientFrameBytesMax, fragmentsMax: Int = Limits.clientFragmentsMax
    ) {
        messageOpcode = isText ? .text : .binary
        self.messageBytesMax = messageBytesMax
        self.fragmentsMax = fragmentsMax
    }

    /// Consumes bytes from `input` up to the end of the next event; `nil` when the event is not complete yet.
    ///
    /// - Parameters:
    ///   - input: The received bytes. They are only read, so the storage may be shared.
    ///   - scratch: Space for the payload of a frame that is complete within `input`. The event shares its storage:
    ///     drop the event before the next call to save an allocation.
    /// - Returns: The event.
    /// - Throws: The violation. Do not use the parser again after it.
    public mutating func next(
        from input: inout ByteBuffer, scratch: inout ByteBuffer
    ) throws(WebSocketViolation) -> WebSocketEvent? {
        let before = input.readableBytes
        defer { work += (before - input.readableBytes + Limits.bytesPerWork - 1) / Limits.bytesPerWork }
        while true {
            switch progress {
            case .head:
                guard let byte = input.readInteger(as: UInt8.self) else { return nil }
                guard try head.append(byte) else { continue }
                try admit()
                progress = .payload(left: head.payloadBytes)
            case .payload(let left):
                let count = min(left, input.readableBytes)
                if count < left {
                    guard count > 0 else { return nil }
                    keep(count, of: &input, offset: head.payloadBytes - left)
                    progress = .payload(left: left - count)
                    return nil
                }
                if let event = try finish(count, of: &input, scratch: &scratch) { return event }
            }
        }
    }

    /// Returns the work that the bytes since the last call have caused, in units of `WorkShares`. Parts of a frame
    /// count too: reading a single byte takes as long as reading a small frame.
    public mutating func takeWork() -> Int {
        defer { work = 0 }
        return work
    }

    /// Checks a complete frame head against the current state, before any payload is consumed.
    private mutating func admit() throws(WebSocketViolation) {
        if head.opcode.isControl { return }
        if head.opcode == .continuation {
            guard fragments > 0 else { throw .strayContinuation }
        } else {
            guard fragments == 0 else { throw .interleavedMessage }
            guard head.opcode == messageOpcode else { throw .wrongOpcode(head.opcode) }
        }
        let (bytes, overflow) = head.payloadLength.addingReportingOverflow(UInt64(message?.readableBytes ?? 0))
        guard !overflow, bytes <= UInt64(messageBytesMax) else {
            throw .messageTooLong(bytes: overflow ? .max : bytes, limit: messageBytesMax)
        }
        fragments += 1
        guard fragments <= fragmentsMax else { throw .tooManyFragments(limit: fragmentsMax) }
    }

    /// Adds part of an unfinished payload to the buffer.
    private mutating func keep(_ count: Int, of input: inout ByteBuffer, offset: Int) {
        if head.opcode.isControl {
            var buffer = control.take() ?? ByteBuffer()
            unmask(count, of: &input, offset: offset, into: &buffer)
            control = buffer
        } else {
            var buffer = message.take() ?? ByteBuffer()
            unmask(count, of: &input, offset: offset, into: &buffer)
            message = buffer
        }
    }

    /// Consumes the last `count` bytes of a frame. Returns an event unless more fragments must follow.
    private mutating func finish(
        _ count: Int, of input: inout ByteBuffer, scratch: inout ByteBuffer
    ) throws(WebSocketViolation) -> WebSocketEvent? {
        let opcode = head.opcode
        let isFinal = head.isFinal
        let offset = head.payloadBytes - count
        defer {
            head = WebSocketFrameHead()
            progress = .head
        }
        if !opcode.isControl, !isFinal {
            keep(count, of: &input, offset: offset)
            return nil
        }
        let payload: ByteBuffer
        if var held = opcode.isControl ? control.take() : message.take() {
            unmask(count, of: &input, offset: offset, into: &held)
            payload = held
        } else {
            scratch.clear()
            unmask(count, of: &input, offset: offset, into: &scratch)
            payload = scratch
        }
        switch opcode {
        case .ping: return .ping(payload)
        case .pong: return .pong
        case .close: return .close(code: try closeCode(in: payload))
        case .continuation, .text, .binary:
            fragments = 0
            guard messageOpcode == .binary || payload.isUTF8 else { throw .invalidText }
            return .message(payload)
        }
    }

    private func unmask(_ count: Int, of input: inout ByteBuffer, offset: Int, into output: inout ByteBuffer) {
        let mask = head.mask(from: offset)
        output.writeWithUnsafeMutableBytes(minimumWritableBytes: count) { target in
            input.withUnsafeReadableBytes { source in
                WebSocketMask.apply(mask, to: UnsafeRawBufferPointer(rebasing: source[..<count]), into: target)
            }
            return count
        }
        input.moveReaderIndex(forwardBy: count)
    }

    private func closeCode(in payload: ByteBuffer) throws(WebSocketViolation) -> UInt16? {
        var payload = payload
        guard payload.readableBytes > 0 else { return nil }
        guard let code = payload.readInteger(as: UInt16.self) else { throw .closeTruncated }
        switch code {
        case 1000...1003, 1007...1014, 3000...4999: break
        default: throw .closeCode(code)
        }
        guard payload.isUTF8 else { throw .invalidText }
        return code
    }
}

extension ByteBuffer {
    /// Whether the readable bytes are well-formed UTF-8.
    fileprivate var isUTF8: Bool {
        do {
            _ = try UTF8Span(validating: readableBytesUInt8Span)
            return true
        } catch {
            return false
        }
    }
}
