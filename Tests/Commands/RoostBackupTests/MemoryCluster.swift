import RoostBackup
import RoostCore

actor MemoryTarget: BackupTarget {
    nonisolated let description = "memory"
    private(set) var files: [String: [UInt8]]
    /// The writes that succeed before the disk is full.
    private var writesLeft: Int

    init(_ files: [String: [UInt8]] = [:], writesLeft: Int = .max) {
        self.files = files
        self.writesLeft = writesLeft
    }

    func list() -> [String: Int] { files.mapValues(\.count) }
    func read(_ name: String, _ range: Range<Int>) -> [UInt8]? { files[name].map { Array($0[range]) } }
    func delete(_ name: String) { files[name] = nil }
    func lock() {}
    func unlock() {}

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
        func restore(_ file: BackupFile, piece: @escaping @Sendable (Int) async throws -> [UInt8]) {}
    }

    private let own: ClusterFacts
    private var slots: [[String: UInt64]]
    private(set) var begun: ClusterFacts?
    private(set) var restored: [String] = []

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

    @discardableResult
    func save(to target: MemoryTarget, day: Int = 1, keys: Keyring? = nil, keep: Int? = nil) async throws -> BackupIndex
    {
        var run = BackupRun(to: target, accounts: self, files: nil, observer: self)
        (run.keys, run.keep) = (keys, keep)
        return try await run.run(own, now: WallTime(unchecked: UInt64(day) * 86_400_000))
    }

    @discardableResult
    func fill(from target: MemoryTarget, number: Int? = nil, keys: Keyring? = nil) async throws -> [String] {
        let archive = try await BackupArchive(target, keys: keys)
        try await RestoreRun(from: archive, cluster: self, accounts: self, files: NoFiles(), observer: self)
            .run(archive.chosen(number))
        return restored.sorted()
    }

    private static func content(_ name: String, _ version: UInt64) -> String {
        "<account \(name)> \(version)" + String(repeating: ".", count: 100)
    }

    func list(_ slot: Int) -> [(name: String, version: UInt64)] { slots[slot].map { ($0.key, $0.value) } }

    func read(_ names: [String], slot: Int) -> [(name: String, bytes: [UInt8])] {
        names.prefix(20).map { ($0, Array(MemoryCluster.content($0, slots[slot][$0] ?? 0).utf8)) }
    }

    static func check(_ bytes: [UInt8]) -> (users: Int, groups: Int, messages: Int) { (1, 0, 0) }
    func restore(_ accounts: [[UInt8]]) { restored += accounts.map { String(decoding: $0, as: UTF8.self) } }
    func facts() -> ClusterFacts { own }
    func checkRestore(of facts: ClusterFacts, backupAt: WallTime) {}
    func beginRestore(of facts: ClusterFacts, backupAt: WallTime) { begun = facts }
    func finishRestore() {}
    nonisolated func show(_ progress: BackupProgress) {}
    nonisolated func warn(_ text: String) {}
}
