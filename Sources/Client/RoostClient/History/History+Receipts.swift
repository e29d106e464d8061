import GRDB
import RoostCore

/// The ticks of own messages, from all devices of this account.
extension History {
    /// In a group, receipts refer to the group's order and not to a stream of the author.
    static let groupOrigin = ""

    /// Takes the position of a person in a stream of this account.
    package func receive(_ receipt: StreamReceipt) throws {
        let stream: StatementArguments = [receipt.reader.text, receipt.key.column]
        for run in receipt.expired.runs { try raise(stream, to: .expired, from: run.from, upTo: run.upTo) }
        try raise(stream, deliveredUpTo: receipt.deliveredUpTo, readUpTo: receipt.readUpTo)
    }

    /// In a group, a message is delivered when all members have it, and read when all have seen it.
    package func receive(_ progress: GroupProgress, in group: String) throws {
        func ofAll(_ steps: [GroupProgress.Step]) -> StreamNumber {
            steps.filter { $0.members >= progress.members }.map(\.upTo).max() ?? 0
        }
        try raise(
            [group, History.groupOrigin], deliveredUpTo: ofAll(progress.delivered), readUpTo: ofAll(progress.read))
    }

    private func raise(_ stream: StatementArguments, deliveredUpTo: StreamNumber, readUpTo: StreamNumber) throws {
        try run(
            """
            INSERT INTO receipt VALUES (?1, ?2, ?3, ?4)
            ON CONFLICT DO UPDATE SET deliveredUpTo = max(deliveredUpTo, ?3), readUpTo = max(readUpTo, ?4)
            """, stream + [Int64(remote: deliveredUpTo), Int64(remote: readUpTo)])
        try raise(stream, to: .read, upTo: readUpTo)
        try raise(stream, to: .delivered, upTo: deliveredUpTo)
    }

    private func raise(
        _ stream: StatementArguments, to status: Message.Status, from: StreamNumber = 0, upTo: StreamNumber
    ) throws {
        // With a list instead of a range, the index finds the numbers too.
        let lower = (Message.Status.sent.rawValue..<status.rawValue).map(String.init).joined(separator: ", ")
        let sql = """
            SELECT id FROM message WHERE hash IS NOT NULL
            AND conversation = ? AND origin = ? AND status IN (\(lower)) AND originNumber BETWEEN ? AND ?
            """
        for id in try numbers(sql, stream + [Int64(remote: from), Int64(remote: upTo)]).sorted() {
            try raise(id, to: status)
        }
    }

    func raise(_ id: Message.ID, to status: Message.Status) throws {
        if try run("UPDATE message SET status = ?1 WHERE id = ?2 AND status < ?1", [status.rawValue, id]) > 0 {
            try report(id, as: RoostClient.Event.tick)
        }
    }

    /// Applies the receipts that have overtaken a sent message.
    func applyEarlyReceipts(to id: Message.ID) throws {
        guard let row = try rows("SELECT * FROM message WHERE id = ? AND hash IS NOT NULL", [id]).first else { return }
        try raise(id, to: try status(in: row["conversation"], row["origin"], row["originNumber"]))
    }

    /// The status of a sent message by the stored receipts.
    func status(in conversation: String, _ origin: String?, _ number: Int64?) throws -> Message.Status {
        let sql = "SELECT * FROM receipt WHERE conversation = ? AND origin = ?"
        guard let number, let row = try rows(sql, [conversation, origin]).first else { return .sent }
        if number <= row["readUpTo"] as Int64 { return .read }
        return number <= row["deliveredUpTo"] as Int64 ? .delivered : .sent
    }
}
