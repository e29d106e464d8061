import NIOCore
import RoostCore
import RoostMedia

/// Splits the bytes of a media connection into frames. A body that arrives in one read is not copied.
struct MediaFrameDecoder {
    /// Why a connection's bytes were refused.
    enum Violation: Error, Equatable {
        /// A head or a body declares more bytes than the limit.
        case tooLarge(bytes: Int, limit: Int)
        /// A frame does not follow the protocol.
        case malformed(ByteReaderError)
    }

    /// Bytes that the first head may have: anybody who reaches the port can send one.
    private static let helloBytesMax = 256

    /// The lengths and the head of the next frame, as far as they have arrived.
    private var start: [UInt8] = []
    private var headBytes = 0
    private var headBytesMax: Int
    private var bodyBytes = 0
    private var bodyBytesMax: Int
    /// A frame whose body is still arriving.
    private var frame: MediaFrame?
    private var body = ByteBuffer()

    /// Creates a decoder for the start of a connection.
    /// - Parameter isFromStranger: whether the first frame is a hello, which is short and has no body.
    init(isFromStranger: Bool) {
        headBytesMax = isFromStranger ? MediaFrameDecoder.helloBytesMax : MediaFrame.headBytesMax
        bodyBytesMax = isFromStranger ? 0 : MediaFrame.bodyBytesMax
    }

    /// Adds the bytes of one read and passes on every complete frame with its body.
    mutating func feed(_ input: ByteBuffer, _ take: (MediaFrame, ByteBuffer) -> Void) throws(Violation) {
        var input = input
        while input.readableBytes > 0 {
            if frame == nil { try readStart(&input) } else { readBody(&input) }
            guard let complete = frame, body.readableBytes == bodyBytes else { continue }
            frame = nil
            let bytes = body
            body = ByteBuffer()
            take(complete, bytes)
        }
    }

    private mutating func readStart(_ input: inout ByteBuffer) throws(Violation) {
        let wanted = MediaFrame.prefixBytes + (start.count < MediaFrame.prefixBytes ? 0 : headBytes)
        start += input.readBytes(length: min(wanted - start.count, input.readableBytes)) ?? []
        guard start.count == wanted else { return }
        if wanted == MediaFrame.prefixBytes {
            headBytes = number(at: 0)
            bodyBytes = number(at: 4)
            guard headBytes <= headBytesMax else { throw .tooLarge(bytes: headBytes, limit: headBytesMax) }
            guard headBytes > 0 else { throw .malformed(.truncated(needed: 1, left: 0)) }
            guard bodyBytes <= bodyBytesMax else { throw .tooLarge(bytes: bodyBytes, limit: bodyBytesMax) }
            return
        }
        do throws(ByteReaderError) {
            frame = try MediaFrame(head: Array(start[MediaFrame.prefixBytes...]))
        } catch {
            throw .malformed(error)
        }
        start.removeAll(keepingCapacity: headBytes < 1024)
        headBytesMax = MediaFrame.headBytesMax
        bodyBytesMax = MediaFrame.bodyBytesMax
    }

    private mutating func readBody(_ input: inout ByteBuffer) {
        let left = bodyBytes - body.readableBytes
        guard var part = input.readSlice(length: min(left, input.readableBytes)) else { return }
        if part.readableBytes == bodyBytes {
            body = part
        } else {
            if body.readableBytes == 0 { body.reserveCapacity(bodyBytes) }
            body.writeBuffer(&part)
        }
    }

    private func number(at offset: Int) -> Int {
        (0..<4).reduce(0) { $0 | Int(start[offset + $1]) << (8 * $1) }
    }
}
