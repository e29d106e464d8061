import RoostConsensus
import RoostCore

/// A change to a group's member list, as a value that can be sent and retried.
public enum GroupChange: RegisterChange, Equatable, Sendable {
    /// Create the group.
    case create(Group)
    /// Apply an edit. The group may have at most `membersMax` members afterwards.
    case edit(
        Group.Edit, by: Address, id: UInt64, at: WallTime, membersMax: Int = Limits.groupMembersMax,
        signature: GroupSignature? = nil)
    /// Note that these list versions are sequenced and that all members have their events.
    case markPublished([GroupOrder.PublishedChange])

    /// Decides on the stored list; empty bytes mean that there is none.
    public func apply(to current: [UInt8]) -> RegisterDecision {
        if case .create(let group) = self {
            let value = group.encode()
            // A restarted round may find the result of its own first attempt, possibly with later changes.
            guard let stored = Group(stored: current) else { return .write(value) }
            return stored.recentChanges.first == group.recentChanges.first
                ? .keep : .refuse(reason: Group.Refusal.exists.rawValue)
        }
        guard !current.isEmpty else { return .refuse(reason: Group.Refusal.unknown.rawValue) }
        guard var group = Group(stored: current) else { return .refuse(reason: Group.Refusal.unreadable.rawValue) }
        let before = group
        do throws(Group.Refusal) {
            switch self {
            case .create: return .keep
            case .edit(let edit, let author, let id, let at, let membersMax, let signature):
                try group.make(
                    edit, by: author, id: id, at: at, membersMax: membersMax,
                    signature: signature)
            case .markPublished(let published):
                group.markPublished(published.map { ($0.version, $0.number) })
            }
        } catch {
            return .refuse(reason: error.rawValue)
        }
        guard group != before else { return .keep }
        let value = group.encode()
        // Long names can exceed the size limit before the list has its maximum number of members.
        guard value.count <= GroupChange.valueBytesMax else { return .refuse(reason: Group.Refusal.full.rawValue) }
        return .write(value)
    }
}

extension Group {
    /// Decodes the group in a register's value; `nil` if there is none or this version cannot read it.
    public init?(stored value: [UInt8]) {
        guard !value.isEmpty else { return nil }
        do throws(ByteReaderError) {
            self = try Group(decoding: value)
        } catch {
            return nil
        }
    }
}
