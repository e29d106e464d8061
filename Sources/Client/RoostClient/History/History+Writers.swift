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
}

/// Groups in which only admins write. The nodes keep the rule, and each device applies it.
extension History {
    private func writers(of conversation: String) throws -> Writers? {
        conversation.hasPrefix("~") ? try value(Writers.self, named: "writers \(conversation)") : nil
    }

    private func keep(_ writers: Writers?, of group: String) throws {
        if try writers != self.writers(of: group) { try setValue(writers, named: "writers \(group)") }
    }

    /// Whether the rule forbids a text or a file. Reactions and votes are open to all members.
    func isBarred(_ content: Content, by author: String, in conversation: String, at time: Int64 = .max) throws -> Bool
    {
        guard content.marks != nil, let writers = try writers(of: conversation) else { return false }
        return time > writers.sinceMs && !writers.admins.contains(author)
    }

    /// Takes the nodes' answer. Own messages fail only now, because the stored rule may have been out of date.
    package func setWriters(_ writers: Writers?, of group: String) throws {
        try keep(writers, of: group)
        guard writers != nil else { return }
        for entry in try outbox(where: "draft IS NULL AND conversation = ?", [group])
        where try isBarred(entry.content, by: user, in: group) {
            try fail(entry, reason: "only admins can write in this group: ask one of them")
        }
    }

    /// The nodes list no rule for a group that this person has left. They refuse its messages themselves.
    func forgetWriters(outside groups: Set<String>) throws {
        for group in Set(try outbox(where: "draft IS NULL").map(\.conversation)).subtracting(groups) {
            try keep(nil, of: group)
        }
    }

    /// The messages behind a change arrive before the nodes can be asked.
    func followWriters(_ change: RoostClient.GroupChange, in group: String) throws {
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

    func followWriters(_ content: Content, _ arrival: Arrival) throws {
        guard content.marks?.note == .allWrite, let writers = try writers(of: arrival.conversation),
            writers.admins.contains(arrival.author), arrival.time > writers.sinceMs
        else { return }
        try keep(nil, of: arrival.conversation)
    }
}
