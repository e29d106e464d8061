import CZlib
import NIOCore
import Synchronization

/// Bytes in the gzip format of RFC 1952. The first request compresses them: all files would take a third of a start.
final class Gzip: Sendable {
    /// The largest window, plus 16 for a gzip header instead of zlib's own.
    private static let windowBits = MAX_WBITS + 16

    private let plain: ByteBuffer
    private let result: Mutex<ByteBuffer??> = Mutex(.none)

    init(_ plain: ByteBuffer) { self.plain = plain }

    /// `nil` if the format saves nothing.
    var bytes: ByteBuffer? {
        result.withLock { result in
            if case .some(let known) = result { return known }
            let bytes: ByteBuffer? = Self.compress(Array(buffer: plain)).map { ByteBuffer(bytes: $0) }
            result = .some(bytes)
            return bytes
        }
    }

    /// Returns nil if the result would be larger than `bytes`.
    private static func compress(_ bytes: [UInt8]) -> [UInt8]? {
        var input = bytes
        var output = bytes
        var state = z_stream()
        // zlib remembers the address of its stream.
        let status = withUnsafeMutablePointer(to: &state) { stream -> Int32 in
            let status = deflateInit2_(
                stream, Z_BEST_COMPRESSION, Z_DEFLATED, windowBits, MAX_MEM_LEVEL, Z_DEFAULT_STRATEGY, ZLIB_VERSION,
                Int32(MemoryLayout<z_stream>.size))
            guard status == Z_OK else { return status }
            defer { deflateEnd(stream) }
            return input.withUnsafeMutableBufferPointer { input in
                output.withUnsafeMutableBufferPointer { output in
                    stream.pointee.next_in = input.baseAddress
                    stream.pointee.avail_in = uInt(input.count)
                    stream.pointee.next_out = output.baseAddress
                    stream.pointee.avail_out = uInt(output.count)
                    return deflate(stream, Z_FINISH)
                }
            }
        }
        return status == Z_STREAM_END ? Array(output.prefix(Int(state.total_out))) : nil
    }
}
