import RoostCore

/// Replaces fields of a frame with numbers that often break arithmetic. The rest of the frame stays valid.
public enum EdgeNumbers {
    /// Powers of two, limits, and their neighbours.
    public static let values: [UInt64] = {
        let limits: [UInt64] = [
            1 << 7, 1 << 14, 1 << 16, 1 << 31, 1 << 32, 1 << 36, 1 << 53, 1 << 62, 1 << 63, Limits.streamNumberMax,
            Limits.counterMax, Limits.wallMillisecondsMax, Limits.copyBytesPerSecondMax, UInt64(Limits.windowMax),
            UInt64(Limits.peerFrameBytesMax),
        ]
        return Array(Set([0, 1, 2, .max - 1, .max] + limits.flatMap { [$0 - 1, $0, $0 + 1] })).sorted()
    }()

    /// Sets the field at a random offset. It may be a varint or have a fixed size, so all forms are tried.
    public static func variant(of bytes: [UInt8], using random: inout SeededRandom) -> [UInt8] {
        guard !bytes.isEmpty else { return bytes }
        let (offset, value) = (random.below(bytes.count), pick(&random))
        var variant = bytes
        if random.below(3) == 0 {
            let size = min([2, 4, 8, 8][random.below(4)], bytes.count - offset)
            variant[offset..<offset + size] = fixed(value).prefix(size)
            return variant
        }
        let end = bytes[offset...].firstIndex { $0 < 0x80 } ?? bytes.count - 1
        variant.replaceSubrange(offset...end, with: varint(value))
        // The field may be in a value that ends the frame, such as a register or a ring. Its length must be right.
        for start in 0..<offset {
            let size = bytes[start] < 0x80 ? 1 : 2
            let length = size == 1 ? Int(bytes[start]) : Int(bytes[start] & 0x7F) | Int(bytes[start + 1]) << 7
            guard start + size <= offset, start + size + length == bytes.count, random.below(4) > 0 else { continue }
            variant.replaceSubrange(start..<start + size, with: varint(UInt64(variant.count - start - size)))
            break
        }
        return variant
    }

    /// Replaces a run of decimal digits.
    public static func variant(ofText text: [UInt8], using random: inout SeededRandom) -> [UInt8] {
        func isDigit(_ byte: UInt8) -> Bool { (0x30...0x39).contains(byte) }
        let starts = text.indices.filter { isDigit(text[$0]) && ($0 == 0 || !isDigit(text[$0 - 1])) }
        guard let start = starts.randomElement(using: &random) else { return text }
        let odd = ["-1", "-0", "0.5", "1e19", "1e999", "18446744073709551616", "-9223372036854775808"]
        let number = random.below(8) == 0 ? odd[random.below(odd.count)] : String(pick(&random))
        return Array(text[..<start]) + Array(number.utf8) + text[start...].drop(while: isDigit)
    }

    /// Sets or adds a field of a protobuf message, at any depth.
    public static func variant(ofProtobuf bytes: [UInt8], using random: inout SeededRandom) -> [UInt8] {
        guard let fields = fields(ofProtobuf: bytes) else { return bytes }
        guard random.below(8) > 0, let field = fields.randomElement(using: &random) else {
            // Encoders leave out fields that are 0.
            return bytes + varint(UInt64(1 + random.below(12)) << 3) + varint(pick(&random))
        }
        var writer = ByteWriter()
        switch field.value {
        case .varint: writer.writeVarint(pick(&random))
        case .fixed: writer.writeFixed(pick(&random))
        case .nested(let inner): writer.writeBytes(variant(ofProtobuf: inner, using: &random))
        }
        return Array(bytes[..<field.range.lowerBound]) + writer.bytes + bytes[field.range.upperBound...]
    }

    private enum ProtobufValue {
        case varint, fixed
        case nested([UInt8])
    }

    /// The values in a message; `nil` if the bytes are no message.
    private static func fields(ofProtobuf bytes: [UInt8]) -> [(range: Range<Int>, value: ProtobufValue)]? {
        var reader = ByteReader(bytes)
        var fields: [(range: Range<Int>, value: ProtobufValue)] = []
        do throws(ByteReaderError) {
            while reader.left > 0 {
                let wireType = try reader.readNumber(upTo: .max) & 7
                let start = bytes.count - reader.left
                let value: ProtobufValue
                switch wireType {
                case 0: (_, value) = (try reader.readNumber(upTo: .max), .varint)
                case 1: (_, value) = (try reader.readUInt64(), .fixed)
                case 2: value = .nested(try reader.readBytes(limit: bytes.count))
                default: return nil
                }
                fields.append((start..<bytes.count - reader.left, value))
            }
        } catch {
            return nil
        }
        return fields
    }

    private static func pick(_ random: inout SeededRandom) -> UInt64 { values[random.below(values.count)] }

    private static func varint(_ value: UInt64) -> [UInt8] {
        var writer = ByteWriter()
        writer.writeVarint(value)
        return writer.bytes
    }

    private static func fixed(_ value: UInt64) -> [UInt8] { withUnsafeBytes(of: value.littleEndian) { Array($0) } }
}
