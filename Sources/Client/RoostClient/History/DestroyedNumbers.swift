import GRDB
import RoostCore

/// Finds the sends to which a receipt with a group's numbers refers, if a disk has destroyed their echoes too.
///
/// Receipts come after the backlog, so the other echoes are in. Each send that may be meant gets a lost number, because
/// a needless mark is better than a missing one. A late echo takes a message's mark back.
struct DestroyedNumbers {
    /// A message or a change that this device has sent to the group.
    struct Send {
        enum Name {
            case message(Int64)
            case change(draft: UInt64)
        }

        let name: Name
        let sentOn: String?
        let number: Int64
        /// The group's number, by its echo.
        let place: Int64?
        /// Whether the nodes may have stored it, and it has neither an echo nor a mark.
        let isOpen: Bool
    }

    private let history: History

    init(_ history: History) { self.history = history }

    /// Gives the new numbers to the open sends in order, as far as their neighbours allow it. If the sends are more,
    /// the later ones share the last number. Call it before the receipt is stored.
    func assign(_ receipt: StreamReceipt) throws {
        let group: String = Address(group: GroupID(receipt.key.device.rawValue)).text
        let changes: [Send] = try UnmarkedSends(history).sends(to: group)
        let sends: [Send] = Self.merge(changes, into: try messages(to: group))
        guard sends.contains(where: { $0.isOpen }) else { return }
        var used: [ClosedRange<Int64>] = try usedNumbers(of: receipt, in: group)
        for change in changes {
            if let place = change.place { used.append(place...place) }
        }
        var (before, guess): (Int64, Int64) = (0, 0)
        for (index, send) in sends.enumerated() {
            before = send.place ?? before
            guard send.isOpen else { continue }
            let next: Send? = sends[index...].first(where: { $0.place != nil })
            let after: Int64 = next?.place ?? Int64.max
            if let number = Self.lowest(of: receipt, above: max(before, guess), without: used), number < after {
                guess = number
            }
            guard before < guess, guess < after else { continue }
            switch send.name {
            case .message(let id):
                let sql: String = "UPDATE message SET origin = ?, originNumber = ? WHERE id = ?"
                try history.run(sql, [History.groupOrigin, guess, id])
            case .change(let draft): try UnmarkedSends(history).place(draft, at: guess)
            }
        }
    }

    private func messages(to group: String) throws -> [Send] {
        let sql: String = """
            SELECT m.id, coalesce(sentOn, o.origin) AS sentOn, coalesce(sentNumber, o.originNumber) AS sentNumber,
            number, (status = ?1 OR o.originNumber NOT NULL) AND m.origin IS NOT ?2 AS isOpen
            FROM message m LEFT JOIN outbox o ON o.message = m.id
            WHERE m.conversation = ?3 AND status IS NOT NULL AND isLocal ORDER BY m.id
            """
        let rows: [Row] = try history.rows(sql, [RoostClient.Message.Status.sent.rawValue, History.groupOrigin, group])
        return rows.map { (row: Row) -> Send in
            let number: Int64? = row["sentNumber"] as Int64?
            return Send(
                name: .message(row["id"] as Int64), sentOn: row["sentOn"] as String?, number: number ?? 0,
                place: row["number"] as Int64?, isOpen: row["isOpen"] as Bool)
        }
    }

    /// Only the numbers of a stream order a change among the messages.
    private static func merge(_ changes: [Send], into messages: [Send]) -> [Send] {
        var sends: [Send] = messages
        for change in changes {
            if let last = sends.lastIndex(where: { $0.sentOn == change.sentOn && $0.number < change.number }) {
                sends.insert(change, at: last + 1)
            } else if let first = sends.firstIndex(where: { $0.sentOn == change.sentOn }) {
                sends.insert(change, at: first)
            } else if change.isOpen {
                sends.append(change)
            }
        }
        return sends
    }

    /// The numbers of earlier receipts, for any member, and those of this account's messages.
    private func usedNumbers(of receipt: StreamReceipt, in group: String) throws -> [ClosedRange<Int64>] {
        let device: String = "\(receipt.key.device)"
        var rows: [Row] = try history.rows(
            "SELECT first, last FROM dropped WHERE sentOn > ? AND sentOn < ?", ["\(device):", "\(device);"])
        let sql: String = """
            SELECT originNumber AS first, originNumber AS last FROM message
            WHERE conversation = ? AND status IS NOT NULL AND origin = ? AND originNumber BETWEEN ? AND ?
            """
        for run in receipt.expired.runs {
            let (from, upTo): (Int64, Int64) = (Int64(remote: run.from), Int64(remote: run.upTo))
            rows += try history.rows(sql, [group, History.groupOrigin, from, upTo])
        }
        return rows.map { (row: Row) -> ClosedRange<Int64> in
            let (first, last): (Int64, Int64) = (row["first"] as Int64, row["last"] as Int64)
            return first...max(first, last)
        }
    }

    private static func lowest(of receipt: StreamReceipt, above: Int64, without used: [ClosedRange<Int64>]) -> Int64? {
        for run in receipt.expired.runs {
            var number: Int64 = max(Int64(remote: run.from), above + 1)
            while let range = used.first(where: { $0.contains(number) }) { number = range.upperBound + 1 }
            if number <= Int64(remote: run.upTo) { return number }
        }
        return nil
    }
}
