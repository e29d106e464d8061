import RoostBackup
import RoostCore
import Testing

@Suite struct BackupTests {
    private let target = MemoryTarget()

    private static func key(_ seed: UInt64) -> MasterKey {
        var random = SeededRandom(seed: seed)
        return .random(using: &random)
    }

    private func mentions(_ text: String) async -> Bool {
        await target.files.values.contains { $0.firstRange(of: Array(text.utf8)) != nil }
    }

    @Test func `a change in every slot costs little more than the changed accounts`() async throws {
        // More than one pack holds.
        let cluster = MemoryCluster(accounts: 17_000)
        let first: BackupIndex = try await cluster.save(to: target)
        for number in 0..<340 { await cluster.change(number, to: 2) }
        await cluster.change(999, to: nil)
        let second: BackupIndex = try await cluster.save(to: target)
        #expect(second.writtenBytes * 40 < first.writtenBytes)
        #expect(second.counts.users == 16_999)
        #expect(try await MemoryCluster().fill(from: target) == cluster.contents)
    }

    @Test func `a hundred runs keep few files, and each kept backup has its own state`() async throws {
        let cluster = MemoryCluster(accounts: 200)
        let full: Int = try await cluster.save(to: target, keep: 3).bytes
        var states: [Int: [String]] = [:]
        for number in 2...100 {
            for account in [2 * number - 1, 2 * number - 2] { await cluster.change(account, to: 2) }
            try await cluster.save(to: target)
            if number > 97 { states[number] = await cluster.contents }
            let lengths: [String: Int] = await target.list()
            #expect(lengths.keys.count { !$0.hasSuffix(".spare") } < 25 && lengths.values.reduce(0, +) < 3 * full)
        }
        #expect(try await BackupArchive(target, keys: nil).numbers == [100, 99, 98])
        for (number, state) in states { #expect(try await MemoryCluster().fill(from: target, number: number) == state) }
    }

    @Test func `a deleted account leaves the files after thirty days`() async throws {
        let cluster = MemoryCluster(accounts: 10)
        try await cluster.save(to: target, keep: 1)
        await cluster.change(7, to: nil)
        for day in [2, 31] { try await cluster.save(to: target, day: day) }
        #expect(await mentions("<account 7>"))
        try await cluster.save(to: target, day: 32)
        #expect(await !mentions("<account 7>"))
        #expect(await mentions("<account 8>"))
    }

    @Test(arguments: [false, true])
    func `any changed byte and any cut is refused before the restore begins`(isEncrypted: Bool) async throws {
        let keys: Keyring? = isEncrypted ? Keyring(BackupTests.key(1)) : nil
        try await MemoryCluster(accounts: 1).save(to: target, keys: keys)
        // As release 0.7 writes it.
        let files: [String: [UInt8]] = await target.files.filter { !$0.key.hasSuffix(".spare") }
        let cluster = MemoryCluster()
        #expect(files.count == 2)
        for (name, bytes) in files {
            for position in bytes.indices {
                var changed: [UInt8] = bytes
                changed[position] ^= 1
                for wrong in [changed, Array(bytes[..<position])] {
                    let refusal = await #expect(throws: UnusableFile.self) {
                        try await cluster.fill(from: MemoryTarget(files.merging([name: wrong]) { $1 }), keys: keys)
                    }
                    #expect(refusal?.path == "memory/\(name)" && refusal?.isLost == true)
                }
            }
        }
        #expect(await cluster.begun == nil)
    }

    @Test(arguments: [0, 1, 2, 3])
    func `a run that fails at any write leaves the target as it was`(writes: Int) async throws {
        let cluster = MemoryCluster(accounts: 10)
        try await cluster.save(to: target, keep: 1)
        await cluster.change(1, to: 2)
        let full = MemoryTarget(await target.files, writesLeft: writes)
        await #expect(throws: BackupError.self) { try await cluster.save(to: full) }
        #expect(await full.files == target.files)
    }

    @Test func `a new key starts afresh, and the backups under the old one stay whole`() async throws {
        let (cluster, old, new) = (MemoryCluster(accounts: 10), BackupTests.key(1), BackupTests.key(2))
        for keys in [[old], [new, old], [new]] { try await cluster.save(to: target, keys: Keyring(keys)) }
        #expect(await !mentions("<account"))
        for (number, key) in [(1, old), (3, new)] {
            #expect(try await MemoryCluster().fill(from: target, number: number, keys: Keyring(key)).count == 10)
        }
    }

    @Test func `a restored cluster takes the target over, and generations never go back`() async throws {
        let original = MemoryCluster(accounts: 10)
        try await original.save(to: target)
        let next: BackupIndex = try await MemoryCluster(accounts: 10, id: 2, generation: 1).save(to: target)
        #expect(next.writtenBytes == next.bytes)
        await #expect(throws: BackupError.otherCluster(target: "memory", cluster: next.facts.cluster)) {
            try await original.save(to: target)
        }
        let third = MemoryCluster()
        try await third.fill(from: target, number: 1)
        #expect(await third.begun?.generation == 1)
    }
}
