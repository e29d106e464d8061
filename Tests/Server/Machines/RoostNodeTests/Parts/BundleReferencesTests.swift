import RoostCore
import RoostNode
import RoostServerCore
import Testing

@Suite("The records that bundles refer to")
struct BundleReferencesTests {
    @Test func `an account is incomplete if the log lacks one of its records`() throws {
        let wholes: [Whole] = try ["alice", "bob"].map { Whole(of: try #require(Address($0)), in: Slot(0)) }
        let records: [LogLocation] = [1, 2].map { LogLocation(segment: $0, blockOffset: 0, index: 0) }
        var references = BundleReferences()
        references.set([records[0]], of: wholes[0])
        references.set(records, of: wholes[1])
        let referrers: [Whole] = references.takeReferrers(of: records[0])
        let incomplete: [Whole] = references.takeIncomplete()
        #expect(Set(referrers) == Set(wholes))
        #expect(incomplete == [wholes[1]])
    }
}
