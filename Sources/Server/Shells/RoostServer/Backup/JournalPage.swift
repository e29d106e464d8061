import RoostAdmin
import RoostCore
import RoostNode

/// What one answer between nodes holds of the journals of a node's shards.
struct JournalPage: Sendable {
    /// With one more register, it still fits an answer.
    static let bytesMax: Int = 128 << 10
    static let coding = Coding<JournalPage>(encode: { $0.encode() }, decode: { try JournalPage.decode($0) })

    var end: ChangeCursor.Place
    var isUnbroken: Bool = true
    var isLast: Bool = true
    /// Encoded `RegisterChanges`.
    var changes: [UInt8] = []

    mutating func add(_ shard: ChangeJournal.Page) {
        end.positions.append(shard.next)
        (isUnbroken, isLast) = (isUnbroken && shard.changes != nil, isLast && shard.isLast)
        changes += shard.changes?.encode() ?? []
    }

    private func encode() -> [UInt8] {
        var writer = ByteWriter()
        writer.writeFixed(end.process)
        writer.writeCount(end.positions.count)
        for position in end.positions { writer.writeCount(position) }
        writer.write(isUnbroken)
        writer.write(isLast)
        writer.writeBytes(changes)
        return writer.bytes
    }

    private static func decode(_ bytes: [UInt8]) throws(ByteReaderError) -> JournalPage {
        var reader = ByteReader(bytes)
        var end = ChangeCursor.Place(process: try reader.readUInt64(), positions: [])
        for _ in 0..<(try reader.readCount(limit: bytes.count)) {
            end.positions.append(try reader.readCount(limit: 1 << 60))
        }
        return JournalPage(
            end: end, isUnbroken: try reader.readBool(), isLast: try reader.readBool(),
            changes: try reader.readBytes(limit: bytes.count))
    }
}
