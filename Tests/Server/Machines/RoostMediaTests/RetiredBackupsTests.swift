import Foundation
import RoostCore
import RoostFiles
import RoostMedia
import Testing

struct RetiredBackupsTests {
    private let start: WallTime = WallTime(clamping: 1_800_000_000_000)
    /// Device 1 has added the code 2 and device 3, and that one all others.
    private let chain: [ChainEntry] = (UInt8(1)...100).compactMap { id in
        var bytes: [UInt8] = [UInt8](repeating: 0, count: ChainEntry.byteCount)
        (bytes[32], bytes[40], bytes[112]) = (1, id, id > 3 ? 3 : 1)
        return ChainEntry(bytes)
    }

    private func file(_ number: Int) -> FileID { FileID(ofParts: SHA256.hash(Array("\(number)".utf8))) }

    private func list(_ device: Int, head: Int, count: Int = 1) throws -> ChatBackups {
        var all: ChatBackups = try ChatBackups(stored: [])
        all.select(DeviceID(UInt64(device)), code: 2, listed: [])
        for number in head..<head + count { _ = all.add(file(number), length: 0, isAttachment: false, bytesMax: 5) }
        all.setHead(file(head), code: 2)
        return all
    }

    @Test func `a ninth backup and an emptied one are losses`() throws {
        let before: ChatBackups = try list(1, head: 0)
        var (crowded, emptied): (ChatBackups, ChatBackups) = (before, before)
        for id in UInt64(3)...10 { crowded.select(DeviceID(id), code: 2, listed: []) }
        emptied.remove([file(0).bytes], backupsOf: [])
        #expect(before.losses(in: crowded).removed == before.backups)
        #expect(before.losses(in: emptied).overwritten == before.backups)
        #expect(before.losses(in: try list(1, head: 0, count: 2)).overwritten.isEmpty)
    }

    @Test func `what a thief adds before or afterwards displaces nothing of the owner`() throws {
        var all: RetiredBackups = try RetiredBackups(stored: [])
        for id in 4...100 {
            all.add(try list(id, head: id * 100, count: 90).backups[0], chain: 1, entries: chain, at: start)
        }
        #expect(all.series.count < 97 && all.series[0].entries.map(\.device) == [1, 3, 4])
        for turn in 0..<20 {
            all.add(try list(3, head: turn).backups[0], chain: 1, entries: chain, at: start)
            all.add(try list(1, head: turn).backups[0], chain: UInt64(turn + 2), entries: chain, at: start)
        }
        #expect(all.series[0].versions.map(\.head) == [file(0), file(19)])
        #expect(all.needs(file(0)) > start && all.needs(file(400)) > start && all.encode().count < 80 * 1024)
        #expect(try RetiredBackups(stored: all.encode()) == all)
    }

    @Test func `a version and its files stay for 14 days`() throws {
        var all: RetiredBackups = try RetiredBackups(stored: [])
        let backup: ChatBackups.Backup = try list(3, head: 0).backups[0]
        let (alice, end): (UserName, WallTime) = (try #require(UserName("alice")), start + .days(14))
        all.add(backup, chain: 1, entries: chain, at: start)
        #expect(all.hasRecent(backup, chain: 1, at: start) && !all.hasRecent(backup, chain: 1, at: start + .days(1)))
        #expect(all.needs(file(0)) == end && all.needs(file(1)) == 0)
        var record: StoredFile = StoredFile(length: 1, digests: file(0).bytes, holds: [])
        record.keep(inBackupOf: alice, at: start)
        record.release(fromBackupOf: alice, neededUntil: end, at: start)
        #expect(record.keptUntil == end && record.backupsToCheck(at: end + .days(1)).isEmpty)
        all.expire(at: end)
        #expect(all.encode().isEmpty && all.needs(file(0)) == 0)
    }

    @Test func `the first format is read`() throws {
        let tests: URL = (0..<4).reduce(URL(filePath: #filePath)) { url, _ in url.deletingLastPathComponent() }
        let sample: [UInt8] = Array(try Data(contentsOf: tests.appending(path: "released/records/retired-backups")))
        var all: RetiredBackups = try RetiredBackups(stored: [])
        all.add(try list(3, head: 0).backups[0], chain: 1, entries: chain, at: start)
        #expect(try RetiredBackups(stored: sample) == all)
    }
}
