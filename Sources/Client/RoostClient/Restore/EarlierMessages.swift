import Foundation
import GRDB
import RoostCore
import RoostEncryption
import RoostFrames

/// Messages that the account had got before this device was linked. It does not show them when they are sent again.
///
/// They are not in the table `payload`: a chat backup may still bring them, and only their author may name them.
struct EarlierMessages {
    private static let startName: String = "unlistedAt"
    private static let limitName: String = "linkedBy"
    /// With this many marks, all are forgotten. Most have served by then, because the copies follow their list.
    private static let marksMax: Int64 = 10_000

    private let history: History

    init(_ history: History) { self.history = history }

    /// The device connects, and is not linked yet. The nodes keep messages for it from its login on, so only the first
    /// time counts. It does not know their clock.
    func noteStart() throws {
        guard try history.value(Int64.self, named: EarlierMessages.startName) == nil else { return }
        try history.setValue(history.now, named: EarlierMessages.startName)
    }

    /// The own clock may be fast. The linking device writes to this one at once, and that message has the nodes' time.
    /// After a recovery, this one writes first.
    func limitStart(by frames: [ServerFrame]) throws {
        guard let time = frames.lazy.compactMap(timeOfOwnMessage).first,
            try history.value(Int64.self, named: EarlierMessages.limitName) == nil
        else { return }
        try history.setValue(Int64(remote: time), named: EarlierMessages.limitName)
    }

    private func timeOfOwnMessage(_ frame: ServerFrame) -> WallTime? {
        switch frame {
        case .message(let message) where !message.key.isCopy && message.from.user?.text == history.user: message.sentAt
        case .sent(_, _, _, let time) where time > 0: time
        default: nil
        }
    }

    func contains(_ hash: MessageID, _ arrival: Arrival) throws -> Bool {
        try history.value(Bool.self, named: name(hash, arrival)) != nil
    }

    func receive(_ turn: SecondTurn, _ arrival: Arrival) throws {
        guard let start = try start() else { return }
        let marks: String = "FROM setting WHERE name GLOB 'earlier *'"
        if try history.numbers("SELECT count(*) \(marks)").first ?? 0 >= EarlierMessages.marksMax {
            try history.run("DELETE \(marks)")
        }
        var hasReached: Bool = arrival.author == history.user
        for message in turn.messages {
            if try isKnown(message.id, arrival) {
                // The older ones came before it, unless a rewind had left holes.
                if start < turn.restoredAtMs { hasReached = true }
            } else if hasReached || message.isDelivered, message.sentAtMs < start {
                try history.setValue(true, named: name(message.id, arrival))
            }
        }
    }

    /// A restored group hands out its unfinished messages again, with their first times and without a list. If this
    /// device has opened a later one of the author, then the account had this one.
    func receive(unreadable hash: MessageID, _ arrival: Arrival) throws {
        let later: String = """
            SELECT 1 FROM message WHERE conversation = ? AND author = ? AND time > ?
            AND +hash IN (SELECT hash FROM payload) LIMIT 1
            """
        guard try mayComeAgain(arrival), try !isKnown(hash, arrival),
            try !history.rows(later, [arrival.conversation, arrival.author, arrival.time]).isEmpty
        else { return }
        try history.setValue(true, named: name(hash, arrival))
    }

    /// The same if the later one opens only afterwards, in a place that was kept above the line of the earlier one.
    func dropWaiting(below id: RoostClient.Message.ID, _ arrival: Arrival) throws {
        guard try mayComeAgain(arrival) else { return }
        let sql: String = """
            SELECT id, hash FROM message WHERE id > ? AND +conversation = ? AND author = ? AND time < ? AND body = ?
            """
        let waiting: Data = try History.json(RoostClient.Message.Body.waiting)
        for row in try history.rows(sql, [id, arrival.conversation, arrival.author, arrival.time, waiting]) {
            if let hash = MessageID(column: row["hash"]) { try history.setValue(true, named: name(hash, arrival)) }
            try history.remove([row["id"]], from: arrival.conversation)
        }
    }

    private func mayComeAgain(_ arrival: Arrival) throws -> Bool {
        guard Address(arrival.conversation)?.isGroup == true, let start = try start() else { return false }
        return try arrival.time < start && Restores(history).hasOne(after: start)
    }

    /// When the device was linked, by the nodes' clock.
    func start() throws -> Int64? {
        guard let local = try history.value(Int64.self, named: EarlierMessages.startName) else { return nil }
        let limit: Int64 = try history.value(Int64.self, named: EarlierMessages.limitName) ?? .max
        return try min(limit, local + history.nodeTime - history.now)
    }

    /// A line that waits for the message counts too, so that the copy fills it.
    private func isKnown(_ hash: MessageID, _ arrival: Arrival) throws -> Bool {
        try history.hasRead(hash) || contains(hash, arrival)
            || !history.rows("SELECT 1 FROM message WHERE hash = ? AND author = ?", [hash.data, arrival.author]).isEmpty
    }

    private func name(_ hash: MessageID, _ arrival: Arrival) -> String { "earlier \(arrival.key(of: hash))" }
}
