import RoostBackup
import RoostCore
import Testing

@Suite struct SalvageTests {
    private let target = MemoryTarget()
    private let cluster = MemoryCluster(accounts: 3)

    @Test(arguments: [false, true])
    func `after damage to any file, each account is restored or named`(isEncrypted: Bool) async throws {
        var random = SeededRandom(seed: 1)
        let keys: Keyring? = isEncrypted ? Keyring(MasterKey.random(using: &random)) : nil
        try await cluster.save(to: target, keys: keys)
        let (files, all) = (await target.files, await cluster.contents)
        #expect(files.count == 4)
        for (name, bytes) in files {
            var cases: [(bytes: [UInt8]?, lostMax: Int)] = [(nil, 3)]
            for position in stride(from: 0, to: bytes.count, by: 7) {
                var changed: [UInt8] = bytes
                changed[position] ^= 1
                cases += [(changed, 1), (Array(bytes[..<position]), 3)]
            }
            for (wrong, lostMax) in cases {
                let (damaged, new) = (MemoryTarget(files), MemoryCluster())
                await damaged.put(name, wrong)
                let isPack: Bool = name.hasSuffix(".pack")
                let restored: [String] = try await new.fill(from: damaged, keys: keys, isPartial: isPack)
                let gaps: BackupGaps = await new.recorded
                #expect(restored == all.indices.filter { !gaps.accounts.contains("\($0)") }.map { all[$0] })
                #expect(!gaps.hasUnknown && gaps.accounts.count <= (isPack ? lostMax : 0))
            }
        }
    }

    @Test func `a pack without any table counts as unknown data`() async throws {
        try await cluster.save(to: target)
        for name in await target.files.keys where name.hasPrefix("backup-000001-") { await target.put(name, nil) }
        let new = MemoryCluster()
        #expect(try await new.fill(from: target, isPartial: true).isEmpty)
        #expect(await new.recorded == BackupGaps(hasUnknown: true))
    }

    @Test func `an older pack under a newer name restores nothing`() async throws {
        try await cluster.save(to: target)
        for number in 0..<3 { await cluster.change(number, to: 2) }
        try await cluster.save(to: target)
        let packs = await target.files.filter { $0.key.hasSuffix(".pack") }.sorted { $0.key < $1.key }
        await target.put(packs[1].key, packs[0].value)
        let new = MemoryCluster()
        #expect(try await new.fill(from: target, isPartial: true).isEmpty)
        #expect(await new.recorded.accounts == ["0", "1", "2"])
    }

    @Test func `the next run mends any file, or does without it`() async throws {
        try await cluster.save(to: target)
        for (name, bytes) in await target.files {
            let damaged = MemoryTarget(await target.files)
            await damaged.put(name, [~bytes[0]] + bytes.dropFirst())
            try await cluster.save(to: damaged)
            #expect(try await MemoryCluster().fill(from: damaged) == cluster.contents)
            let archive = try await BackupArchive(damaged, keys: nil)
            #expect(try await archive.index(1).flaw == nil)
            let isPack: Bool = name.hasSuffix(".pack")
            #expect(try await BackupCatalog(archive).backups.map(\.isDamaged) == [false, isPack])
            #expect(await (damaged.files[name]?.first == bytes[0]) != isPack)
        }
    }

    @Test func `a restore carries on the loss that was open at its backup`() async throws {
        await cluster.answer(.open(BackupGaps(accounts: ["gone"])))
        try await cluster.save(to: target)
        let new = MemoryCluster()
        try await new.fill(from: target)
        #expect(await new.recorded.accounts == ["gone"])
    }
}
