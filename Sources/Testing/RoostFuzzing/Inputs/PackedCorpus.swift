import RoostCore

/// The file format for many inputs: each follows its length.
public enum PackedCorpus {
    /// Sorts the inputs, so that two versions of a file differ little.
    public static func encode(_ inputs: [[UInt8]]) -> [UInt8] {
        var writer = ByteWriter()
        for input in inputs.sorted(by: { $0.lexicographicallyPrecedes($1) }) { writer.writeBytes(input) }
        return writer.bytes
    }

    /// Returns the inputs in a file.
    public static func decode(_ bytes: [UInt8]) throws(ByteReaderError) -> [[UInt8]] {
        var reader = ByteReader(bytes)
        var inputs: [[UInt8]] = []
        while reader.left > 0 { inputs.append(try reader.readBytes(limit: bytes.count)) }
        return inputs
    }
}
