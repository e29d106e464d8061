import RoostCore
import RoostFiles
import RoostMedia

/// The content of a row of the ``FileList``. Numbers are in little-endian order.
///
/// ```
/// id 32 | until 8 | since 8 | 0 no holder, 1 hold, 2 deletion | holder's length 1 | holder, then zeros 82 | CRC-32C 4
/// ```
enum ListedHold: Equatable {
    case named(StoredFile.Hold)
    /// The accounts that a full record lacks.
    case unnamed(until: WallTime)

    static let rowBytes: Int = 136

    static func all(of record: StoredFile) -> [ListedHold] {
        record.holds.map(named) + (record.othersUntil > 0 ? [.unnamed(until: record.othersUntil)] : [])
    }

    func merge(into record: inout StoredFile) {
        switch self {
        case .named(let hold):
            record.merge(hold)
        case .unnamed(let until):
            record.merge(StoredFile(length: record.length, digests: record.digests, keptUntil: until))
        }
    }

    func row(of file: FileID) -> [UInt8] {
        var writer = ByteWriter(capacity: Self.rowBytes)
        writer.writeRaw(file.bytes)
        switch self {
        case .named(let hold):
            for time in [hold.until, hold.since] { writer.writeFixed(time.milliseconds) }
            writer.write(UInt8(hold.isDeleted ? 2 : 1))
            writer.writeText(hold.account.text)
        case .unnamed(let until):
            writer.writeFixed(until.milliseconds)
        }
        let zeros: [UInt8] = Array(repeating: 0, count: Self.rowBytes - 4 - writer.bytes.count)
        writer.writeRaw(zeros)
        let checksum: UInt32 = CRC32C.checksum(writer.bytes)
        writer.writeFixed(checksum)
        return writer.bytes
    }

    /// `nil` for a free or damaged row.
    static func decode(_ row: [UInt8]) -> (FileID, ListedHold)? {
        do throws(ByteReaderError) {
            var reader = ByteReader(row)
            guard let file = FileID(try reader.readRaw(SHA256.digestBytes)) else { return nil }
            let until = WallTime(clamping: try reader.readUInt64())
            let since = WallTime(clamping: try reader.readUInt64())
            let kind: UInt8 = try reader.readByte()
            let hold: ListedHold =
                kind == 0
                ? .unnamed(until: until)
                : .named(.init(address: try reader.readAddress(), since: since, until: until, isDeleted: kind == 2))
            return hold.row(of: file) == row ? (file, hold) : nil
        } catch {
            return nil
        }
    }
}
