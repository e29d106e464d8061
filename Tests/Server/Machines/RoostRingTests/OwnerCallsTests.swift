import RoostCore
import RoostRing
import Testing

@Suite final class OwnerCallsTests {
    private typealias Calls = OwnerCalls<String, String, Int>

    private static let slot = Slot(0)
    private let ring: RingTable
    private let owners: [NodeID]
    private var calls = Calls(retryInterval: .seconds(1), callsMax: 2)
    private var sent: [(call: CallID, owner: NodeID)] = []
    private var resent: [NodeID] = []
    private var ended: [(caller: String, result: CallResult<Int>)] = []

    init() throws {
        ring = RingTable(
            try EpochRecord.first(clusterID: EpochRecordTests.cluster, members: members(3), slotCount: thousand))
        owners = Array(ring.owners(of: Self.slot))
        step { calls, actions in calls.adopt(ring, now: .zero, into: &actions) }
    }

    private func step(_ event: (inout Calls, inout [Calls.Action]) -> Void) {
        var actions: [Calls.Action] = []
        event(&calls, &actions)
        for action in actions {
            switch action {
            case .send(let call, _, let owner): sent.append((call, owner))
            case .resend(let call, _, let owner):
                sent.append((call, owner))
                resent.append(owner)
            case .finished(let caller, let result): ended.append((caller, result))
            }
        }
    }

    private func start(_ goal: CallGoal, without excluded: [NodeID] = [], preferring: NodeID? = nil) {
        step { calls, actions in
            calls.start(
                "request", slot: Self.slot, goal: goal, for: "caller", without: excluded, preferring: preferring,
                timeout: .seconds(5), now: .zero, into: &actions)
        }
    }

    private func answer(_ owner: Int, accepts: Bool = true, at milliseconds: UInt64 = 0) {
        let call = sent.last { $0.owner == owners[owner] }?.call ?? CallID(number: 0)
        step { calls, actions in
            calls.answered(
                call, by: owners[owner], owner, isAccepted: accepts, now: .zero + .milliseconds(milliseconds),
                into: &actions)
        }
    }

    private func wait(_ milliseconds: UInt64) {
        step { calls, actions in calls.timerFired(now: .zero + .milliseconds(milliseconds), into: &actions) }
    }

    @Test func `a restored link gets the unanswered requests again, marked as repeated`() {
        start(.quorum)
        answer(0)
        #expect(resent.isEmpty)
        for owner in owners.prefix(2) {
            step { calls, actions in calls.reachable(owner, hasLostRequests: true, now: .zero, into: &actions) }
        }
        #expect(resent == [owners[1]])
    }

    @Test func `a retry can be brought forward`() {
        start(.quorum)
        calls.retry(sent[0].call, by: .zero + .milliseconds(20))
        wait(19)
        #expect(resent.isEmpty)
        wait(20)
        #expect(resent == owners)
    }

    @Test func `a call for all owners can settle for a quorum`() {
        start(.all(grace: .seconds(1)))
        answer(0)
        calls.settleForQuorum(sent[0].call)
        #expect(ended.isEmpty)
        answer(1)
        #expect(ended.map(\.result.end) == [.reached])
    }

    @Test func `a cancelled call has no result and no retries`() {
        start(.quorum)
        #expect(calls.ids { $0 == "caller" } == [sent[0].call])
        let caller = calls.cancel(sent[0].call)
        answer(0)
        answer(1)
        wait(6000)
        #expect(caller == "caller" && ended.isEmpty && resent.isEmpty)
    }

    @Test func `a quorum of acceptances ends a call`() {
        start(.quorum)
        #expect(sent.map(\.owner) == owners)
        answer(2)
        answer(2)
        #expect(ended.isEmpty, "one owner counts once")
        answer(0)
        #expect(ended.map(\.result.end) == [.reached])
        #expect(ended[0].result.accepted.map(\.owner) == [owners[2], owners[0]])
        #expect(ended[0].result.silent == [owners[1]])
        answer(1)
        #expect(ended.count == 1 && calls.count == 0)
    }

    @Test func `two refusals of three end a call`() {
        start(.quorum)
        answer(0, accepts: false)
        answer(1)
        #expect(ended.isEmpty)
        answer(2, accepts: false)
        #expect(ended.map(\.result.end) == [.refused])
        #expect(ended[0].result.refused.map(\.answer) == [0, 2])
    }

    @Test func `silent owners are asked again until the deadline`() {
        start(.quorum)
        answer(1)
        wait(999)
        #expect(sent.count == 3)
        wait(1000)
        #expect(sent.map(\.owner) == owners + [owners[0], owners[2]])
        #expect(calls.nextDeadline <= .zero + .milliseconds(2000))
        wait(5000)
        #expect(ended.map(\.result.end) == [.timedOut])
        #expect(ended[0].result.silent == [owners[0], owners[2]])
    }

    @Test func `a call for all owners gives a slow one a little more time`() {
        start(.all(grace: .milliseconds(100)))
        answer(0)
        answer(1, at: 10)
        #expect(ended.isEmpty && calls.nextDeadline == .zero + .milliseconds(110))
        wait(109)
        #expect(ended.isEmpty)
        wait(110)
        #expect(ended.map(\.result.end) == [.reached])
    }

