import Foundation
import RoostCore
import RoostStorage
import Testing

/// The time by which a node decides that its disk hangs.
@Suite(Blocking()) struct DiskWaitTests {
    private let files = WatchedFiles()

    @Test func `a sync that does not return counts, and an idle log does not`() throws {
        let scratch = try ScratchDirectory()
        let log = try OpenLog(scratch.data, files: files)
        files.holdSyncs()
        #expect(log.service.append([.numbered(1)], durability: .durable, shard: 0, token: 1))
        files.waitForHeldSync()
        usleep(100_000)
        #expect(log.service.diskWait >= .milliseconds(100))
        files.letSyncsGo()
        _ = try log.inbox.appended(1)
        #expect(eventually { log.service.diskWait == .seconds(0) })
        log.close()
    }

    @Test func `waiting for free space does not count`() throws {
        let scratch = try ScratchDirectory()
        let log = try OpenLog(scratch.data, files: files)
        files.setOutOfSpace(true)
        #expect(log.service.append([.numbered(1)], durability: .durable, shard: 0, token: 1))
        #expect(eventually { log.service.isDiskFull })
        usleep(300_000)
        #expect(eventually { log.service.diskWait < .milliseconds(300) })
        files.setOutOfSpace(false)
        #expect(eventually { !log.service.isDiskFull })
        log.close()
    }
}
