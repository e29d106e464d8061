import RoostBackup
import RoostConsensus
import RoostCore
import RoostFuzzing
import RoostNode
import RoostTestSize
import Testing

/// Changes the files of a backup, and corrects their checksums and hashes.
@Suite struct BackupFuzzTests {
    private typealias Files = [String: [UInt8]]

    /// A cluster that has the same change in each round.
    private struct Followed: FollowedCluster {
        func facts() async -> ClusterFacts { await MemoryCluster().facts() }
        func changes(after cursor: [UInt8]) async throws -> ChangeRound {
            var changes = RegisterChanges()
            changes.add(RegisterState(value: [1, 2, 3]), at: try #require(Address("alice")))
            return ChangeRound(
                cluster: await facts().cluster, lossAt: 0, isComplete: true, cursor: [1], changes: changes.encode())
        }
        func lossHistory() -> LossHistory { LossHistory() }
        func stamp(_ number: Int, at time: WallTime, after previous: WallTime?) -> Bool { true }
        func findStamp(_ number: Int, at time: WallTime?) -> StampState { .present }
        func placeOfSuccessor(of index: BackupIndex) -> BackupPlace? { nil }
        func lastHead() -> (at: WallTime, after: WallTime, place: BackupPlace)? { nil }
        func stamp(_ former: FormerCluster) {}
        func timeSeen(of former: UniqueID) -> WallTime? { nil }
        func recordOlderCopy(isCertain: Bool) {}
    }

    private let index = "backup-000001.index"
    private let spare = "backup-000001.spare"
    private let headerBytes = 46
    private let checksumBytes = 4

    private func checked(_ bytes: [UInt8]) -> [UInt8] {
        bytes + withUnsafeBytes(of: CRC32C.checksum(bytes).littleEndian) { Array($0) }
    }

    private func varint(_ count: Int) -> [UInt8] {
        var writer = ByteWriter()
        writer.writeCount(count)
        return writer.bytes
    }

    /// Changes the content of a file, or the table of a pack.
    private func forged(_ name: String, in original: Files, _ change: ([UInt8]) -> [UInt8]) throws -> Files {
        var files = original
        let old: [UInt8] = try #require(files[name])
        guard name.hasSuffix(".pack") else {
            let content = Array(old.dropFirst(headerBytes).dropLast(checksumBytes + SHA256.digestBytes))
            let new: [UInt8] = Array(old.prefix(headerBytes)) + checked(change(content))
            files[name] = new + SHA256.hash(new)
            // The spare would win.
            if name == index { files[spare] = nil }
            return files
        }
        let table: [UInt8] = try #require(files["\(name.dropLast(4))spare"])
        let new: [UInt8] = Array(old.dropLast(table.count)) + checked(change(table.dropLast(checksumBytes)))
        files[name] = new
        let rows: [[UInt8]] = [old, new].map { SHA256.hash($0) + varint($0.count) }
        return try forged(index, in: files) { $0.replacing(rows[0], with: rows[1]) }
    }

    private func saved() async throws -> (files: Files, pack: String) {
        let (cluster, target) = (MemoryCluster(accounts: 4), MemoryTarget())
        await cluster.damage(["3"])
        try await cluster.save(to: target)
        let files = await target.files
        return (files, try #require(files.keys.first(where: { $0.hasSuffix(".pack") })))
    }

    @Test func `a fuzzed backup is refused, or gives only saved accounts`() async throws {
        let (files, pack) = try await saved()
        let contents = await MemoryCluster(accounts: 4).contents
        var taken: Set<String> = []
        for number in TestSize.sample(0..<4200) {
            let name = [index, spare, pack][number % 3]
            let changed = try forged(name, in: files) { Mutator.variant(number, of: [$0]) }
            let (target, cluster) = (MemoryTarget(changed), MemoryCluster())
            do {
                let restored = try await cluster.fill(from: target, isPartial: number.isMultiple(of: 2))
                #expect(Set(restored).isSubset(of: contents), "variant \(number)")
                if changed != files, !restored.isEmpty { taken.insert(name) }
                try await MemoryCluster(accounts: 4).save(to: target, day: 2)
            } catch {
                try #require(error is UnusableFile || error is BackupError, "variant \(number): \(error)")
            }
        }
        #expect(taken.count == 3)
    }

    /// The list of its pieces alone would take up to 512 MiB.
    @Test func `a table is damaged if it claims a file that no node can store`() async throws {
        let (files, pack) = try await saved()
        // A row ends with the lengths of its file and of its segment.
        func claiming(_ bytes: Int) throws -> Files {
            try forged(pack, in: files) { Array($0.dropLast(2)) + varint(bytes) + Array($0.suffix(1)) }
        }
        try await MemoryCluster().fill(from: MemoryTarget(claiming(0)))
        let changed = try claiming(1 << 37)
        let fault = try await #require(throws: UnusableFile.self) {
            try await MemoryCluster().fill(from: MemoryTarget(changed))
        }
        #expect("\(fault)".contains(pack))
    }

    @Test func `a fuzzed journal is replayed up to its fault, and a follower goes on`() async throws {
        let (cluster, target) = (MemoryCluster(), MemoryTarget())
        func follow(_ target: MemoryTarget, steps: Int) async throws {
            var follower = Follower(backups: target, changes: target, keys: nil, cluster: Followed(), accounts: cluster)
            for _ in 0..<steps { _ = try await follower.step { 2000 } }
        }
        var run = BackupRun(to: target, cluster: cluster, accounts: cluster, files: nil, observer: cluster)
        run.changes = target
        _ = try await run.run(now: 1000)
        try await follow(target, steps: 4)
        let files = await target.files
        let names = files.keys.sorted()
        var isWhole: Set<Bool> = []
        for number in TestSize.sample(0..<4200).indices {
            let changed = MemoryTarget(
                try forged(names[number % names.count], in: files) { Mutator.variant(number, of: [$0]) })
            do {
                let archive = try await BackupArchive(changed, keys: nil)
                let replay = try await ChangeReplay(
                    ChangeArchive(changed, keys: nil), after: archive.chosen(nil), in: archive)
                if replay.savedAt != nil { isWhole.insert(replay.fault == nil) }
                try await follow(changed, steps: 2)
            } catch {
                try #require(error is UnusableFile || error is BackupError, "variant \(number): \(error)")
            }
        }
        #expect(isWhole == [true, false])
    }
}
