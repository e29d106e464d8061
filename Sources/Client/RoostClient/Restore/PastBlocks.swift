import GRDB
import RoostCore

/// When this device has blocked whom. Senders do not know that, so after a restore they repeat what the nodes dropped.
struct PastBlocks {
    private struct Block: Codable {
        let user: String
        let start: Int64
        var end: Int64?
    }

    private static let name: String = "blocks"
    private static let countMax: Int = 256
    /// Messages that were on their way still arrive after the start of a block.
    private static let slack: Int64 = 60_000

    private let history: History

    init(_ history: History) { self.history = history }

    /// Oldest first. Another device may have ended a block: a later message shows that.
    private func all() throws -> [Block] {
        let sql: String = "SELECT time FROM message WHERE conversation = ?1 AND author = ?1 AND time > ?2"
        return try (history.value([Block].self, named: PastBlocks.name) ?? []).map { block in
            guard block.end == nil else { return block }
            let end: Int64? = try history.numbers(
                sql + " AND hash IS NOT NULL ORDER BY id LIMIT 1", [block.user, block.start + PastBlocks.slack]
            ).first
            return Block(user: block.user, start: block.start, end: end)
        }
    }

    func note(_ user: String, isBlocked: Bool) throws {
        var blocks: [Block] = try all()
        let now: Int64 = try history.nodeTime
        let last: Int? = blocks.lastIndex { $0.user == user }
        if let last, blocks[last].end == nil {
            if !isBlocked { blocks[last].end = now }
        } else {
            // The start of another device's block is unknown.
            let start: Int64 = isBlocked ? now : last.flatMap { blocks[$0].end } ?? 0
            blocks.append(Block(user: user, start: start, end: isBlocked ? nil : now))
        }
        try history.setValue(Array(blocks.suffix(PastBlocks.countMax)), named: PastBlocks.name)
    }

    /// By the nodes' clock.
    func times() throws -> [String: [Range<WallTime>]] {
        try all().reduce(into: [:]) { times, block in
            let start: WallTime = WallTime(clamping: UInt64(clamping: block.start))
            let end: WallTime = WallTime(clamping: UInt64(clamping: block.end ?? .max))
            times[block.user, default: []].append(start..<max(start, end))
        }
    }
}
