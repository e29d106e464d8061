import RoostCore
import RoostNode

/// A file of changes. The head of a series is one without changes, which has the position of the last piece.
struct ChangePiece: Sendable {
    var position: ChangePosition
    /// The series continues this backup, and each later one of its cluster.
    let base: Int
    let key: MasterKey?
    /// With this piece, the series has all changes from before this time; 0 while it is catching up.
    var savedAt: WallTime = 0
    /// It has no change from after this time.
    var readAt: WallTime
    var round: ChangeRound
    /// Encoded accounts, from ``Arrivals``.
    var arrivals: [[UInt8]] = []

    var isHead: Bool { round.changes.isEmpty && arrivals.isEmpty }

    func encode() -> [UInt8] {
        var writer = ByteWriter()
        position.write(to: &writer)
        writer.writeCount(base)
        writer.writeNumber(savedAt)
        writer.writeNumber(readAt)
        writer.writeBytes(round.encode())
        writer.writeCount(arrivals.count)
        for account in arrivals { writer.writeBytes(account) }
        return FileSeal.hashedFile(writer.bytes, key: key)
    }

    /// It leaves further bytes unread, so a later release can append fields.
    static func decode(_ file: [UInt8], keys: Keyring?) throws -> ChangePiece {
        let (content, key): ([UInt8], MasterKey?) = try FileSeal.content(ofHashed: file, keys: keys)
        var reader = ByteReader(content)
        var piece: ChangePiece = ChangePiece(
            position: try .read(from: &reader), base: try reader.readCount(limit: FileName.numberMax), key: key,
            savedAt: try reader.readWallTime(), readAt: try reader.readWallTime(),
            round: try ChangeRound(decoding: try reader.readBytes(limit: content.count)))
        let count: Int = reader.left == 0 ? 0 : try reader.readCount(limit: content.count)
        for _ in 0..<count { piece.arrivals.append(try reader.readBytes(limit: content.count)) }
        return piece
    }
}
