import NIOCore
import RoostCore

/// Writes masked WebSocket frames of a client into one buffer, which is sent at once.
///
/// The load generator writes with it too. NIO's `WebSocketFrameEncoder` masks one byte at a time and needs a buffer for
/// each frame: 10,800 instructions for 230 bytes where this takes 5,400 (callgrind, one frame a flush).
struct WebSocketWriter {
    enum Opcode: UInt8 {
        case text = 1
        case binary = 2
        case close = 8
        case pong = 10
    }

    /// Frames that were written but not taken yet.
    var pending: ByteBuffer
    // Masks protect proxies from scripts in a browser (RFC 6455 section 10.3). Here only our code chooses the payload,
    // so a fast generator is enough: a system call per frame would cost more than the whole encoding.
    private var maskKeys: SeededRandom

    init(allocator: ByteBufferAllocator, seed: UInt64) {
        pending = allocator.buffer(capacity: 0)
        maskKeys = SeededRandom(seed: seed)
    }

    mutating func write(_ opcode: Opcode, _ payload: UnsafeRawBufferPointer) {
        pending.writeInteger(0x80 | opcode.rawValue)
        switch payload.count {
        case ..<126:
            pending.writeInteger(0x80 | UInt8(payload.count))
        case ..<65_536:
            pending.writeInteger(0x80 | 126 as UInt8)
            pending.writeInteger(UInt16(payload.count))
        default:
            pending.writeInteger(0x80 | 127 as UInt8)
            pending.writeInteger(UInt64(payload.count))
        }
        let key = UInt32(truncatingIfNeeded: maskKeys.next())
        pending.writeInteger(key, endianness: .little)
        let doubled = UInt64(key) << 32 | UInt64(key)
        pending.writeWithUnsafeMutableBytes(minimumWritableBytes: payload.count) { output in
            var offset = 0
            while offset + 8 <= payload.count {
                let word = UInt64(littleEndian: payload.loadUnaligned(fromByteOffset: offset, as: UInt64.self))
                output.storeBytes(of: (word ^ doubled).littleEndian, toByteOffset: offset, as: UInt64.self)
                offset += 8
            }
            while offset < payload.count {
                output[offset] = payload[offset] ^ UInt8(truncatingIfNeeded: key >> UInt32(offset % 4 * 8))
                offset += 1
            }
            return payload.count
        }
    }

    /// Returns the frames written since the last call; `nil` if there are none.
    mutating func take() -> ByteBuffer? {
        guard pending.readableBytes > 0 else { return nil }
        let taken = pending
        pending = ByteBufferAllocator().buffer(capacity: 0)
        return taken
    }
}
