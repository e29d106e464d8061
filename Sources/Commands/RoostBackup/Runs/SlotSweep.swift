/// Hands out the current entries of packs, slot by slot. It holds only the tables that reach across the present slot.
struct SlotSweep {
    /// The entries of a slot, each with the position of its pack in the list.
    typealias Entries = [PackEntry.Key: (entry: PackEntry, pack: Int)]

    private let packs: [Pack]
    private let starts: [Int: [Int]]
    private var ahead: [Int: [(entry: PackEntry, pack: Int)]] = [:]

    init(_ packs: [Pack]) {
        self.packs = packs
        starts = Dictionary(grouping: packs.indices) { packs[$0].firstSlot }
    }

    /// Call it for every slot, in rising order.
    mutating func entries(of slot: Int, table: (Pack) async throws -> [PackEntry]) async throws -> Entries {
        for pack in starts[slot] ?? [] {
            for entry in try await table(packs[pack]) where packs[pack].isCurrent(entry) {
                ahead[entry.slot, default: []].append((entry, pack))
            }
        }
        return Entries((ahead.removeValue(forKey: slot) ?? []).map { ($0.entry.key, $0) }) { $1 }
    }
}
