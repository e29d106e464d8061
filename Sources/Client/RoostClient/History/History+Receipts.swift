import GRDB
import RoostCore
import RoostDevice

/// The ticks of own messages, from all devices of this account.
extension History {
    /// In a group, receipts refer to the group's order and not to a stream of the author.
    static let groupOrigin = ""

    /// Takes the position of a person in a stream of this account.
    package func receive(_ receipt: StreamReceipt) throws {
        let stream: StatementArguments = [receipt.reader.text, receipt.key.column]
        if !receipt.expired.isEmpty {
            try DestroyedNumbers(self).assign(receipt)
            try UnmarkedSends(self).receive(receipt)
        }
        for run in receipt.expired.runs { try noteDropped(run, on: receipt.key, for: receipt.reader.text) }
        try raise(stream, deliveredUpTo: receipt.deliveredUpTo, readUpTo: receipt.readUpTo)
    }

    /// In a group, a message is delivered when all members have it, and read when all have seen it.
    package func receive(_ progress: GroupProgress, in group: String) throws {
        // The last member has only its own receipts, and those who left may never have got its messages.
        guard progress.members > 1 else { return }
        func ofAll(_ steps: [GroupProgress.Step]) -> StreamNumber {
            steps.filter { $0.members >= progress.members }.map(\.upTo).max() ?? 0
        }
        let reach: GroupReach = GroupReach(progress)
        try reach.save(of: group, in: self)
        try raise(
            [group, History.groupOrigin], deliveredUpTo: ofAll(progress.delivered), readUpTo: ofAll(progress.read),
            from: reach.lowest ?? .max)
    }

    /// No tick can rise below `lowest`, and many messages may stay there for good.
    private func raise(
        _ stream: StatementArguments, deliveredUpTo: StreamNumber, readUpTo: StreamNumber, from lowest: Int64 = 0
    ) throws {
        try run(
            """
            INSERT INTO receipt VALUES (?1, ?2, ?3, ?4)
            ON CONFLICT DO UPDATE SET deliveredUpTo = max(deliveredUpTo, ?3), readUpTo = max(readUpTo, ?4)
            """, stream + [Int64(remote: deliveredUpTo), Int64(remote: readUpTo)])
        let sql = """
            SELECT id FROM message WHERE hash IS NOT NULL
            AND conversation = ? AND origin = ? AND status = ? AND originNumber BETWEEN ? AND ?
            """
        let sent = [Int64(Message.Status.sent.rawValue), lowest, Int64(remote: max(deliveredUpTo, readUpTo))]
        let delivered = [Int64(Message.Status.delivered.rawValue), lowest, Int64(remote: readUpTo)]
        var behind = try [sent, delivered].flatMap { try numbers(sql, stream + StatementArguments($0)) }
        let mayEnd: String = " AND (loss = ? OR \(DeletedReaders.hasLoss(.accountDeleted)))"
        behind += try numbers(sql + mayEnd, stream + [Resends.failed, lowest, sent[2], try Resends.storedLoss])
        for id in behind.sorted() { try settle(id) }
    }

    func raise(_ id: Message.ID, to status: Message.Status) throws {
        if try run("UPDATE message SET status = ?1 WHERE id = ?2 AND status < ?1", [status.rawValue, id]) > 0 {
            try report(id, as: RoostClient.Event.tick)
        }
    }

    /// The position of the readers in the stream of a sent message, by the stored receipts.
    func tick(in conversation: String, _ origin: String?, _ number: Int64?) throws -> Fate.Tick {
        let sql = "SELECT * FROM receipt WHERE conversation = ? AND origin = ?"
        guard let number, let row = try rows(sql, [conversation, origin]).first else { return .sent }
        if origin == History.groupOrigin,
            try value(GroupReach.self, named: GroupReach.name(of: conversation))?.contains(number) == false
        {
            return .sent
        }
        if number <= row["readUpTo"] as Int64 { return .read }
        return number <= row["deliveredUpTo"] as Int64 ? .delivered : .sent
    }
}
