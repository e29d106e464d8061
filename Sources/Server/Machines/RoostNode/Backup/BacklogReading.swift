import RoostConsensus
import RoostCore
import RoostMessages
import RoostRegisters

/// Reads the backlogs of an export's groups once more, after all else.
///
/// A sequencer stores a body, then its debt, and then finishes the author's message. Only reads in the opposite order
/// find a message that moves meanwhile, and a body for each debt. Each step may have reached another majority.
struct BacklogReading: Sendable {
    private enum Part: Sendable {
        case debts
        case bodies
    }

    private let listed: [SlotListing.Account]
    private var groups: Set<Address> = []
    private var current: (group: Address, part: Part)?

    init(_ listing: SlotListing) { listed = listing.accounts }

    /// Notes a group that has debts, or has finished a message before it was read.
    mutating func include(_ group: Address) {
        if current == nil { groups.insert(group) }
    }

    /// Whether the export takes an item. A later position of an author's stream would need yet another reading.
    func admits(_ item: CopyItem) -> Bool {
        guard let (group, part) = current else { return true }
        switch (part, item) {
        case (.debts, .register(let key, _)): return key == group.part(.backlog)
        case (.bodies, .stream(let user, let copy)): return user == group && copy.key == .ofBacklog(of: group)
        default: return false
        }
    }

    /// Begins the next part, and returns its requests; none at the end.
    mutating func next(after saved: [Address: SavedAccount]) -> [(owner: NodeID, request: ReplicaRequest.PullChanges)] {
        if let (group, part) = current, part == .debts,
            saved[group]?.register(group.part(.backlog)).value.isEmpty == false
        {
            current = (group, .bodies)
        } else {
            guard let group = groups.min() else { return [] }
            groups.remove(group)
            current = (group, .debts)
        }
        guard let index = listed.firstIndex(where: { $0.whole == current?.group }) else { return next(after: saved) }
        let start: CopyCursor? = listed[..<index].last.map { CopyCursor(afterAllOf: $0.whole) }
        return listed[index].copies.map {
            ($0.owner, ReplicaRequest.PullChanges(token: 0, after: start, upTo: listed[index].whole, known: []))
        }
    }
}
