import RoostCore
import RoostFiles
import RoostMedia
import Testing

struct ChatBackupsTests {
    private func file(_ number: UInt8) -> FileID { FileID(ofParts: [UInt8](repeating: number, count: 32)) }

    @Test func attachmentsLeaveRoomForMessagesAndSharedFilesCountOnce() throws {
        var all = try ChatBackups(stored: [])
        all.select(1, code: 9, listed: [1, 2])
        let added: [Bool] = (UInt8(0)..<7).map { all.add(file($0), length: 1024, isAttachment: $0 < 5, bytesMax: 5120) }
        #expect(added == [true, true, true, true, false, true, false])
        all.select(2, code: 9, listed: [1, 2])
        let isShared: Bool = all.add(file(0), length: 1024, isAttachment: true, bytesMax: 5120)
        all.setHead(file(0), code: 9)
        #expect(isShared && all.bytes == 5120)
        #expect(try ChatBackups(stored: all.encode()) == all)
        // The code is replaced, and device 1 can no longer write for the new one.
        all.select(2, code: 10, listed: [2])
        #expect(all.bytes == 1024 && all.contains(file(0)))
    }

    @Test func aBackupKeepsAFileBeyondItsUploadUntilItIsReleased() throws {
        let (alice, start) = (try #require(UserName("alice")), WallTime(clamping: 1000))
        let upload = StoredFile.Hold(account: alice, since: start, until: start + .days(30))
        var record = StoredFile(length: 1, digests: file(0).bytes, holds: [upload])
        record.keep(inBackupOf: alice, at: start)
        let later: WallTime = start + .days(300)
        #expect(record.isKept(at: later))
        #expect(record.backupsToCheck(at: start).isEmpty && record.backupsToCheck(at: later) == [alice])
        var renewed: StoredFile = record
        renewed.keep(inBackupOf: alice, at: later)
        record.release(fromBackupOf: alice, at: later)
        #expect(!record.isKept(at: later))
        record.merge(renewed)
        #expect(record.isKept(at: later))
    }
}
