import RoostCore
import RoostFrames
import RoostMessages
import RoostNode
import RoostRing
import RoostServerCore
import RoostSession
import Testing

/// What a part of a gateway needs to run alone: the first of three nodes, with its view and its actions.
struct PartBench {
    let nodes: [NodeID] = (1...3).map { UniqueID(high: 7, low: $0) }
    /// The only node of the other region.
    let farNode: NodeID = UniqueID(high: 8, low: 1)
    let alice: Address
    let bob: Address
    let ring: RingTable
    var view: GatewayView
    var now = Instant(nanoseconds: 1_000_000_000_000)
    var actions: [ShardAction] = []

    init(isLinked: Bool = false, farRestoration: Restoration? = nil) throws {
        (alice, bob) = (try #require(Address("alice")), try #require(Address("bob")))
        let members: [Member] = (nodes + [farNode]).enumerated().map { index, id in
            Member(id: id, name: "n\(index)", zone: "z", address: "a:\(index + 1)", clientAddress: "c:\(index + 1)")
        }
        let (own, far): (ClusterID, ClusterID) = (UniqueID(high: 3, low: 3), UniqueID(high: 4, low: 4))
        let both: [Region] = [
            Region(id: far, name: "far", slotCount: .standard), Region(id: own, name: "near", slotCount: .standard),
        ]
        let near = RingTable(try .first(clusterID: own, members: members.dropLast(), regions: isLinked ? both : []))
        let other = RingTable(
            try .first(clusterID: far, members: members.suffix(1), restoration: farRestoration, regions: both))
        ring = near.extended(by: isLinked ? [far: other] : [:])
        view = GatewayView(node: nodes[0], firstToken: 100)
        view.adopt(ring)
        view.setLink(to: farNode, isUp: true)
    }

    /// A session that has said `hello`.
    func greetedMachine() -> SessionMachine {
        var machine = SessionMachine(nodeName: "n0", bearerToken: nil, ownStream: 1, now: now)
        var output: [SessionAction] = []
        machine.received(.hello(.init(token: "token", window: 0)), now: now, wallTime: 1, into: &output)
        return machine
    }

    /// One session of alice, with the token 1.
    func sessions() -> Sessions {
        var (machine, sessions) = (greetedMachine(), Sessions())
        var output: [SessionAction] = []
        machine.authenticated(user: alice, device: 1, into: &output)
        sessions[1] = GatewaySession(machine: machine)
        return sessions
    }

    /// Removes the actions, and returns the requests among them.
    mutating func takeRequests() -> [(to: NodeID, kind: ReplicaRequest.Kind)] {
        exchange(&actions, with: []).compactMap {
            if case .send(let node, .request(let request)) = $0 { (node, request.kind) } else { nil }
        }
    }

    /// Removes the actions, and returns the recipients of the requests, sorted.
    mutating func takeAsked() -> [NodeID] { takeRequests().map(\.to).sorted() }
}
