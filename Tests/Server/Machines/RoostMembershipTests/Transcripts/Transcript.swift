import RoostCore
import RoostMembership
import Testing

/// The id of test node n.
func nodeID(_ number: Int) -> NodeID {
    NodeID(high: 0xA000, low: UInt64(number))
}

/// The address of test node n.
func address(_ number: Int) -> String {
    endpoint(number).description
}

/// The endpoint from which test node n sends.
func endpoint(_ number: Int) -> IPEndpoint {
    IPEndpoint(address: IPAddress(ipv4: 10 << 24 | UInt32(number)), port: 7401)
}

/// The address of a second process with a node's identity.
let copy = "192.0.2.1:7401"

/// The description of test node n.
func node(_ number: Int, boot: BootCounter = 1, at place: String? = nil) -> MemberDescription {
    MemberDescription(
        id: nodeID(number), name: "node-\(number)", zone: "zone-\(number % 3)", address: place ?? address(number),
        clientAddress: "node-\(number):7400", boot: boot)
}

let noCluster = ClusterID(high: 0, low: 0)
let cluster = ClusterID(high: 1, low: 1)
let otherCluster = ClusterID(high: 2, low: 2)

extension Instant {
    static func milliseconds(_ count: UInt64) -> Instant { .zero + .milliseconds(count) }
}

/// A scripted test of one machine, node 1: its inputs and its actions.
struct Transcript {
    var machine: MembershipMachine
    var now = Instant.zero
    /// The actions of the last event.
    private(set) var actions: [MembershipAction] = []

    init(boot: BootCounter = 1, seeds: [String] = [], settings: MembershipSettings = MembershipSettings()) {
        machine = MembershipMachine(
            local: node(1, boot: boot), seeds: seeds, settings: settings, random: SeededRandom(seed: 7))
        actions = []
        machine.start(now: now, into: &actions)
    }

    /// A node that has met these other nodes.
    init(knowing others: [Int], settings: MembershipSettings = MembershipSettings()) {
        self.init(settings: settings)
        for other in others { hear(from: other, .gossip, [alive(other)]) }
    }

    func alive(_ number: Int, boot: BootCounter = 1, counter: UInt64 = 0, in cluster: ClusterID = noCluster)
        -> MemberUpdate
    {
        .alive(
            node(number, boot: boot), cluster: cluster,
            incarnation: Incarnation(rawValue: Incarnation(boot: boot).rawValue + counter))
    }

    /// Passes a datagram from another node to the machine.
    mutating func hear(
        from number: Int, _ kind: GossipDatagram.Kind, _ updates: [MemberUpdate] = [], boot: BootCounter = 1,
        process: UInt64? = nil, cluster: ClusterID = noCluster, epoch: Epoch = 0, epochHash: UInt64 = 0,
        at place: String? = nil
    ) {
        let datagram = GossipDatagram(
            cluster: cluster, sender: nodeID(number), incarnation: Incarnation(boot: boot),
            process: process ?? UInt64(number), epoch: epoch, epochHash: epochHash, kind: kind, updates: updates)
        hear(datagram, at: place ?? address(number))
    }

    mutating func hear(_ datagram: GossipDatagram, at place: String) {
        actions = []
        guard let source = IPEndpoint(place) else {
            Issue.record("no datagram comes from \(place)")
            return
        }
        machine.received(datagram, from: source, now: now, into: &actions)
    }

    /// Reports that no other process keeps this node's identity.
    mutating func uphold() {
        actions = []
        machine.identityUpheld(into: &actions)
    }

    /// Advances time, runs all due timers and collects their actions.
    mutating func pass(_ span: TimeSpan) {
        actions = []
        let end = now + span
        var firings = 0
        while machine.nextDeadline <= end {
            firings += 1
            guard firings < 10_000 else {
                Issue.record("the timer never rests: \(machine.nextDeadline) at \(now)")
                break
            }
            now = max(now, machine.nextDeadline)
            machine.timerFired(now: now, into: &actions)
        }
        now = end
    }

    /// Advances time while node `number` answers every ping. Returns the sent datagrams.
    mutating func pass(_ span: TimeSpan, answering number: Int) -> [(GossipDatagram, to: String)] {
        let end = now + span
        var all: [(GossipDatagram, to: String)] = []
        while machine.nextDeadline <= end, all.count < 10_000 {
            pass(machine.nextDeadline.since(now))
            let sent = sent
            all += sent
            for (datagram, place) in sent where place == address(number) {
                if case .ping(let sequence, _) = datagram.kind { hear(from: number, .ack(sequence: sequence)) }
            }
        }
        now = end
        return all
    }

    /// Advances time until a matching datagram is sent.
    mutating func pass(until isAwaited: (GossipDatagram) -> Bool) throws -> (GossipDatagram, to: String) {
        for _ in 0..<1000 {
            now = max(now, machine.nextDeadline)
            actions = []
            machine.timerFired(now: now, into: &actions)
            if let found = sent.first(where: { isAwaited($0.0) }) { return found }
        }
        throw Unexpected.silence
    }

    /// Advances time until the machine pings a member on its own.
    mutating func passUntilPing() throws -> (sequence: UInt32, target: NodeID, to: String) {
        let (datagram, place) = try pass { if case .ping = $0.kind { true } else { false } }
        guard case .ping(let sequence, let target) = datagram.kind else { throw Unexpected.kind(datagram.kind) }
        return (sequence, target, place)
    }

    /// The datagrams sent by the last event.
    var sent: [(GossipDatagram, to: String)] {
        actions.compactMap {
            if case .send(let datagram, let target) = $0 { (datagram, target.description) } else { nil }
        }
    }

    /// All other actions of the last event.
    var reported: [MembershipAction] {
        actions.filter { if case .send = $0 { false } else { true } }
    }

    func status(of number: Int) -> MemberStatus? {
        machine.members.first { $0.description.id == nodeID(number) }?.status
    }
}

/// The machine behaved differently than the test expected.
enum Unexpected: Error {
    case kind(GossipDatagram.Kind)
    case silence
}
