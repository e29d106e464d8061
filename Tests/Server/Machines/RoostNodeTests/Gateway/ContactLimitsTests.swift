import RoostCore
import RoostFrames
import RoostMessages
import RoostNode
import RoostSession
import Testing

@Suite("Limits on new contacts without a gateway")
struct ContactLimitsTests {
    @Test func `an account that guesses names can only continue its old streams`() throws {
        let bench = try PartBench()
        var limits = ContactLimits()
        limits.limitUnknownRecipients(to: Rate(burst: 1, interval: .seconds(60)))
        func open(exists: Bool, top: StreamNumber = 0) -> ErrorCode? {
            var facts = GatewayReply.StreamFacts()
            (facts.exists, facts.top) = (exists, top)
            return limits.refusal(of: .open(.init(to: bench.bob, stream: 7)), facts, by: bench.alice, now: bench.now)?
                .code
        }
        #expect(open(exists: true) == nil)
        #expect(open(exists: false) == .unknownUser)
        #expect(open(exists: true) == .rateLimited)
        #expect(open(exists: true, top: 1) == nil)
    }
}
