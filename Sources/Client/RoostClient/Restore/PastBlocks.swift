import Foundation
import GRDB
import RoostCore
import RoostEncryption

/// Keeps the times of the account's blocks, and tells them to its other devices. The nodes keep none.
struct PastBlocks {
    private static let name: String = "blocks"
    /// Messages that were on their way still arrive after the start of a block.
    private static let slack: Int64 = 60_000

    private let history: History

    init(_ history: History) { self.history = history }

    /// A later message shows the end of a block of which no device has told.
    func times() throws -> BlockTimes {
        let sql: String = """
            SELECT time FROM message WHERE conversation = ?1 AND author = ?1 AND time > ?2 + ?3 AND hash IS NOT NULL
            ORDER BY id LIMIT 1
            """
        var times: BlockTimes = BlockTimes(try history.value([BlockTimes.Entry].self, named: PastBlocks.name) ?? [])
        for block in times.entries where block.end == nil {
            guard block == times.entries.last(where: { $0.user == block.user }),
                let end = try history.numbers(sql, [block.user, Int64(clamping: block.start), PastBlocks.slack]).first
            else { continue }
            times = times.noting(block.user, isBlocked: false, at: UInt64(clamping: end))
        }
        return times
    }

    func note(_ user: String, isBlocked: Bool) throws {
        try save(times().noting(user, isBlocked: isBlocked, at: UInt64(clamping: history.nodeTime)))
        try tellOwnDevices()
    }

    /// Takes the blocks of other devices and programs. A new one has dropped what waited for this device.
    func learn(_ more: BlockTimes) throws { try learn(more, after: try times()) }

    private func learn(_ more: BlockTimes, after known: BlockTimes) throws {
        let linkedAt: Int64 = try EarlierMessages(history).start() ?? 0
        for block in more.entries where block.end != block.start && block.start > linkedAt {
            // Devices may date the same block differently.
            let starts: [UInt64] = known.entries.map(\.start).filter { $0 > block.start } + [block.start]
            if starts.contains(where: { known.contains(block.user, at: $0) }) { continue }
            try history.warn(.blocked, in: block.user)
        }
        let all: BlockTimes = BlockTimes(known.entries + more.entries)
        try save(all)
        try RefusedCopies(history).showGaps(outside: all)
    }

    /// Takes the nodes' list of a time. The first one shows no line: its blocks may be years old.
    func follow(_ blocked: Set<String>, at time: UInt64) throws -> BlockTimes {
        let known: BlockTimes = try times()
        let next: BlockTimes = known.following(blocked, at: time)
        if try history.value([BlockTimes.Entry].self, named: PastBlocks.name) == nil {
            try save(next)
        } else if next != known {
            try learn(next, after: known)
        }
        return next
    }

    private func save(_ times: BlockTimes) throws { try history.setValue(times.entries, named: PastBlocks.name) }

    /// A block that the backups lack may have begun as soon as the last one was saved.
    func recover(from contents: [Content], savedAt: UInt64, blocked: Set<String>) throws -> BlockTimes {
        var saved: BlockTimes = BlockTimes()
        for case .blocks(let more) in contents { saved = BlockTimes(saved.entries + more.entries) }
        for user in blocked.sorted() where !saved.contains(user, at: UInt64.max) {
            saved = saved.noting(user, isBlocked: true, at: savedAt)
        }
        try save(BlockTimes(times().entries + saved.entries))
        try save(times().following(blocked, at: UInt64(clamping: history.nodeTime)))
        return try times()
    }

    func tellOwnDevices() throws {
        let times: BlockTimes = try times()
        if !times.entries.isEmpty { try history.write(.blocks(times), to: history.user) }
    }

    /// The lost time of a message, if a later block may have dropped the report that its reader refused the copy.
    func unreportedTime(of reader: String, around time: Int64) throws -> ClosedRange<Int64>? {
        try Restores(history).doubted.map { ($0.lowerBound - Resends.slack)...$0.upperBound }.first {
            try $0.contains(time) && times().contains(reader, since: UInt64(clamping: $0.upperBound))
        }
    }

    /// Stands in for the report that a block or a restore has dropped.
    func giveUpUndelivered(to reader: String, upTo time: WallTime) throws {
        let sql: String = "SELECT hash FROM message WHERE conversation = ? AND time <= ? AND hash IS NOT NULL AND "
        let values: StatementArguments = [reader, Int64(clamping: time.milliseconds)]
        let hashes: [Data] = try history.rows(sql + DeletedReaders.isAwaited, values).map { $0[0] }
        try history.receive(Report(.lost, hashes.compactMap { MessageID(Array($0)) }), by: reader, in: reader)
    }
}
