import RoostCore
import RoostNode
import Testing

@Suite("What damage has taken")
struct MissingDataTests {
    @Test func `an owner doubts its confirmations for a minute after a repair`() {
        var missing = MissingData()
        missing.doubtConfirmations(in: Slot(0), of: nil, now: .zero)
        #expect(!missing.mayLackSent(in: Slot(1), now: .zero))
        #expect(missing.mayLackSent(in: Slot(0), now: .zero + .seconds(59)))
        #expect(!missing.mayLackSent(in: Slot(0), now: .zero + .seconds(60)))
    }
}
