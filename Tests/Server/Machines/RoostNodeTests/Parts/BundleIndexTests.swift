import RoostCore
import RoostMailbox
import RoostMessages
import RoostNode
import RoostServerCore
import Testing

@Suite("The current bundles")
struct BundleIndexTests {
    @Test func `a bundle counts for the digest until it is loaded, and dies once`() throws {
        let bob: Address = try #require(Address("bob"))
        let head = BundleHead(whole: bob, summary: .init(digest: 7, fullDigest: 9), references: [])
        let location = LogLocation(segment: 3, blockOffset: 0, index: 0)
        var bundles = BundleIndex()
        var freed = FreedSpace()
        bundles.replace(bob, in: Slot(0), by: .init(head, bodyBytes: 100, at: location))
        #expect(bundles.digest(of: Slot(0)) == 7)
        bundles.replace(bob, in: Slot(0), by: .init(head, bodyBytes: 100, at: location, state: .loaded))
        #expect(bundles.digest(of: Slot(0)) == 0)
        for _ in 0..<2 { bundles.outdate(Whole(of: bob, in: Slot(0)), freed: &freed) }
        #expect(freed.bytes == [3: 100 + PendingMessage.headBytesEstimate])
    }
}
