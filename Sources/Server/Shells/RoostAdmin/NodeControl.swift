import RoostAPI
import RoostControl
import RoostCore
import RoostMembership
import RoostMessages
import RoostPushSender
import RoostRing
import RoostTransport

/// What the operators' resources need of the node that they run in. Safe on any thread.
package protocol NodeControl: Sendable {
    var local: MemberDescription { get }
    var questions: NodeQuestions { get }
    var regionCalls: RegionCalls { get }
    var closingGate: ClosingGate { get }
    var foreignGossip: ForeignGossip { get }
    /// `nil` if the node has none.
    var clusterKeys: Keyring? { get }
    /// They also take changes during a restore.
    var pushKeys: VAPIDKeys { get }
    /// Whether a restore has stopped this node's changes of registers, and the last one has ended.
    var isQuiet: Bool { get }

    /// Without `isGated`, the registers also take changes during a restore or a closing.
    func registers(isGated: Bool) -> any RegisterService
    func read<Value: Sendable>(_ value: @escaping @Sendable (borrowing ControlMachine) -> Value) async -> Value
    func statuses(isExact: Bool) async -> [NodeStatus]
    func brokenLinks() async -> [NodeID: LinkFailure]
    /// Whether this node should have a ring, and `record` is none.
    func hasLostRing(_ record: EpochRecord?) -> Bool
    func initialize(expected: Int, slotCount: SlotCount, restoration: Restoration?, timeout: TimeSpan) async
        -> InitAnswer
    func change(_ request: RingRequest) async throws(RingRequestError) -> RingChangeAnswer
    /// What the node at a peer address of any cluster offers; `nil` if it answers no hello.
    func offer(at address: String) async throws -> VersionOffer?
    /// This node's copy of a mailbox; `nil` if it has none.
    func queue(of user: Address) async throws(Denial) -> QueueFacts?
}

extension NodeControl {
    var registers: any RegisterService { registers(isGated: true) }

    /// The current ring.
    package func record() async -> EpochRecord? { await read { $0.record } }

    package func ring() async throws(Denial) -> EpochRecord {
        guard let record = await record() else { throw .noRing }
        return record
    }

    func statuses() async -> [NodeStatus] { await statuses(isExact: true) }

    /// The names of the nodes that own an address; empty while there is no ring.
    func owners(of address: Address) async -> [String] {
        guard let record = await record() else { return [] }
        let ring = RingTable(record)
        return ring.owners(of: ring.slot(of: address)).current.map { owner in
            record.members.first { $0.id == owner }?.name ?? "\(owner)"
        }
    }
}
