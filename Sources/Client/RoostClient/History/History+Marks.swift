import Foundation
import GRDB
import RoostCore

/// This person's read marks, which are positions in streams.
extension History {
    func streamID(of position: Arrival.Position) throws -> Int64 {
        let name: StatementArguments = [
            position.sender, Int64(bitPattern: position.key.device), Int64(bitPattern: position.key.stream),
        ]
        if let id = try numbers("SELECT id FROM stream WHERE sender = ? AND device = ? AND stream = ?", name).first {
            return id
        }
        try run("INSERT INTO stream (sender, device, stream) VALUES (?, ?, ?)", name)
        return db.lastInsertedRowID
    }

    /// Records that a message has arrived, and tells whether the person has read it on another device.
    func advance(_ position: Arrival.Position, in conversation: String) throws -> (stream: Int64, isRead: Bool) {
        let (id, number) = (try streamID(of: position), Int64(remote: position.number))
        try run("UPDATE stream SET conversation = ?, last = max(last, ?) WHERE id = ?", [conversation, number, id])
        return (id, try numbers("SELECT readUpTo FROM stream WHERE id = ?", [id]).first ?? 0 >= number)
    }

    /// The place at which a message arrived; `nil` for an own message to a person.
    func position(of id: Message.ID) throws -> Arrival.Position? {
        try rows(
            "SELECT stream.*, number FROM message JOIN stream ON stream.id = message.stream WHERE message.id = ?", [id]
        ).first.map(Arrival.Position.init)
    }

    /// Returns the marks to send. Each also covers the edits and reactions up to the next unread message. `limit`
    /// lowers a mark that would pass a message which is not opened yet.
    package func markRead(
        _ conversation: String, upTo last: Message.ID? = nil, limit: (Arrival.Position) -> StreamNumber = \.number
    ) throws -> [Arrival.Position] {
        try setRead(in: conversation, "id <= ?", [last ?? .max])
        let streams = try rows(
            """
            SELECT *, coalesce((
                SELECT min(number) - 1 FROM message
                WHERE message.conversation = ?1 AND isUnread = 1 AND message.stream = stream.id), last) AS number
            FROM stream WHERE conversation = ?1 AND number > readUpTo ORDER BY id
            """, [conversation])
        return try streams.compactMap { row in
            let wanted = Arrival.Position(row)
            let mark = Arrival.Position(sender: wanted.sender, key: wanted.key, number: limit(wanted))
            let sql = "UPDATE stream SET readUpTo = ?1 WHERE id = ?2 AND readUpTo < ?1"
            return try run(sql, [Int64(remote: mark.number), row["id"] as Int64]) > 0 ? mark : nil
        }
    }

    /// The person has read a stream on another device.
    package func readElsewhere(_ position: Arrival.Position) throws {
        let (id, number) = (try streamID(of: position), Int64(remote: position.number))
        try run("UPDATE stream SET readUpTo = max(readUpTo, ?) WHERE id = ?", [number, id])
        try setRead(in: position.sender, "stream = ? AND number <= ?", [id, number])
    }

    /// Takes the nodes' unread counts, which were requested when `last` was the latest message. They are the only sign
    /// of reads on other devices while this one was away.
    package func limitUnread(to counts: [String: Int], upTo last: Message.ID) throws {
        // Restored nodes do not count the messages that their backup lacks.
        let isCounted =
            try Restores(self).lostTime.map { "time NOT BETWEEN \($0.lowerBound) AND \($0.upperBound)" } ?? "1"
        for row in try rows("SELECT DISTINCT conversation FROM message WHERE isUnread = 1") {
            let conversation: String = row[0]
            // The nodes do not count messages whose lifetime has ended for them, but the person has not seen those.
            let sql = """
                SELECT id FROM message WHERE conversation = ? AND isUnread = 1 AND id <= ? AND lifetime = 0
                AND \(isCounted) ORDER BY id DESC LIMIT 1 OFFSET ?
                """
            guard let id = try numbers(sql, [conversation, last, counts[conversation] ?? 0]).first else { continue }
            try setRead(in: conversation, "id <= ? AND lifetime = 0 AND \(isCounted)", [id])
        }
    }

    private func setRead(in id: String, _ condition: String, _ arguments: StatementArguments) throws {
        let sql = """
            UPDATE message SET isUnread = 0, disappearsAt = iif(lifetime > 0, ? + lifetime * 1000, NULL)
            WHERE conversation = ? AND isUnread = 1 AND \(condition)
            """
        if try run(sql, [now, id] + arguments) > 0 { emit(.conversation(try conversation(id))) }
    }

}

extension Arrival.Position {
    fileprivate init(_ row: Row) {
        let key = StreamKey(
            device: DeviceID(UInt64(bitPattern: row["device"] as Int64)),
            stream: StreamID(UInt64(bitPattern: row["stream"] as Int64)))
        self.init(sender: row["sender"], key: key, number: StreamNumber(clamping: row["number"] as Int64))
    }
}

extension StreamKey {
    /// The form in which the database and the nodes' paths name a stream.
    var column: String { "\(device):\(stream)" }
}
