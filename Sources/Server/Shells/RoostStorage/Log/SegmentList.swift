import RoostCore

/// The list of a log's segments, in a file next to them. Gaps in the numbers are normal, because cleaned segments are
/// deleted. So only a list reveals that the file of a segment in use is missing, and with it this node's only copy
/// of some messages.
struct SegmentList {
    /// The name of the file.
    static let fileName = "segments"
    private static let segmentsMax = 1 << 20

    private let file: ControlFile

    init(directory: String, files: any FileSystem) {
        file = ControlFile(directory: directory, name: SegmentList.fileName, files: files)
    }

    /// Reads the listed numbers. Returns none if the file is missing or damaged.
    func read() throws(StorageError) -> [UInt32] {
        guard let bytes = try unlessLost({ () throws(StorageError) in try file.read() }) else { return [] }
        var reader = ByteReader(bytes)
        var numbers: [UInt32] = []
        do throws(ByteReaderError) {
            for _ in 0..<(try reader.readCount(limit: SegmentList.segmentsMax)) {
                let number = try reader.readUInt32()
                // No segment could follow the highest number.
                guard number < .max else { throw ByteReaderError.invalidValue(field: "segment number") }
                numbers.append(number)
            }
            try reader.finish()
        } catch {
            return []
        }
        return numbers
    }

    /// Replaces the list. Returns when it is on stable storage.
    func write(_ numbers: [UInt32]) throws(StorageError) {
        var writer = ByteWriter(capacity: 8 + numbers.count * 4)
        writer.writeCount(numbers.count)
        for number in numbers { writer.writeFixed(number) }
        try file.write(writer.bytes)
    }
}
