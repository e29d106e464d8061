import RoostCore
import RoostFrames
import RoostMessages
import RoostNode
import RoostRing
import RoostServerCore
import Testing

/// Nodes 0 and 1 store 50 messages that node 2 misses. Then node 0 loses their segment while node 1 is away, so the
/// majority that is left has none of them.
@Suite struct LostSegmentDeliveryTests {
    private var cluster: ShardCluster
    private let withoutSegment: [ShardMachine]
    private let numbers: [StreamNumber] = Array(1...50)

    init() throws {
        cluster = try ShardCluster(nodes: 3, shards: 1)
        for name in ["alice", "bob"] { try cluster.register(name) }
        withoutSegment = cluster.machines[0]
        cluster.begin()
        cluster.setLinks(of: 2, areUp: false)
        let alice = try cluster.connect("alice", node: 0)
        cluster.say(numbers.map { .send(.init(to: "bob", stream: 7, number: $0, body: [1])) }, alice)
        cluster.leave(alice)
        try #require(cluster.machines.map { $0[0].counts.pendingMessages } == [50, 50, 0])
        (cluster.frames, cluster.messages) = ([:], [])
    }

    private mutating func loseSegment(isReported: Bool) {
        // Nobody knows which slots a missing segment had.
        let damage = cluster.ring.slotCount.slots.map {
            SlotDamage(slot: $0, parts: [DamagedBytes(segment: 2, from: 0, upTo: 1)])
        }
        cluster.cut = [1]
        cluster.restart(0, as: withoutSegment, damage: isReported ? damage : [])
        cluster.setLinks(of: 2, areUp: true)
        cluster.setLinks(of: 1, areUp: false)
    }

    /// Regression: seed 6357. The gateway took the stream for finished, so the last copy was dropped.
    @Test mutating func `an owner with a damaged slot does not claim that a stream is new`() throws {
        loseSegment(isReported: true)
        let (bob, sender) = (try #require(Address("bob")), try #require(Address("alice")))
        let slot = cluster.ring.slot(of: bob)
        let batch = ReplicaRequest.Replicate(
            token: 5, recipient: bob, sender: sender, key: StreamKey(device: ShardCluster.onlyDevice, stream: 7),
            messages: [.init(number: 51, bodyHash: 1, sentAt: 1, isRetry: false, body: [0, 1])])
        let request = ReplicaRequest(slot: slot, version: cluster.ring.version(of: slot), kind: .replicate(batch))
        let gateway = cluster.ids[2]
        cluster.act(at: 0) { $0.peerSent(.request(request), from: gateway, now: $1, into: &$2) }
        #expect(cluster.messages.contains(.reply(GatewayReply(token: 5, kind: .replicated))))
    }

    @Test mutating func `a damaged owner says that it has not taken a subscription`() throws {
        cluster.setLinks(of: 2, areUp: true)
        let bob = try cluster.connect("bob", node: 2)
        let found = cluster.messages.first {
            if case .request(let request) = $0, case .subscribe = request.kind { true } else { false }
        }
        let (subscription, gateway) = (try #require(found), cluster.ids[2])
        loseSegment(isReported: true)
        cluster.messages = []
        cluster.act(at: 0) { $0.peerSent(subscription, from: gateway, now: $1, into: &$2) }
        let refusal = GatewayReply(token: bob.token, kind: .stale(epoch: cluster.ring.epoch))
        #expect(cluster.messages.contains(.reply(refusal)))
    }

    /// Connects the reader for some seconds. Returns the messages before `drained`; `nil` if it did not come.
    private mutating func backlog(at node: Int) throws -> [StreamNumber]? {
        backlog(of: try cluster.connect("bob", node: node))
    }

    private mutating func backlog(of bob: ShardCluster.Client) -> [StreamNumber]? {
        cluster.pass(.seconds(10))
        cluster.leave(bob)
        let frames = cluster.frames[bob.token] ?? []
        guard let end = frames.firstIndex(of: .drained) else { return nil }
        return frames[..<end].compactMap { if case .message(let message) = $0 { message.number } else { nil } }
    }

    @Test(arguments: [0, 2])
    mutating func `after a lost segment, drained waits for the owner that has the messages`(gateway: Int) throws {
        loseSegment(isReported: true)
        #expect(try backlog(at: gateway) == nil)
        #expect(try backlog(at: gateway) == nil, "a copy from the owner without the messages repairs nothing")
        let errors = cluster.frames.values.joined().map {
            if case .error(let error) = $0 { error.code } else { ErrorCode?.none }
        }
        #expect(errors == [.unavailable, .unavailable])
        cluster.setLinks(of: 1, areUp: true)
        #expect(try backlog(at: gateway) == numbers)
    }

    @Test(arguments: [true, false])
    mutating func `drained also waits if that owner goes away right after the login`(isReported: Bool) throws {
        loseSegment(isReported: isReported)
        cluster.setSlow(2, true)
        cluster.setSlow(0, true)
        cluster.setLinks(of: 1, areUp: true)
        let bob = try cluster.connect("bob", node: 2)
        // Node 1 has sent the account, but gets no subscription.
        cluster.cut = [1]
        cluster.setSlow(2, false)
        cluster.setSlow(0, false)
        try #require(cluster.messages.contains(where: Self.isSubscription))
        #expect(backlog(of: bob) == (isReported ? nil : []))
    }

    private static func isSubscription(_ message: PeerMessage) -> Bool {
        if case .request(let request) = message, case .subscribe = request.kind { true } else { false }
    }

    @Test(arguments: [0, 2])
    mutating func `if the log did not report the loss, drained would come without the messages`(gateway: Int) throws {
        loseSegment(isReported: false)
        #expect(try backlog(at: gateway) == [])
    }
}
