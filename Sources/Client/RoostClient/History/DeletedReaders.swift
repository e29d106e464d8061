import GRDB

/// What the nodes have said about the accounts of people whose messages they have dropped.
///
/// The receipt of a message that went with its reader's account looks like that of one that a disk has lost. So each
/// dropped message raises a doubt, which stays until the nodes have answered. An answer holds for the messages up to a
/// time, because the name can get another holder. Times are those of the nodes.
package struct DeletedReaders {
    /// An open question about an account, or after a loss about a group.
    package struct Doubt: Codable, Equatable, Sendable {
        package let reader: String
        /// The time of the latest dropped message.
        fileprivate let upToMs: Int64
        /// An answer does not cover a message that was dropped while the request was on its way.
        fileprivate let count: Int
    }

    /// What the nodes say about a name.
    package enum Answer: Sendable {
        case noAccount
        /// With the time at which operators gave the name out again, or back after a loss, if they did.
        case account(releasedAtMs: Int64?)
    }

    private let history: History

    package init(_ history: History) {
        self.history = history
    }

    package func doubts() throws -> [Doubt] { try history.settings("doubt").compactMap(doubt(about:)) }

    /// A message of this time was dropped.
    package func doubt(_ reader: String, at time: Int64) throws {
        let known = try doubt(about: reader)
        let doubt = Doubt(reader: reader, upToMs: max(time, known?.upToMs ?? 0), count: (known?.count ?? 0) + 1)
        try history.setValue(doubt, named: "doubt \(reader)")
        history.effects.hasDoubts = true
    }

    /// An account or a group that the nodes have lost sends no receipt. So this asks about all that owe one.
    func doubtAwaited(isMember: (String) -> Bool) throws {
        let sql: String = """
            SELECT conversation, max(time) FROM message
            WHERE \(Self.isAwaited) AND conversation <> author GROUP BY conversation
            """
        for row in try history.rows(sql) {
            let reader: String = row[0]
            if !reader.hasPrefix("~") || isMember(reader) { try doubt(reader, at: row[1]) }
        }
    }

    /// A group that this user is known to be out of is not lost.
    func dropDoubt(about reader: String) throws { try history.setValue(nil, named: "doubt \(reader)") }

    /// Whether the account that had the name at this time is known to be deleted.
    func isDeleted(_ reader: String, at time: Int64) throws -> Bool {
        try history.value(Int64.self, named: "deletedUpTo \(reader)").map { time <= $0 } ?? false
    }

    package func take(_ answer: Answer, to asked: Doubt) throws {
        let reader = asked.reader
        let open: Doubt? = try doubt(about: reader)
        if open == asked { try dropDoubt(about: reader) }
        guard !reader.hasPrefix("~") else {
            if open != nil, case .noAccount = answer {
                try history.warn(.groupGone, ofOwn: Self.isAwaited, in: reader, by: reader)
            }
            return
        }
        let upTo: Int64? =
            switch answer {
            case .noAccount: asked.upToMs
            case .account(let released): released.map { min($0, asked.upToMs) }
            }
        guard let upTo, try !isDeleted(reader, at: upTo) else { return }
        try history.setValue(upTo, named: "deletedUpTo \(reader)")
        let sql: String = """
            SELECT id FROM message WHERE conversation = ? AND time <= ? AND sentOn IS NOT NULL
            AND (\(Self.isAwaited) OR \(Self.hasLoss(.dropped))) ORDER BY id
            """
        for id in try history.numbers(sql, [reader, upTo]) { try history.settle(id) }
    }

    /// Release 0.7 and earlier named a deleted account without asking. Their marks are taken back without an event.
    func doubtUnchecked() throws {
        let claimed = try history.rows(Self.lost(.accountDeleted))
        for row in claimed where try !isDeleted(row["conversation"], at: row["time"]) {
            try history.settle(row["id"], isNew: true)
        }
    }

    private func doubt(about reader: String) throws -> Doubt? {
        try history.value(Doubt.self, named: "doubt \(reader)")
    }

    static let isAwaited: String = "(status = \(Resends.sent) OR \(hasLoss(.restored)))"

    /// The condition for a message with this loss.
    static func hasLoss(_ reason: RoostClient.Message.Loss.Reason) -> String {
        #"(status = \#(Resends.failed) AND instr(loss, '"reason":"\#(reason.rawValue)"'))"#
    }

    /// The query for the messages with this loss. The conversations are named so that the index finds them. An imported
    /// message has no stream, so its mark cannot be derived again.
    private static func lost(_ reason: RoostClient.Message.Loss.Reason) -> String {
        """
        SELECT id, conversation, time FROM message
        WHERE conversation IN (SELECT id FROM conversation) AND status IS NOT NULL AND sentOn IS NOT NULL
        AND \(hasLoss(reason))
        """
    }
}
