import Foundation
import GRDB
import RoostCore
import RoostEncryption

/// The history's part in sending messages again: which ones go, their new places, and the mark of the others.
package struct Resends {
    private typealias Message = RoostClient.Message

    package struct Choice {
        var messages: Set<MessageID> = []
        /// Whether readers may lack something that cannot be repeated.
        var hasLost: Bool = false
        /// The same messages by conversation, newest first.
        fileprivate var entries: [Address: [SecondTurn.Entry]] = [:]

        func turns(restoredAt: Int64) -> [SecondTurn] {
            entries.sorted { $0.key < $1.key }.flatMap {
                SecondTurn.parts(of: $0.value, restoredAtMs: UInt64(clamping: restoredAt))
            }
        }
    }

    /// The last search for removed devices' messages with two ticks.
    private struct Judged: Codable {
        let ends: [Int64]
        let listed: [String]
        /// Each lost time, removed device and conversation that causes no further line.
        var keys: Set<String> = []
    }

    static let sent: Int = Message.Status.sent.rawValue
    static let failed: Int = Message.Status.failed.rawValue
    private static let loss: Message.Loss = Message.Loss(reason: .restored, readers: [])
    /// The clocks of the nodes differ, and a message may have been on its way to a member when the backup began.
    static let slack: Int64 = 60_000
    private static let judgedName: String = "judgedOrphans"

    private let history: History

    package init(_ history: History) { self.history = history }

    /// Chooses what goes again, and marks the other messages of the `doubted` time that have one tick.
    package func choose(
        from kept: [KeptMessage], doubted: ClosedRange<Int64>, hasSeveralDevices: (String) -> Bool
    ) throws -> Choice {
        var choice: Choice = Choice()
        // A change has no tick. It has arrived if a later message has.
        var reached: Set<Address> = []
        for message in kept.reversed() where !message.content.isControl {
            let row: Row? = try row(message.id)
            var status: Message.Status? = row.flatMap { Message.Status(rawValue: $0["status"] ?? -1) }
            // A restore can bring the account back.
            if row?["lacksReader"] as Bool? == true { status = .sent }
            // The person may have written a failed message again.
            if status == .failed || status == .expired { continue }
            if status == .delivered || status == .read { reached.insert(message.to) }
            let isDelivered: Bool = status != .sent && reached.contains(message.to)
            let time: Int64 = Int64(remote: message.storedAt)
            // A person may have a device that only fresh keys show, so the machine decides there.
            let mayBeLacked: Bool = !isDelivered || message.hasUncountedReaders || !message.to.isGroup
            guard time >= doubted.lowerBound - Resends.slack, mayBeLacked else { continue }
            let isRepeatable: Bool = try isRepeatable(message)
            if isRepeatable {
                let firstTime: Int64 = row?["time"] ?? time
                choice.messages.insert(message.id)
                // This device may be gone by the time a reader asks. What finds no room waits for that question.
                if !isDelivered, let id: Message.ID = row?["id"] {
                    _ = try history.holdFile(of: id, in: message.to.text)
                }
                choice.entries[message.to, default: []].append(
                    SecondTurn.Entry(id: message.id, sentAtMs: UInt64(clamping: firstTime), isDelivered: isDelivered))
            } else if isDelivered, doubted.contains(time), message.content.body == .erased {
                try warn(of: message.id, in: message.to.text)
            }
            if !isDelivered, doubted.contains(time), try !isRepeatable || isLate(message.content, doubted) {
                choice.hasLost = true
            }
        }
        let sql: String = "SELECT hash FROM message WHERE status = ? AND isLocal AND time BETWEEN ? AND ?"
        for row in try history.rows(sql, [Resends.sent, doubted.lowerBound, doubted.upperBound]) {
            guard let hash = MessageID(column: row[0]), !choice.messages.contains(hash) else { continue }
            if try mark(hash, within: doubted) { choice.hasLost = true }
        }
        let copies: Set<MessageID> = Set(kept.map(\.id))
        for row in try delivered(within: doubted, isLocal: true) {
            let chat: String = row["conversation"]
            guard let hash = MessageID(column: row[0]), !copies.contains(hash),
                hasFurtherDevices(in: chat, hasSeveralDevices)
            else { continue }
            try history.warn(.notSentAgain, in: chat)
        }
        return choice
    }

    /// Causes a line for each change of the `doubted` time without a seed. Returns whether copies of it may be gone.
    package func follow(_ missing: MissingCopies, doubted: ClosedRange<Int64>) throws -> Bool {
        let offset: Int64 = try history.nodeTime - history.now
        for change in missing.changes {
            let time: Int64 = Int64(remote: change.sentAt) + offset
            if doubted.contains(time) { try history.warn(.notSentAgain, in: change.to.text) }
        }
        guard let droppedBefore = missing.droppedBefore else { return false }
        return Int64(remote: droppedBefore) + offset >= doubted.lowerBound
    }

    /// Whether two ticks may leave a device out. Only the copy knew who was in a group.
    private func hasFurtherDevices(in chat: String, _ hasSeveralDevices: (String) -> Bool) -> Bool {
        chat.hasPrefix("~") || hasSeveralDevices(chat) || hasSeveralDevices(history.user)
    }

    private func delivered(within time: ClosedRange<Int64>, isLocal: Bool) throws -> [Row] {
        let sql: String = """
            SELECT hash, conversation, sentOn FROM message WHERE status IN (?, ?) AND isLocal = ?
            AND time BETWEEN ? AND ? AND (text IS NOT NULL OR body = ?)
            """
        let erased: Data = try History.json(Message.Body.erased)
        let (delivered, read): (Int, Int) = (Message.Status.delivered.rawValue, Message.Status.read.rawValue)
        return try history.rows(sql, [delivered, read, isLocal, time.lowerBound, time.upperBound, erased])
    }

    /// Readers apply these by the time at which they come, so they would also undo what has happened since.
    private func isRepeatable(_ message: KeptMessage) throws -> Bool {
        guard case .lifetime(let seconds) = message.content else { return message.content.body != .erased }
        return try history.numbers("SELECT lifetime FROM conversation WHERE id = ?", [message.to.text]) == [
            Int64(seconds)
        ]
    }

    /// Whether readers who have the target from its first turn refuse a change by now.
    package func isLate(_ content: Content, _ doubted: ClosedRange<Int64>) throws -> Bool {
        let target: Row? =
            switch content {
            case .edit(let hash, _): try row(hash)
            case .deletion(let hash, let author): try row(hash, by: author)
            default: nil
            }
        guard let target, let window = content.changeTimeMilliseconds else { return false }
        let time: Int64 = target["time"]
        let isLostToo: Bool = target["status"] as Int? == Resends.sent && doubted.contains(time)
        return try !isLostToo && history.nodeTime - Int64(window) > time
    }

    private func row(_ hash: MessageID, by author: String? = nil) throws -> Row? {
        let sql: String = """
            SELECT id, status, time, \(DeletedReaders.hasLoss(.accountDeleted)) AS lacksReader FROM message
            WHERE hash = ? AND author = ?
            """
        return try history.rows(sql, [hash.data, author ?? history.user]).first
    }

    func hasOneTick(before time: Int64) throws -> Bool {
        let sql: String = """
            SELECT id FROM message WHERE status = ? AND isLocal AND time < ? AND text IS NOT NULL
            AND conversation <> author LIMIT 1
            """
        return try !history.numbers(sql, [Resends.sent, time]).isEmpty
    }

    // MARK: The mark

    /// Marks the messages of this time whose devices are gone. The `listed` ones send theirs again.
    func markOrphans(within time: ClosedRange<Int64>, listed: [DeviceID]) throws {
        // The conversations are named so that the index finds the few messages with one tick.
        let sql: String = """
            SELECT hash, sentOn FROM message WHERE conversation IN (SELECT id FROM conversation)
            AND status = ? AND NOT isLocal AND time BETWEEN ? AND ?
            """
        for row in try history.rows(sql, [Resends.sent, time.lowerBound, time.upperBound]) {
            guard let hash = MessageID(column: row[0]), Resends.removedDevice(of: row, listed) != nil else { continue }
            try mark(hash, within: time)
        }
    }

    /// Causes a line for such messages with two ticks: once for each time, device and conversation.
    package func warnOfOrphans(
        within times: [ClosedRange<Int64>], listed: [DeviceID], hasSeveralDevices: (String) -> Bool
    ) throws {
        let before: Judged = try history.value(Judged.self, named: Resends.judgedName) ?? Judged(ends: [], listed: [])
        var judged: Judged = Judged(ends: times.map(\.upperBound), listed: listed.map { "\($0)" })
        // No index serves the search, so it runs only after a change.
        guard !times.isEmpty, judged.ends != before.ends || judged.listed != before.listed else { return }
        // After an earlier restore, the removed device may have sent them again before it saved its chats.
        let linkedAt: Int64 = try EarlierMessages(history).start() ?? 0
        for time in times where time.upperBound >= linkedAt {
            for row in try delivered(within: time, isLocal: false) {
                guard let device = Resends.removedDevice(of: row, listed), !device.isEmpty,
                    device != Resends.deliveredBefore
                else { continue }
                let chat: String = row["conversation"]
                let key: String = "\(time.upperBound) \(device) \(chat)"
                guard judged.keys.insert(key).inserted, !before.keys.contains(key) else { continue }
                if hasFurtherDevices(in: chat, hasSeveralDevices) { try history.warn(.notSentAgain, in: chat) }
            }
        }
        try history.setValue(judged, named: Resends.judgedName)
    }

    /// Makes the search for orphans due at the end of this step.
    func searchAgain() throws {
        history.effects.mayHaveOrphans = true
        guard let before = try history.value(Judged.self, named: Resends.judgedName), !before.ends.isEmpty else {
            return
        }
        try history.setValue(Judged(ends: [], listed: [], keys: before.keys), named: Resends.judgedName)
    }

    /// The device that has sent a message, unless it is listed. It is empty if the row names none.
    private static func removedDevice(of row: Row, _ listed: [DeviceID]) -> String? {
        let device: String = String((row["sentOn"] as String? ?? "").prefix { $0 != ":" })
        return listed.contains { "\($0)" == device } ? nil : device
    }

    /// Returns whether the message has got the mark.
    @discardableResult
    func mark(_ hash: MessageID, within time: ClosedRange<Int64>) throws -> Bool {
        let sql: String = """
            SELECT id FROM message WHERE hash = ? AND +status = ? AND time BETWEEN ? AND ?
            AND (text IS NOT NULL OR body = ?) AND conversation <> author
            """
        let erased: Data = try History.json(Message.Body.erased)
        guard
            let id = try history.numbers(sql, [hash.data, Resends.sent, time.lowerBound, time.upperBound, erased]).first
        else {
            return false
        }
        try history.run(
            "UPDATE message SET status = ?, loss = ?, failure = ? WHERE id = ?",
            [Resends.failed, try Resends.storedLoss, Resends.loss.description, id])
        try history.report(id, as: RoostClient.Event.tick)
        return true
    }

    /// A copy stays back. If no mark shows that, a line does.
    func warn(of hash: MessageID, in conversation: String) throws {
        let status: Int? = try row(hash).flatMap { $0["status"] as Int? }
        if status != Resends.failed { try history.warn(.notSentAgain, in: conversation) }
    }

    /// The column `loss` of a marked message. A receipt ends the mark.
    static var storedLoss: Data { get throws { try History.json(loss) } }

    // MARK: New places

    /// The column `sentOn` of a message that had two ticks when it went again. No loss of a later turn concerns it.
    static let deliveredBefore: String = "delivered"

    /// Receipts for an own message now refer to this place, or in a group to that of its echo.
    func move(_ hash: MessageID, to key: StreamKey, _ number: StreamNumber) throws {
        try history.run(
            """
            UPDATE message SET sentOn = iif(status IN (?6, ?7) AND (sentOn, sentNumber) IS NOT (?1, ?2), ?8, ?1),
            sentNumber = ?2, origin = iif(origin = ?3, origin, ?1),
            originNumber = iif(origin = ?3, originNumber, ?2) WHERE hash = ?4 AND author = ?5
            """,
            [
                key.column, Int64(remote: number), History.groupOrigin, hash.data, history.user,
                Message.Status.delivered.rawValue, Message.Status.read.rawValue, Resends.deliveredBefore,
            ])
    }

    /// The nodes have refused the new place, and its number goes to the next message.
    func unplace(_ hash: MessageID) throws {
        try history.run(
            """
            UPDATE message SET sentNumber = NULL, originNumber = iif(origin = ?, originNumber, NULL)
            WHERE hash = ? AND author = ?
            """, [History.groupOrigin, hash.data, history.user])
    }

    /// A message has come a second time. Its author now watches the new place, so read marks must stop there.
    func receiveCopy(_ hash: MessageID, _ arrival: Arrival) throws {
        let sql: String = "SELECT id FROM message WHERE hash = ? AND +conversation = ? AND author = ?"
        guard let id = try history.numbers(sql, [hash.data, arrival.conversation, arrival.author]).first else { return }
        try history.run(
            "UPDATE message SET stream = ?1, number = ?2, originNumber = iif(origin = ?3, ?2, originNumber) WHERE id = ?4",
            [
                try history.streamID(of: arrival.position), Int64(remote: arrival.position.number), History.groupOrigin,
                id,
            ])
        if let origin = arrival.origin {
            try move(hash, to: origin.key, origin.number)
            try history.settle(id)
        }
        let unread: String = "SELECT id FROM message WHERE conversation = ? AND isUnread = 1 LIMIT 1"
        if try history.numbers(unread, [arrival.conversation]).isEmpty {
            history.effects.reread.insert(arrival.conversation)
        }
    }
}
