import RoostConsensus
import RoostCore
import RoostMailbox
import RoostMessages
import RoostNode
import RoostServerCore
import Testing

@Suite("One entry of a replica")
struct AccountEntryTests {
    private let node = NodeID(high: 1, low: 1)
    private let key = StreamKey(device: 5, stream: 1)
    private let bob: Address
    private var entry: AccountEntry
    private var sessions = SessionTable()
    private var freed = FreedSpace()
    private var actions: [ShardAction] = []

    init() throws {
        bob = try #require(Address("bob"))
        entry = AccountEntry(bob, in: Slot(0))
    }

    @discardableResult
    private mutating func subscribe(_ session: GatewayToken, number: SessionNumber) -> Bool {
        let request = ReplicaRequest.Subscribe(
            session: session, sessionNumber: number, user: bob, device: 1, mode: .full, window: 2, resume: [])
        actions = []
        return entry.subscribe(request, slot: Slot(0), from: node, sessions: &sessions, freed: &freed, into: &actions)
    }

    private func reply(_ kind: GatewayReply.Kind, to session: GatewayToken) -> ShardAction {
        .send(node, .reply(GatewayReply(token: session, kind: kind)))
    }

    private mutating func pump(_ batch: ReplicaRequest.Replicate) -> [StreamNumber] {
        actions = []
        _ = entry.pump(to: 0, fresh: (batch, Array(batch.messages.indices)), into: &actions)
        return actions.compactMap { action in
            guard case .send(_, .reply(let reply)) = action, case .push(let push) = reply.kind else { return nil }
            return push.number
        }
    }

    @Test mutating func `of two sessions of a device the later one stays, in whatever order they subscribe`() {
        subscribe(1, number: 10)
        subscribe(2, number: 20)
        #expect(actions.first == reply(.superseded(bySessionNumber: 20), to: 1))
        let isAccepted: Bool = subscribe(3, number: 15)
        #expect(!isAccepted)
        #expect(actions == [reply(.superseded(bySessionNumber: 20), to: 3)])
        #expect(sessions.count == 1)
    }

    @Test mutating func `a session gets no more than its window until its device acks`() throws {
        let alice: Address = try #require(Address("alice"))
        let numbers: [StreamNumber] = [1, 2, 3]
        let batch = ReplicaRequest.Replicate(
            token: 0, recipient: bob, sender: alice, key: key,
            messages: numbers.map { .init(number: $0, bodyHash: 0, sentAt: 1, isRetry: false, body: [0]) })
        subscribe(1, number: 10)
        for number in numbers {
            let head = ReplicaRecord.MessageHead(
                recipient: bob, sender: alice, key: key, number: number, bodyHash: 0, sentAt: 1, expiry: .never)
            entry.add(head, bodyBytes: 1)
        }
        let first: [StreamNumber] = pump(batch)
        _ = entry.openWindow(of: 1, key, upTo: 1)
        let second: [StreamNumber] = pump(batch)
        #expect(first == [1, 2])
        #expect(second == [3])
    }

    @Test mutating func `a wiped entry leaves no session behind`() {
        subscribe(1, number: 10)
        entry.wipe(sessions: &sessions, freed: &freed)
        #expect(sessions.count == 0)
    }

    @Test mutating func `a late record of a register's older state is dead, and leaves the ballot firm`() {
        let (low, high): (Ballot, Ballot) = (Ballot(round: 1, proposer: node), Ballot(round: 2, proposer: node))
        var register = StoredRegister()
        register.state = RegisterState(promised: high, accepted: high, value: [2])
        #expect(register.firmBallot == nil)
        register.setLogged(register.state, in: 1, bytes: 100, freed: &freed)
        register.setLogged(RegisterState(promised: low, accepted: low, value: [1]), in: 2, bytes: 90, freed: &freed)
        #expect(freed.bytes == [2: 90])
        #expect(register.firmBallot == high)
    }
}