    @Test func `a call for all owners does not wait for one that cannot be reached`() {
        start(.all(grace: .seconds(4)))
        step { calls, actions in calls.failed(sent[2].call, at: owners[2], now: .zero, into: &actions) }
        answer(0)
        answer(1)
        #expect(ended.map(\.result.end) == [.reached])
    }

    @Test func `a call for answers waits for the owner that accepts, though two have refused`() {
        start(.answers(grace: .milliseconds(100)))
        answer(0, accepts: false)
        answer(1, accepts: false)
        #expect(ended.isEmpty)
        answer(2, at: 900)
        #expect(ended.map(\.result.end) == [.reached])
        #expect(ended[0].result.accepted.map(\.owner) == [owners[2]] && ended[0].result.refused.count == 2)
    }

    @Test func `a call for answers does not wait for an owner that cannot be reached, or for a slow third one`() {
        start(.answers(grace: .milliseconds(100)))
        step { calls, actions in calls.failed(sent[2].call, at: owners[2], now: .zero, into: &actions) }
        answer(0, accepts: false)
        #expect(ended.isEmpty, "one answer is no quorum")
        answer(1)
        #expect(ended.map(\.result.end) == [.reached])
        start(.answers(grace: .milliseconds(100)))
        answer(0)
        answer(1)
        wait(100)
        #expect(ended.map(\.result.end) == [.reached, .reached])
    }

    @Test func `no caller waits for a value that is closed`() {
        start(.quorum)
        start(.one)
        step { calls, actions in calls.close(into: &actions) }
        start(.quorum)
        #expect(ended.map(\.result.end) == [.timedOut, .timedOut, .overloaded] && calls.count == 0)
    }

    @Test func `an excluded owner is not asked and counts as a refusal`() {
        start(.quorum, without: [owners[0]])
        #expect(sent.map(\.owner) == [owners[1], owners[2]])
        answer(1, accepts: false)
        #expect(ended.map(\.result.end) == [.refused])
    }

    @Test func `one owner after the other is asked if one is enough`() {
        start(.one, preferring: owners[1])
        #expect(sent.map(\.owner) == [owners[1]])
        answer(1, accepts: false)
        #expect(sent.map(\.owner) == [owners[1], owners[0]])
        // The second one is slow: the third one is asked as well.
        wait(1000)
        #expect(sent.map(\.owner) == [owners[1], owners[0], owners[2]])
        answer(2, at: 1001)
        #expect(ended.map(\.result.end) == [.reached])
    }

    @Test func `what a quorum does not have is refused, even if an owner is away`() {
        start(.one)
        step { calls, actions in calls.failed(sent[0].call, at: owners[0], now: .zero, into: &actions) }
        answer(1, accepts: false)
        #expect(ended.isEmpty)
        answer(2, accepts: false)
        #expect(ended.map(\.result.end) == [.refused])
    }

    @Test func `an owner that can be reached again gets its request at once`() {
        start(.quorum)
        step { calls, actions in calls.failed(sent[1].call, at: owners[1], now: .zero, into: &actions) }
        step { calls, actions in calls.reachable(owners[1], now: .zero, into: &actions) }
        step { calls, actions in calls.reachable(owners[1], now: .zero, into: &actions) }
        #expect(sent.map(\.owner) == owners + [owners[1]])
    }

    @Test func `new owners restart a call, and answers to the first attempt do not count`() throws {
        start(.quorum)
        let old = sent
        answer(0)
        var spelling = RecordSpelling(
            try EpochRecord.first(clusterID: EpochRecordTests.cluster, members: members(3), slotCount: thousand))
        spelling.number = 2
        spelling.ancestors = [0]
        spelling.slots[0].version = spelling.slots[0].version.next
        let next = RingTable(try EpochRecord(decoding: spelling.bytes))
        step { calls, actions in calls.adopt(next, now: .zero, into: &actions) }
        #expect(sent.count == 6)
        step { calls, actions in
            calls.answered(old[1].call, by: old[1].owner, 1, isAccepted: true, now: .zero, into: &actions)
        }
        #expect(ended.isEmpty)
        answer(1)
        answer(2)
        #expect(ended.map(\.result.end) == [.reached])
    }

    @Test func `a call to nodes that cannot be reached ends at once`() {
        step { calls, actions in
            calls.start(
                "request", of: Owners([owners[0], owners[1]]), goal: .one, for: "caller", timeout: .seconds(5),
                now: .zero, into: &actions)
        }
        for _ in 0..<2 {
            guard let last = sent.last else { break }
            step { calls, actions in calls.failed(last.call, at: last.owner, now: .zero, into: &actions) }
        }
        #expect(sent.map(\.owner) == [owners[0], owners[1]])
        #expect(ended.map(\.result.end) == [.timedOut])
    }

    @Test func `there is a limit for open calls, and none starts without a ring`() {
        for _ in 0..<3 { start(.quorum) }
        #expect(ended.map(\.result.end) == [.overloaded] && calls.count == 2)
        calls = Calls(retryInterval: .seconds(1), callsMax: 2)
        start(.quorum)
        #expect(ended.last?.result.end == .noRing)
    }
}
