import Foundation
import GRDB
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
        try add(times().noting(user, isBlocked: isBlocked, at: UInt64(clamping: history.nodeTime)))
        try tellOwnDevices()
    }

    func add(_ more: BlockTimes) throws {
        try history.setValue(BlockTimes(times().entries + more.entries).entries, named: PastBlocks.name)
    }

    /// A block that the backups lack may have begun as soon as the last one was saved.
    func recover(from heads: [BackupFormat.Head], blocked: Set<String>) throws -> BlockTimes {
        var saved: BlockTimes = BlockTimes()
        for case .blocks(let more) in heads.flatMap(\.contents).map({ Content(Array($0)) }) {
            saved = BlockTimes(saved.entries + more.entries)
        }
        let savedAt: UInt64 = UInt64(clamping: heads.map(\.savedAtMs).max() ?? 0)
        for user in blocked.sorted() where !saved.contains(user, at: UInt64.max) {
            saved = saved.noting(user, isBlocked: true, at: savedAt)
        }
        try add(saved)
        try add(times().following(blocked, at: UInt64(clamping: history.nodeTime)))
        return try times()
    }

    func tellOwnDevices() throws {
        let times: BlockTimes = try times()
        if !times.entries.isEmpty { try history.write(.blocks(times), to: history.user) }
    }

    /// Stands in for the report that a block drops.
    func giveUpUndelivered(to reader: String) throws {
        let sql: String = "SELECT hash FROM message WHERE conversation = ? AND status = ? AND hash IS NOT NULL"
        let hashes: [Data] = try history.rows(sql, [reader, Resends.sent]).map { $0[0] }
        try history.receive(Report(.lost, hashes.compactMap { MessageID(Array($0)) }), by: reader, in: reader)
    }
}
