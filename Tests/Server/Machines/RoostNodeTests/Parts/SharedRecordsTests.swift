import RoostCore
import RoostMailbox
import RoostNode
import RoostServerCore
import Testing

@Suite("The log records that mailboxes share")
struct SharedRecordsTests {
    private let body = LogLocation(segment: 3, blockOffset: 0, index: 0)
    private let head: UInt32 = PendingMessage.headBytesEstimate
    private var shared = SharedRecords()
    private var freed = FreedSpace()

    @Test mutating func `a record dies with the last mailbox that needs it`() {
        shared.share(body, bytes: 500, among: 2)
        shared.release(body, freed: &freed)
        #expect(freed.bytes == [:])
        shared.release(body, freed: &freed)
        #expect(freed.bytes == [3: 500])
        #expect(shared.bytes(at: body) == nil)
    }

    @Test mutating func `a guest keeps the body alive, and its own record dies with it`() throws {
        shared.share(body, bytes: 500, among: 1)
        shared.addGuest(try #require(Address("bob")), of: Slot(1), to: body, in: 7, freed: &freed)
        shared.release(body, freed: &freed)
        #expect(freed.bytes == [:])
        shared.release(body, freed: &freed)
        #expect(freed.bytes == [3: 500, 7: head])
    }

    @Test mutating func `the end of a start frees only the records that no mailbox needs`() {
        shared.share(body, bytes: 500, among: 1)
        shared.share(LogLocation(segment: 4, blockOffset: 0, index: 0), bytes: 200, among: 0)
        shared.releaseUnneeded(freed: &freed)
        #expect(freed.bytes == [4: 200])
    }
}

extension FreedSpace {
    /// The dead bytes by segment.
    var bytes: [UInt32: UInt32] { Dictionary(uniqueKeysWithValues: segments.map { ($0.segment, $0.bytes) }) }
}
