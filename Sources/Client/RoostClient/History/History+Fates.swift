import Foundation
import GRDB
import RoostCore
import RoostDevice
import RoostEncryption

/// Derives the marks of own messages from receipts and reports, which arrive in any order.
extension History {
    /// The nodes repeat a receipt for 30 days.
    private static let vanishedLifetime: Int64 = 31 * 24 * 3600 * 1000
    /// How far this device may be wrong about the nodes' time.
    private static let clockSlack: Int64 = 15_000

    /// Brings the mark of a message up to date, if it is sent. A new message is reported by its caller.
    /// A loss from a backup stays: the receipts and reports behind it are not here.
    func settle(_ id: Message.ID, isNew: Bool = false) throws {
        let sql = """
            SELECT id, conversation, time, hash, lifetime, sentOn, sentNumber, origin, originNumber, status, loss
            FROM message WHERE id = ? AND hash IS NOT NULL
            AND (status <= ? OR loss IS NOT NULL AND (isLocal OR coalesce(stream, sentOn) IS NOT NULL))
            """
        guard let row = try rows(sql, [id, Message.Status.read.rawValue]).first else { return }
        var fate = try fate(of: row)
        fate.receipts = try tick(in: row["conversation"], row["origin"], row["originNumber"])
        // What was lost for another reason has not expired since.
        if row["status"] as Int == Message.Status.failed.rawValue { fate.hasExpired = false }
        let shown = [Fate.Tick.delivered, .read].first { Message.Status($0).rawValue == row["status"] as Int }
        // An account that the nodes have lost sends no receipt.
        if fate.isAccountDeleted, shown == nil, fate.receipts == .sent { fate.dropped = [row["conversation"]] }
        let mark = fate.mark(after: shown ?? .sent)
        if mark == .tick(.sent), let loss = row["loss"] as Data?, try loss == Resends.storedLoss { return }
        if case .tick(let tick) = mark, tick != .sent, shown == nil, !fate.isInGroup, fate.reports.isEmpty,
            let time = try PastBlocks(self).unreportedTime(of: row["conversation"], around: row["time"])
        {
            if let hash = MessageID(column: row["hash"]) { try Resends(self).mark(hash, within: time) }
            return
        }
        guard try show(mark, on: id) else { return }
        if case .lost(.dropped, _) = mark, !fate.isInGroup {
            try DeletedReaders(self).doubt(row["conversation"], at: row["time"])
        }
        if !isNew { try report(id, as: RoostClient.Event.tick) }
    }

    /// The same for several messages. Those that have disappeared come back as a line if they were lost.
    func settle(where condition: String, _ arguments: StatementArguments) throws {
        for id in try numbers("SELECT id FROM message WHERE \(condition)", arguments).sorted() { try settle(id) }
        for row in try rows("SELECT * FROM vanished WHERE \(condition) ORDER BY id", arguments) {
            let mark = try fate(of: row).mark(after: .sent)
            guard case .lost = mark else { continue }
            try run(
                """
                INSERT INTO message (conversation, author, time, hash, body, lifetime, sentOn, sentNumber, isLocal)
                SELECT conversation, ?, time, hash, ?, lifetime, sentOn, sentNumber, isLocal FROM vanished WHERE id = ?
                """, [user, try History.json(Message.Body.deleted), row["id"] as Int64])
            let line = db.lastInsertedRowID
            effects.trail.formerIDs[line] = row["id"] as Int64
            try run("DELETE FROM vanished WHERE id = ?", [row["id"] as Int64])
            _ = try show(mark, on: line)
            try report(line, as: RoostClient.Event.message)
        }
    }

    /// Own messages whose lifetime has ended leave a line if they were lost, and a trace if that may still turn out.
    func keepUndelivered() throws {
        try run("DELETE FROM vanished WHERE endsAt <= ?", [now])
        try run(
            """
            INSERT OR REPLACE INTO vanished
            SELECT id, conversation, time, hash, lifetime, sentOn, sentNumber, isLocal, ? FROM message
            WHERE disappearsAt <= ? AND status = ? AND hash IS NOT NULL AND text IS NOT NULL
            """, [now + History.vanishedLifetime, now, Message.Status.sent.rawValue])
        let sql = "SELECT id FROM message WHERE disappearsAt <= ? AND loss IS NOT NULL AND text IS NOT NULL"
        for id in try numbers(sql, [now]) {
            try forgetContent(of: id)
            try fill(id, with: .deleted, nil, isUnread: false)
            try run("DELETE FROM reaction WHERE message = ?", [id])
            try run("UPDATE message SET disappearsAt = NULL, editedAt = NULL, replyTo = NULL WHERE id = ?", [id])
            try report(id, as: RoostClient.Event.changed)
        }
    }

