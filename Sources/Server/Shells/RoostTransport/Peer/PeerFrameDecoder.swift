import NIOCore
import RoostCore
import RoostPeerCodec

/// Splits a link's bytes into frames. It is not a `ByteToMessageDecoder`: it copies each read out of its buffer once
/// and decodes every frame in place.
struct PeerFrameDecoder {
    /// The bytes of an incomplete frame.
    private var rest: [UInt8] = []
    /// Bytes that the first frame may have: anybody who reaches the port can send one.
    static let helloBytesMax = 1024
    private var frameBytesMax = PeerFrameDecoder.helloBytesMax

    /// Why a link's bytes were refused.
    enum Violation: Error, Equatable {
        /// A frame declares more bytes than the limit.
        case frameTooLarge(bytes: Int, limit: Int)
        /// A frame does not follow the protocol.
        case malformed(ByteReaderError)
    }

    /// Adds the bytes of one read and passes on every complete frame.
    mutating func feed(_ buffer: ByteBuffer, _ take: (PeerFrame) -> Void) throws(Violation) {
        try split(buffer) { bytes, range throws(ByteReaderError) in take(try PeerFrame.read(bytes, in: range)) }
    }

    /// The same for frames of any format.
    @inline(__always)
    mutating func split(
        _ buffer: ByteBuffer, _ read: ([UInt8], Range<Int>) throws(ByteReaderError) -> Void
    ) throws(Violation) {
        var bytes = rest
        // With a second reference, each read would copy all of an incomplete frame.
        rest = []
        bytes.append(contentsOf: buffer.readableBytesView)
        var offset = 0
        while bytes.count - offset >= PeerFrame.lengthBytes {
            let length =
                Int(bytes[offset]) | Int(bytes[offset + 1]) << 8 | Int(bytes[offset + 2]) << 16
                | Int(bytes[offset + 3]) << 24
            guard length <= frameBytesMax else { throw .frameTooLarge(bytes: length, limit: frameBytesMax) }
            let start = offset + PeerFrame.lengthBytes
            guard bytes.count - start >= length else { break }
            do throws(ByteReaderError) {
                try read(bytes, start..<start + length)
            } catch {
                throw .malformed(error)
            }
            frameBytesMax = Limits.peerFrameBytesMax
            offset = start + length
        }
        if offset < bytes.count { rest = offset == 0 ? bytes : Array(bytes[offset...]) }
    }
}
