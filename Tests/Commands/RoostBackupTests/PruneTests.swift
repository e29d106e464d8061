import RoostBackup
import RoostCore
import Testing

@Suite struct PruneTests {
    private let target = MemoryTarget()
    private let cluster = MemoryCluster(accounts: 5)

    @Test func `pruning works on a full target, and changes no stored number`() async throws {
        for _ in 1...3 { try await cluster.save(to: target, keep: 3, isFull: true) }
        let full = MemoryTarget(await target.files, writesLeft: 0)
        #expect(try await cluster.prune(full, keep: 1).deleted == [1, 2])
        #expect(await full.files.keys.allSatisfy { $0.hasPrefix("backup-000003") })
        let freed = MemoryTarget(await full.files)
        for _ in 1...3 { try await cluster.save(to: freed) }
        #expect(try await freed.numbers == [6, 5, 4])
    }

    @Test func `pruning without a lock of its own yields to another`() async throws {
        for _ in 1...2 { try await cluster.save(to: target) }
        let full = MemoryTarget(await target.files.merging(["backup.lock-x": []]) { $1 }, writesLeft: 0)
        await #expect(throws: BackupError.self) { try await cluster.prune(full, keep: 1) }
        #expect(try await full.numbers == [2, 1])
    }

    @Test(arguments: [ClusterLosses.open(BackupGaps()), .unknown("n2 does not answer")])
    func `nothing is deleted unless the cluster says that it has lost nothing`(losses: ClusterLosses) async throws {
        try await cluster.save(to: target, keep: 1)
        await cluster.answer(losses)
        for _ in 1...2 { try await cluster.save(to: target) }
        #expect(try await cluster.prune(target).hold != nil)
        #expect(try await target.numbers == [3, 2, 1])
        await cluster.answer(.absent)
        try await cluster.save(to: target)
        #expect(try await target.numbers == [4])
    }

    @Test func `another cluster's word does not count`() async throws {
        for _ in 1...2 { try await cluster.save(to: target) }
        #expect(try await MemoryCluster(id: 2).prune(target, keep: 1).deleted.isEmpty)
    }

    @Test func `a jump of the clock deletes nothing at once`() async throws {
        for day in [10, 740, 11] { try await cluster.save(to: target, day: day, keep: 1) }
        #expect(try await target.numbers == [3, 2, 1])
        try await cluster.save(to: target, day: 12)
        #expect(try await target.numbers == [4])
    }

    @Test func `the target remembers the weeks, also when the newest spare is lost`() async throws {
        try await cluster.save(to: target, day: 4, keep: 1, weekly: 2)
        try await cluster.save(to: target, day: 5)
        await target.put("backup-000002.spare", nil)
        for day in 11...12 { try await cluster.save(to: target, day: day) }
        #expect(try await target.numbers == [4, 3, 1])
    }