    /// The readers who have not opened a message, whatever the nodes say of them.
    func readersLacking(_ id: Message.ID) throws -> Set<String> {
        guard let row = try rows("SELECT * FROM message WHERE id = ?", [id]).first else { return [] }
        let fate = try fate(of: row)
        return fate.dropped.union(fate.reports.filter { $0.value != .opened }.keys)
    }

    /// All but the receipts, for a row of `message` or of `vanished`.
    private func fate(of row: Row) throws -> Fate {
        let (conversation, lifetime) = (row["conversation"] as String, row["lifetime"] as Int64)
        var fate = Fate()
        fate.isInGroup = conversation.hasPrefix("~")
        fate.hasExpired = try lifetime > 0 && nodeTime + History.clockSlack >= row["time"] as Int64 + lifetime * 1000
        let dropped = try rows(
            "SELECT reader FROM dropped WHERE sentOn = ? AND ? BETWEEN first AND last",
            [row["sentOn"] as String?, row["sentNumber"] as Int64?])
        fate.dropped = Set(dropped.map { $0[0] as String }.filter { fate.isInGroup || $0 == conversation })
        if fate.isInGroup, let group = Address(conversation)?.group {
            // The receipt for a destroyed message names the group as its device, and has the group's number.
            // Until its echo comes, a message has only its author's.
            let isPlaced: Bool = [nil, History.groupOrigin].contains(row["origin"] as String?)
            let destroyed = try rows(
                "SELECT reader FROM dropped WHERE sentOn > ? AND sentOn < ? AND ? BETWEEN first AND last",
                ["\(group.asDevice):", "\(group.asDevice);", isPlaced ? row["originNumber"] as Int64? : nil])
            // The group itself is the reader of one that was destroyed in the group's mailbox.
            fate.isDestroyed = !destroyed.isEmpty || fate.dropped.contains(conversation)
            fate.dropped.formUnion(destroyed.map { $0[0] as String })
        }
        fate.isAccountDeleted = try DeletedReaders(self).isDeleted(conversation, at: row["time"])
        let reports = try rows(
            """
            SELECT reader, state, wasLost, upTo FROM report LEFT JOIN identity USING (conversation, reader)
            WHERE hash = ? AND conversation = ? AND reader <> ?
            """, [row["hash"] as Data?, conversation, user])
        for report in reports {
            let reader: String = report["reader"]
            fate.reports[reader] = Report.State(rawValue: report["state"])
            if report["wasLost"] as Bool { fate.wasGivenUp = true }
            if (report["upTo"] as Int64? ?? 0) >= (row["id"] as Int64) { fate.newIdentities.insert(reader) }
        }
        if row["sentOn"] as String? == Resends.deliveredBefore {
            (fate.dropped, fate.reports) = ([], fate.reports.mapValues { _ in .opened })
        }
        return fate
    }

    /// Returns whether the message has changed.
    private func show(_ mark: Fate.Mark, on id: Message.ID) throws -> Bool {
        let status: Message.Status
        var loss: Message.Loss?
        switch mark {
        case .tick(let tick): status = Message.Status(tick)
        case .lost(let reason, let readers):
            status = reason == .expired ? .expired : .failed
            loss = Message.Loss(reason: Message.Loss.Reason(rawValue: reason.rawValue), readers: readers)
            try run("UPDATE report SET endsAt = NULL WHERE hash = (SELECT hash FROM message WHERE id = ?)", [id])
        }
        let sql = """
            UPDATE message SET status = ?1, loss = ?2, failure = ?3
            WHERE id = ?4 AND (status IS NOT ?1 OR loss IS NOT ?2)
            """
        let failure = status == .failed ? loss?.description : nil
        return try run(sql, [status.rawValue, try loss.map { try History.json($0) }, failure, id]) > 0
    }
}

extension RoostClient.Message.Status {
    init(_ tick: Fate.Tick) {
        self =
            switch tick {
            case .sent: .sent
            case .delivered: .delivered
            case .read: .read
            }
    }
}
