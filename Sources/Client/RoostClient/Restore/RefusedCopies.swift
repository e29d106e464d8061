import RoostCore
import RoostEncryption

/// The copies that this device has refused for a block. It may have missed the end of that block.
struct RefusedCopies {
    private struct Copy: Codable, Equatable {
        let user: String
        let firstSentAt: UInt64
    }

    private static let name: String = "refusedCopies"
    private static let countMax: Int = 200

    private let history: History

    init(_ history: History) { self.history = history }

    private var all: [Copy] { get throws { try history.value([Copy].self, named: RefusedCopies.name) ?? [] } }

    func add(from user: String, firstSentAt time: WallTime) throws {
        let copy: Copy = Copy(user: user, firstSentAt: time.milliseconds)
        let copies: [Copy] = try all.filter { $0 != copy } + [copy]
        try history.setValue(Array(copies.suffix(RefusedCopies.countMax)), named: RefusedCopies.name)
    }

    /// Shows a line for those that no block has dropped after all.
    func showGaps(outside blocks: BlockTimes) throws {
        let all: [Copy] = try all
        // A full list has forgotten its oldest blocks.
        let start: UInt64 = blocks.entries.count < Content.listMax ? 0 : blocks.entries[0].start
        let missed: [Copy] = all.filter { $0.firstSentAt >= start && !blocks.contains($0.user, at: $0.firstSentAt) }
        guard !missed.isEmpty else { return }
        try history.setValue(all.filter { !missed.contains($0) }, named: RefusedCopies.name)
        for (user, copies) in Dictionary(grouping: missed, by: \.user).sorted(by: { $0.key < $1.key }) {
            try history.receiveGap(of: UInt64(copies.count), in: user)
        }
    }
}