    @Test func `an unreadable account stalls no run, and the last whole backup stays until it is named`() async throws {
        let before: [String] = await cluster.contents
        try await cluster.save(to: target, keep: 1)
        await cluster.change(3, to: 2)
        await cluster.damage(["3"])
        for _ in 1...2 { #expect(try await cluster.save(to: target).notes?.lacks == BackupGaps(accounts: ["3"])) }
        #expect(try await target.numbers == [3, 1])
        let new = MemoryCluster()
        #expect(try await new.fill(from: target) == before)
        #expect(await new.recorded.accounts == ["3"])
        await #expect(throws: BackupError.newestStays(number: 3)) { try await cluster.prune(target, only: 3) }
        #expect(try await cluster.prune(target, only: 1).deleted == [1])
    }

    @Test func `the last copy of an unreadable account stays, although its backup lacks another`() async throws {
        try await cluster.save(to: target, keep: 1)
        await cluster.change(9, to: 1)
        await cluster.damage(["3"])
        try await cluster.save(to: target, isFull: true)
        await cluster.damage(["3", "9"])
        for _ in 1...2 { try await cluster.save(to: target, isFull: true) }
        #expect(try await target.numbers == [4, 2, 1])
    }

    @Test func `a backup whose run could not ask for losses does not count as whole`() async throws {
        await cluster.answer(.unasked("the node is away"))
        #expect(try await cluster.save(to: target).notes?.lacksData == true)
    }

    @Test func `pruning reads the backup that stays, and keeps a whole one`() async throws {
        for _ in 1...3 { try await cluster.save(to: target, isFull: true) }
        let (name, bytes) = try #require(await target.files.first { $0.key.contains(/000003-.*pack/) })
        await target.put(name, bytes.reversed())
        #expect(try await cluster.prune(target, keep: 1).staying == [3: .recent, 2: .lastWhole])
    }

    @Test func `a run reads a backup that stays, also if several do`() async throws {
        for _ in 1...2 { try await cluster.save(to: target, keep: 2, isFull: true) }
        let (name, bytes) = try #require(await target.files.first { $0.key.contains(/000002-.*pack$/) })
        await target.put(name, bytes.reversed())
        // The new one lacks an account, so the first is the only whole one.
        await cluster.damage(["3"])
        try await cluster.save(to: target, isFull: true)
        #expect(try await target.numbers == [3, 2, 1])
    }

    @Test func `a backup without its notes does not replace the last whole one`() async throws {
        try await cluster.save(to: target, keep: 1)
        await cluster.damage(["3"])
        try await cluster.save(to: target, isFull: true)
        await target.put("backup-000002.spare", nil)
        try await cluster.save(to: target, isFull: true)
        #expect(try await target.numbers.contains(1))
    }

    @Test func `runs in each quarter delete older backups`() async throws {
        for day in [10, 100] { try await cluster.save(to: target, day: day, keep: 1) }
        for day in [190, 280, 370] {
            let number: Int = try await cluster.save(to: target, day: day).number
            #expect(try await target.numbers == [number])
        }
    }

    @Test func `a weekly backup from long ago makes no jump of the clock a habit`() async throws {
        for day in [4, 102, 103] { try await cluster.save(to: target, day: day, keep: 2, weekly: 2) }
        try await cluster.save(to: target, day: 104, keep: 1)
        try await cluster.prune(target, only: 2)
        #expect(try await target.numbers == [4, 1])
        try await cluster.save(to: target, day: 900)
        #expect(try await cluster.prune(target).hold == .clockJump)
    }

    @Test func `the age of the last whole backup is no jump of the clock`() async throws {
        try await cluster.save(to: target, keep: 1)
        await cluster.damage(["3"])
        for day in [30, 60, 61] { try await cluster.save(to: target, day: day, isFull: true) }
        #expect(try await target.numbers == [4, 1])
        #expect(try await cluster.prune(target, only: 1).deleted == [1])
    }

    /// Never write this sample again.
    @Test func `the stored sample has the time of the backup before, and a mark`() async throws {
        let tests: String = "/" + #filePath.split(separator: "/").dropLast(3).joined(separator: "/")
        let archive = try await BackupArchive(FolderTarget(tests + "/operators/backup/format-1-marks"), keys: nil)
        let backups: [Retention.Backup] = try await BackupCatalog(archive).backups
        try #require(backups.map(\.isDamaged) == [true, false])
        #expect(backups[0].previous != nil && backups[0].previous == backups[1].time)
        #expect(try await archive.absences(in: archive.index(2)).isEmpty)
    }

    @Test func `pruning reads the last backup with notes, and not only a newer one without`() async throws {
        for _ in 1...3 { try await cluster.save(to: target, isFull: true) }
        await target.put("backup-000003.spare", nil)
        let (name, bytes) = try #require(await target.files.first { $0.key.contains(/000002-.*pack$/) })
        await target.put(name, bytes.reversed())
        #expect(try await cluster.prune(target, keep: 1).staying[1] == .lastWhole)
    }

    @Test(arguments: 0...5)
    func `a second save that fails leaves the first`(writes: Int) async throws {
        try await cluster.save(to: target, keep: 1)
        let (name, bytes) = try #require(await target.files.first { $0.key.hasSuffix(".pack") })
        await target.put(name, [~bytes[0]] + bytes.dropFirst())
        await cluster.change(9, to: 1)
        // The first save has four files, and so has the second, after the mark of the damage.
        let full = MemoryTarget(await target.files, writesLeft: 4 + writes)
        try await cluster.save(to: full)
        #expect(try await full.numbers == (writes < 4 ? [2, 1] : [2]))
        #expect(try await BackupArchive(full, keys: nil).index(2).notes != nil)
        #expect(try await MemoryCluster().fill(from: full, isPartial: writes < 4) == cluster.contents)
    }

    @Test func `the packs of a missing index stay until another backup is found whole`() async throws {
        for _ in 1...2 { try await cluster.save(to: target, isFull: true) }
        for (name, bytes) in await target.files {
            if name.hasPrefix("backup-000001.") { await target.put(name, nil) }
            if name.hasPrefix("backup-000002"), name.hasSuffix(".pack") {
                await target.put(name, [~bytes[0]] + bytes.dropFirst())
            }
        }
        #expect(try await cluster.prune(target).keepsStrays)
        #expect(await target.files.keys.contains { $0.hasPrefix("backup-000001") })
        try await cluster.save(to: target)
        #expect(await !target.files.keys.contains { $0.hasPrefix("backup-000001") })
    }

    @Test func `the spares that an earlier release leaves are no backups, and go`() async throws {
        for _ in 1...2 { try await cluster.save(to: target, isFull: true) }
        for name in await target.files.keys where name.hasPrefix("backup-000001") && !name.hasSuffix(".spare") {
            await target.put(name, nil)
        }
        #expect(try await target.numbers == [2])
        try await cluster.save(to: target)
        #expect(await !target.files.keys.contains { $0.hasPrefix("backup-000001") })
    }
}
