import Foundation
import GRDB
import RoostCore
import RoostEncryption

/// Deletions of members' messages. One waits until the nodes have said who the admins are, and counts if its sender was
/// one when it was sent.
package struct AdminDeletions {
    private typealias Message = RoostClient.Message

    package struct Claim: Codable, Sendable {
        let group: String
        let sender: String
        let target: Data
        let author: String
        let time: Int64

        fileprivate var name: String { "adminDeletion \(group) \(sender) \(time) \(target.base64EncodedString())" }
    }

    static let windowMs: Int64 = Int64(Content.deletion(.pending).changeTimeMilliseconds ?? 0)

    private let history: History

    package init(_ history: History) { self.history = history }

    func receive(_ deletion: Content, of target: MessageID, _ arrival: Arrival) throws {
        if try keep(deletion, by: arrival.author, in: arrival.conversation, at: arrival.time) { return }
        try history.receive(change: .deletion(target), of: target, arrival)
    }

    /// Returns false unless the content deletes the message of somebody else.
    func keep(_ content: Content, by sender: String, in conversation: String, at time: Int64) throws -> Bool {
        guard case .deletion(let target, let author?) = content, author != sender else { return false }
        guard Address(conversation)?.isGroup == true else { return true }
        let claim: Claim = Claim(group: conversation, sender: sender, target: target.data, author: author, time: time)
        try history.setValue(claim, named: claim.name)
        history.effects.hasAdminDeletions = true
        return true
    }

    /// Queues this person's deletion. It takes effect here as it does for the readers, after it was sent.
    func write(of id: RoostClient.Message.ID) throws {
        guard let message = try history.message(id), message.conversation.hasPrefix("~"), try !isSetting(id),
            try !history.rows("SELECT 1 FROM message WHERE id = ? AND hash IS NOT NULL", [id]).isEmpty
        else { throw RoostClient.Failure.invalid(reason: "an admin can delete only the messages of a group") }
        guard message.time >= Date(milliseconds: try history.nodeTime - AdminDeletions.windowMs) else {
            throw RoostClient.Failure.tooLate
        }
        let deletion: Content = .deletion(.pending, author: message.author)
        try history.enqueue(deletion, in: message.conversation, message: nil, target: id)
    }

    package func claims() throws -> [Claim] {
        try history.settings("adminDeletion").compactMap { try history.value(Claim.self, named: "adminDeletion \($0)") }
    }

    func note(admins: Set<String>, of group: String) throws {
        let known: Set<String> = try formerAdmins(of: group)
        if !admins.isSubset(of: known) { try history.setValue(known.union(admins), named: "admins \(group)") }
    }

    private func formerAdmins(of group: String) throws -> Set<String> {
        try history.value(Set<String>.self, named: "admins \(group)") ?? []
    }

    /// `admins` were fetched after the claim had come, and the history has the group's events up to then. They are
    /// `nil` if the nodes do not show the group.
    package func decide(_ claim: Claim, admins: Set<String>?) throws {
        try history.setValue(nil, named: claim.name)
        try note(admins: admins ?? [], of: claim.group)
        guard let target = MessageID(column: claim.target) else { return }
        let sql: String = "SELECT id, time, text FROM message WHERE hash = ? AND +conversation = ? AND author = ?"
        let row: Row? = try history.rows(sql, [claim.target, claim.group, claim.author]).first
        // The row of a waiting deletion has the author already, so its content names the admin.
        let deletion: Content = .deletion(target, author: claim.sender)
        guard try wasAdmin(claim, admins) else {
            guard claim.sender == history.user, let row else { return }
            return try history.keepOnce(
                RoostClient.FailedSend(
                    "your deletion of #\(row[0] as Int64)", to: claim.group, reason: "you were not an admin",
                    batch: nil, hadEvent: false))
        }
        guard let row else {
            return try history.keep(deletion, of: target, by: claim.author, in: claim.group, at: claim.time)
        }
        let id: Message.ID = row[0]
        guard claim.time - (row[1] as Int64) <= AdminDeletions.windowMs, try !isSetting(id) else { return }
        // The line may only keep the place of the message, which then must not come.
        try history.run("INSERT OR IGNORE INTO payload VALUES (?, ?)", [claim.target, id])
        try history.apply(deletion, to: id, by: claim.author, at: claim.time)
        try history.report(id, as: RoostClient.Event.changed)
    }

    /// The line about disappearing messages has a payload too, but all members must see it.
    private func isSetting(_ id: Message.ID) throws -> Bool {
        if case .lifetimeChanged = try history.message(id)?.body { true } else { false }
    }

    func mark(_ id: RoostClient.Message.ID) throws {
        try history.run("UPDATE message SET note = ? WHERE id = ?", [Message.Note.deletedByAdmin.rawValue, id])
    }

    private func wasAdmin(_ claim: Claim, _ admins: Set<String>?) throws -> Bool {
        let sql: String = """
            SELECT time, body FROM message WHERE conversation = ? AND hash IS NULL AND text IS NULL AND body IS NOT NULL
            ORDER BY time, id
            """
        var last: Role?
        for row in try history.rows(sql, [claim.group]) {
            guard case .groupChanged(let change) = try JSONDecoder().decode(Message.Body.self, from: row[1]),
                let role = Role(of: claim.sender, after: change)
            else { continue }
            guard row[0] as Int64 > claim.time else {
                last = role
                continue
            }
            guard role == .out else { return role == .formerAdmin }
            return try last.map { $0 == .admin } ?? formerAdmins(of: claim.group).contains(claim.sender)
        }
        if let admins { return admins.contains(claim.sender) }
        return try last.map { $0 == .admin } ?? formerAdmins(of: claim.group).contains(claim.sender)
    }
}

/// What a change of a group has made of a person.
private enum Role {
    case admin, formerAdmin, member, out

    init?(of user: String, after change: RoostClient.GroupChange) {
        let (isActor, isNamed): (Bool, Bool) = (change.by == user, change.members?.contains(user) == true)
        switch change.event {
        case .created where isActor, .promoted where isNamed, .handedOver where isNamed: self = .admin
        case .demoted where isNamed, .handedOver where isActor: self = .formerAdmin
        case .added where isNamed, .joined where isActor: self = .member
        case .removed where isNamed && change.invited != true, .left where isActor: self = .out
        default: return nil
        }
    }
}
