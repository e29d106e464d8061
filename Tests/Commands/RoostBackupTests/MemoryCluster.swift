import RoostBackup
import RoostCore

actor MemoryTarget: BackupTarget {
    nonisolated let description = "memory"
    let followsKilledRun = false
    private(set) var files: [String: [UInt8]]
    /// The writes that succeed before the disk is full.
    private var writesLeft: Int

    init(_ files: [String: [UInt8]] = [:], writesLeft: Int = .max) {
        self.files = files
        self.writesLeft = writesLeft
    }

    func list() -> [String: Int] { files.mapValues(\.count) }
    func read(_ name: String, _ range: Range<Int>) -> [UInt8]? {
        files[name].map { Array($0[range.clamped(to: $0.indices)]) }
    }
    func delete(_ name: String) { files[name] = nil }
    func put(_ name: String, _ bytes: [UInt8]?) { files[name] = bytes }
    func lock() throws { if writesLeft == 0 { throw BackupError.target("lock", reason: "full") } }
    func unlock() {}

    var numbers: [Int] { get async throws { try await BackupArchive(self, keys: nil).numbers } }

    func write(_ name: String, _ bytes: [UInt8]) throws {
        guard writesLeft > 0 else { throw BackupError.target(name, reason: "full") }
        writesLeft -= 1
        files[name] = bytes
    }
}

/// A cluster without files. An account is named by its number, and each of its versions has other bytes.
actor MemoryCluster: BackupAccounts, BackupCluster, BackupObserver {
    private struct NoFiles: BackupFiles {
        func list(_ slot: Int) -> [(name: String, version: UInt64)] { [] }
        func file(_ name: String) -> BackupFile? { nil }
        func piece(_ index: Int, of file: BackupFile) -> [UInt8]? { nil }
        static func check(_ file: BackupFile) {}
        static func rebuilt(_ name: String, pieces: Int, piece: (Int) async throws -> [UInt8]) -> BackupFile? { nil }
        func restore(_ file: BackupFile, piece: @escaping @Sendable (Int) async throws -> [UInt8]) {}
    }

    private let own: ClusterFacts
    private var slots: [[String: UInt64]]
    private(set) var begun: ClusterFacts?
    private(set) var restored: [String] = []
    private(set) var recorded = BackupGaps()
    private var known = ClusterLosses.absent
    private var unreadable: Set<String> = []

    init(accounts: Int = 0, id: UInt64 = 1, generation: Int = 0) {
        var slots = [[String: UInt64]](repeating: [:], count: 16)
        for number in 0..<accounts { slots[number % 16]["\(number)"] = 1 }
        self.slots = slots
        own = ClusterFacts(
            cluster: UniqueID(high: 0, low: id), origin: UniqueID(high: 0, low: 1), generation: generation, slots: 16,
            clusterVersion: 8)
    }

    var contents: [String] { slots.flatMap { $0.map { MemoryCluster.content($0.key, $0.value) } }.sorted() }

    func change(_ number: Int, to version: UInt64?) { slots[number % 16]["\(number)"] = version }

    func answer(_ losses: ClusterLosses) { known = losses }
    func damage(_ names: Set<String>) { unreadable = names }

    @discardableResult
    func save(
        to target: MemoryTarget, day: Int = 1, keys: Keyring? = nil, keep: Int? = nil, weekly: Int? = nil,
        isFull: Bool = false
    ) async throws -> BackupIndex {
        var run = BackupRun(to: target, cluster: self, accounts: self, files: NoFiles(), observer: self)
        (run.keys, run.change, run.isFull) = (keys, Retention.Change(last: keep, weekly: weekly), isFull)
        return try await run.run(now: WallTime(unchecked: UInt64(day) * 86_400_000)).index
    }

    @discardableResult
    func prune(_ target: MemoryTarget, keep: Int? = nil, only: Int? = nil) async throws -> PruneRun.Outcome {
        var run = PruneRun(target, asking: self, observer: self)
        (run.change.last, run.only) = (keep, only)
        return try await run.run()
    }

    @discardableResult
    func fill(
        from target: MemoryTarget, number: Int? = nil, keys: Keyring? = nil, isPartial: Bool = false
    ) async throws -> [String] {
        let archive = try await BackupArchive(target, keys: keys)
        var run = RestoreRun(from: archive, cluster: self, accounts: self, files: NoFiles(), observer: self)
        run.isPartial = isPartial
        _ = try await run.run(archive.chosen(number))
        return restored.sorted()
    }

    private static func content(_ name: String, _ version: UInt64) -> String {
        "<account \(name)> \(version)" + String(repeating: ".", count: 100)
    }

    func list(_ slot: Int) -> [(name: String, version: UInt64)] { slots[slot].map { ($0.key, $0.value) } }

    func read(_ names: [String], slot: Int) throws -> [(name: String, bytes: [UInt8])] {
        if unreadable.contains(names[0]) { throw BackupError.unreadable(name: names[0]) }
        return names.prefix(20).prefix { !unreadable.contains($0) }
            .map { ($0, Array(MemoryCluster.content($0, slots[slot][$0] ?? 0).utf8)) }
    }

    func recordLoss(of gaps: BackupGaps) -> Bool {
        recorded.add(gaps)
        return true
    }

    func losses() -> ClusterLosses { known }
    static func check(_ bytes: [UInt8]) -> (users: Int, groups: Int, messages: Int) { (1, 0, 0) }
    func restore(_ accounts: [[UInt8]]) { restored += accounts.map { String(decoding: $0, as: UTF8.self) } }
    func facts() -> ClusterFacts { own }
    func checkRestore(of facts: ClusterFacts, backupAt: WallTime) {}
    func beginRestore(of facts: ClusterFacts, backupAt: WallTime) { begun = facts }
    func finishRestore() {}
    nonisolated func show(_ progress: BackupProgress) {}
    nonisolated func warn(_ text: String) {}
    nonisolated func remark(_ text: String) {}
}
