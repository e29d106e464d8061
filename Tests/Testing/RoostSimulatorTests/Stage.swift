import RoostCore
import RoostFrames
import RoostMessages
import RoostRing
import RoostServerCore
import RoostSimulator
import Testing

/// Three people and three nodes with a ring, for histories that a test writes by hand. Nothing runs.
///
/// Alice has written three messages to Bob. Carol hides her presence and what she has read.
struct Stage {
    let journal = Journal()
    let people = Population()
    let losses = LossCheck()
    let options: SimulationOptions
    let nodes: NodeSet
    let scene: Scene
    let durability: DurabilityCheck
    private(set) var tokens: [AccessToken] = []
    private(set) var rings: [RingTable] = []

    var alice: Address { people[0].user }
    var bob: Address { people[1].user }
    var carol: Address { people[2].user }
    /// Alice's stream.
    var key: StreamKey { people[0].streamKey }
    /// The rules that have been broken so far.
    var broken: [Invariant] { journal.violations.map(\.rule) }

    init(_ shape: String = "") throws {
        options = try #require(SimulationOptions("nodes=3 slots=8 " + shape))
        var random = SeededRandom(seed: 1)
        nodes = NodeSet(options: options, random: &random)
        scene = Scene(journal: journal, options: options, people: people, nodes: nodes)
        durability = DurabilityCheck(scene: scene, losses: losses)
        for (index, name) in ["alice", "bob", "carol"].enumerated() {
            tokens.append(AccessToken(user: try #require(UserName(name)), random: &random))
            people.append(Person(index: index, token: tokens[index]))
        }
        people[0].outbox = [Person.Outbox(to: 1)]
        (people[0].outbox[0].produced, people[0].outbox[0].written) = (3, 3)
        for region in 0..<options.regions {
            let ring: EpochRecord = try EpochRecord.first(
                clusterID: ClusterID.random(using: &random),
                members: stride(from: region, to: 3, by: options.regions).map { nodes[$0].member },
                slotCount: try #require(SlotCount(8)))
            rings.append(RingTable(ring))
            #expect(nodes.epochs[region].adopt(ring, rings[region], by: nodes[region].member.id, index: region) == [])
        }
    }

    /// A message of Alice as it arrives at Bob.
    func message(_ number: StreamNumber) -> ServerFrame.Message {
        let content: MessageContent = options.content(from: 0, to: 1, number: number)
        return ServerFrame.Message(from: alice, key: key, number: number, content: content, sentAt: 1)
    }

    /// A receipt of Bob for Alice.
    func receipt(delivered: StreamNumber, read: StreamNumber = 0) -> StreamReceipt {
        StreamReceipt(reader: bob, key: key, deliveredUpTo: delivered, readUpTo: read)
    }

    func sync(_ record: ReplicaRecord, on node: Int) {
        nodes[node].disk.index.add(record, at: LogLocation(segment: 1, blockOffset: 0, index: 0))
    }

    /// Puts a message of Alice to Bob on a disk.
    func sync(message number: StreamNumber, on node: Int) {
        sync(.message(.init(recipient: bob, sender: alice, key: key, number: number, bodyHash: 1, sentAt: 1)), on: node)
    }
}
