import RoostCore
import RoostFrames

/// A fast path for the two binary frames that make up nearly all traffic: `send` and `ack`, if they have only the
/// common fields.
///
/// The protobuf library decodes everything else, valid or not, so this reader makes no decisions of its own. A test
/// compares both decoders on many kinds of input.
struct PlainFrameReader {
    private let bytes: UnsafeRawBufferPointer
    private var offset = 0

    /// Decodes a frame; `nil` if the library has to do it.
    static func read(_ bytes: UnsafeRawBufferPointer) -> ClientFrame? {
        var reader = PlainFrameReader(bytes: bytes)
        guard let tag = reader.readVarint(), let length = reader.readVarint(),
            length == UInt64(bytes.count - reader.offset)
        else { return nil }
        return switch tag {
        case 2 << 3 | 2: reader.readSend()
        case 3 << 3 | 2: reader.readAck()
        default: nil
        }
    }

    private init(bytes: UnsafeRawBufferPointer) {
        self.bytes = bytes
    }

    private mutating func readSend() -> ClientFrame? {
        var id: UInt64 = 0
        var to = ""
        var stream: StreamID = 0
        var number: StreamNumber = 0
        var body = UnsafeRawBufferPointer(start: nil, count: 0)
        var isRetry = false
        var seen: SeenKeys?
        while offset < bytes.count {
            switch readVarint() {
            case 1 << 3:
                guard let value = readVarint() else { return nil }
                id = value
            case 2 << 3 | 2:
                // Names are ASCII. Other text goes to the library, which checks whether it is valid UTF-8.
                guard let part = readPart(), part.allSatisfy({ $0 < 0x80 }) else { return nil }
                to = String(decoding: part, as: UTF8.self)
            case 3 << 3:
                guard let value = readVarint() else { return nil }
                stream = StreamID(value)
            case 4 << 3:
                guard let value = readVarint().flatMap(StreamNumber.init(exactly:)) else { return nil }
                number = value
            case 5 << 3 | 2:
                guard let part = readPart(), part.count <= Limits.bodyBytesMax else { return nil }
                body = part
            case 6 << 3:
                guard let value = readVarint() else { return nil }
                isRetry = value != 0
            case 70 << 3 | 2:
                // The library merges repeated fields.
                guard seen == nil, let length = readVarint(), length <= UInt64(bytes.count - offset),
                    let keys = readSeen(end: offset + Int(length))
                else { return nil }
                seen = keys
            default:
                return nil
            }
        }
        return .send(
            .init(
                id: id, to: to, stream: stream, number: number, content: MessageContent(plain: body), isRetry: isRetry,
                seen: seen))
    }

    private mutating func readSeen(end: Int) -> SeenKeys? {
        var seen = SeenKeys(own: 0, other: 0)
        while offset < end {
            guard let tag = readVarint(), let value = readVarint().flatMap(UInt32.init(exactly:)) else { return nil }
            switch tag {
            case 1 << 3: seen.own = value
            case 2 << 3: seen.other = value
            default: return nil
            }
        }
        return offset == end ? seen : nil
    }

    private mutating func readAck() -> ClientFrame? {
        var key = StreamKey(device: 0, stream: 0)
        var upTo: StreamNumber = 0
        while offset < bytes.count {
            switch readVarint() {
            case 1 << 3 | 1:
                guard bytes.count - offset >= 8 else { return nil }
                let device = bytes.loadUnaligned(fromByteOffset: offset, as: UInt64.self)
                key = StreamKey(device: DeviceID(UInt64(littleEndian: device)), stream: key.stream)
                offset += 8
            case 2 << 3:
                guard let value = readVarint() else { return nil }
                key = StreamKey(device: key.device, stream: StreamID(value))
            case 3 << 3:
                guard let value = readVarint().flatMap(StreamNumber.init(exactly:)) else { return nil }
                upTo = value
            default:
                return nil
            }
        }
        return .ack(key, upTo: upTo)
    }

    /// `nil` at the end, and for values above 63 bits: the library decides about those.
    private mutating func readVarint() -> UInt64? {
        // Tags and most lengths have one byte.
        if offset < bytes.count, bytes[offset] < 0x80 {
            defer { offset += 1 }
            return UInt64(bytes[offset])
        }
        var value: UInt64 = 0
        var shift: UInt64 = 0
        while offset < bytes.count, shift < 63 {
            let byte = bytes[offset]
            offset += 1
            value |= UInt64(byte & 0x7F) &<< shift
            if byte < 0x80 { return value }
            shift &+= 7
        }
        return nil
    }

    private mutating func readPart() -> UnsafeRawBufferPointer? {
        guard let length = readVarint(), length <= UInt64(bytes.count - offset) else { return nil }
        defer { offset += Int(length) }
        return UnsafeRawBufferPointer(rebasing: bytes[offset..<(offset + Int(length))])
    }
}
