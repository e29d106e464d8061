import Foundation
import GRDB
import RoostEncryption

/// The people who write in a group in which only admins do.
package struct Writers: Codable, Equatable {
    var admins: [String]
    /// By the nodes' clocks. Earlier messages of all members count.
    let sinceMs: Int64

    package init(admins: [String], sinceMs: Int64) {
        self.admins = admins
        self.sinceMs = sinceMs
    }

    func bar(_ author: String, at time: Int64) -> Bool { time > sinceMs && !admins.contains(author) }
}

/// Groups in which only admins write. The nodes keep the rule, and each device applies it.
package struct WriterRule {
    private typealias Message = RoostClient.Message

    private static let refusal: String = "only admins can write in this group: you can vote, or react with one emoji"

    private let history: History

    package init(_ history: History) {
        self.history = history
    }

    private func writers(of conversation: String) throws -> Writers? {
        conversation.hasPrefix("~") ? try history.value(Writers.self, named: "writers \(conversation)") : nil
    }

    private func keep(_ writers: Writers?, of group: String) throws {
        if try writers != self.writers(of: group) { try history.setValue(writers, named: "writers \(group)") }
    }

    func bars(_ content: Content, by author: String, in conversation: String, at time: Int64 = .max) throws -> Bool {
        try writers(of: conversation)?.bar(author, at: time) == true && !content.isOpenToMembers
    }

    /// Refuses what would take effect on this device at once. A text or a file waits for the nodes' answer instead.
    func checkOwn(_ content: Content, in conversation: String) throws {
        guard content.marks == nil, try bars(content, by: history.user, in: conversation) else { return }
        throw RoostClient.Failure.invalid(reason: WriterRule.refusal)
    }

    func mark(_ id: RoostClient.Message.ID) throws {
        try history.run("UPDATE message SET note = ? WHERE id = ?", [Message.Note.notFromAdmin.rawValue, id])
    }

    /// Takes the nodes' answer. Own messages fail only now, because the stored rule may have been out of date.
    package func set(_ writers: Writers?, of group: String) throws {
        let isNew: Bool = try self.writers(of: group)?.sinceMs != writers?.sinceMs
        try keep(writers, of: group)
        guard let writers else { return }
        for entry in try history.outbox(where: "draft IS NULL AND conversation = ?", [group])
        where try bars(entry.content, by: history.user, in: group) {
            try history.fail(entry, reason: WriterRule.refusal)
        }
        guard isNew else { return }
        // The backlog may have come before the rule.
        try reviewMessages(in: group, by: writers)
        try reviewLifetime(in: group, by: writers)
    }

    private func reviewMessages(in group: String, by writers: Writers) throws {
        let unread: String = "SELECT id, author, time FROM message WHERE conversation = ? AND isUnread AND text NOTNULL"
        for row in try history.rows(unread, [group]) where writers.bar(row[1], at: row[2]) {
            try mark(row[0])
            try history.report(row[0], as: RoostClient.Event.changed)
        }
        let reactions: String = """
            SELECT id, reaction.author, message.time, reaction.text FROM message JOIN reaction ON reaction.message = id
            WHERE conversation = ?
            """
        for row in try history.rows(reactions, [group])
        where writers.bar(row[1], at: row[2]) && !Content.reaction(.pending, row[3]).isOpenToMembers {
            try history.apply(.reaction(.pending, ""), to: row[0], by: row[1], at: nil)
            try history.report(row[0], as: RoostClient.Event.changed)
        }
    }

    /// Goes back to the last change that counts, if a member has set the lifetime.
    private func reviewLifetime(in group: String, by writers: Writers) throws {
        let isGuessed: Bool =
            try history.numbers("SELECT lifetimeChangedAt FROM conversation WHERE id = ?", [group]) == [0]
        var last: (seconds: UInt32, time: Int64) = (0, 0)
        var isWrong: Bool = false
        let sql: String = """
            SELECT id, author, time, lifetime FROM message WHERE conversation = ? AND (text ISNULL OR lifetime > 0)
            ORDER BY time, id
            """
        let rows: [Row] = try history.rows(sql, [group])
        var adminUntil: [String: Int64] = [:]
        for row in rows {
            guard let line = try history.message(row[0]), case .groupChanged(let change) = line.body else { continue }
            if change.event == .handedOver { adminUntil[change.by] = row[2] as Int64 }
            for member in change.members ?? [] where change.event == .demoted { adminUntil[member] = row[2] as Int64 }
        }
        for row in rows {
            let (author, time): (String, Int64) = (row[1], row[2])
            let isBarred: Bool = writers.bar(author, at: time) && time > adminUntil[author, default: 0]
            if let line = try history.message(row[0]), case .lifetimeChanged(let seconds) = line.body {
                isWrong = isBarred || line.status == .failed
                if !isWrong { last = (seconds, row[2]) }
                if isBarred, line.status != .failed { try history.remove([line.id], from: group) }
            } else if isGuessed, row[3] as UInt32 > 0 {
                isWrong = isBarred
                if !isBarred { last = (row[3], 0) }
            }
        }
        guard isWrong else { return }
        try history.run("UPDATE conversation SET lifetimeChangedAt = 0, isLifetimeLocal = 0 WHERE id = ?", [group])
        try history.setLifetime(last.seconds, in: group, changedAt: last.time)
    }

    /// The nodes list no rule for a group that this person has left. They refuse its messages themselves.
    func forget(outside groups: Set<String>) throws {
        for group in Set(try history.outbox(where: "draft IS NULL").map(\.conversation)).subtracting(groups) {
            try keep(nil, of: group)
        }
    }

    /// The messages behind a change arrive before the nodes can be asked.
    func follow(_ change: RoostClient.GroupChange, in group: String) throws {
        guard var writers = try writers(of: group) else { return }
        let members = change.members ?? []
        switch change.event {
        case .promoted: writers.admins += members
        case .handedOver: writers.admins = writers.admins.filter { $0 != change.by } + members
        case .demoted, .removed: writers.admins.removeAll { members.contains($0) }
        case .left: writers.admins.removeAll { $0 == change.by }
        default: break
        }
        try keep(writers, of: group)
    }

    func follow(_ content: Content, _ arrival: Arrival) throws {
        guard content.marks?.note == .allWrite, let writers = try writers(of: arrival.conversation),
            writers.admins.contains(arrival.author), arrival.time > writers.sinceMs
        else { return }
        try keep(nil, of: arrival.conversation)
    }
}
