import RoostConsensus
import RoostControl
import RoostCore
import RoostMembership
import RoostMessages
import RoostNode
import RoostRegionLinks
import RoostRing

/// One node of a simulation: its machines while it runs, and its disk, which survives restarts.
///
/// A class, so that its machines can be changed in place. Each simulation has its own.
package final class SimulatedNode {
    let index: Int
    private(set) var id: NodeID
    /// The machine on which it runs, which determines its address. A node that replaces one with a lost disk has the
    /// same.
    var host: Int
    /// The offset of its monotonic clock.
    var skew: TimeSpan
    /// The offset of its wall clock; it may jump either way.
    var wallTime: WallTime
    package var disk: VirtualDisk
    /// Rises with each start, so that events for an earlier incarnation do not reach the current one.
    var incarnation = 0 {
        didSet { gossipCipher = newGossipCipher() }
    }
    lazy var gossipCipher = newGossipCipher()
    package var isUp = false
    /// The process is paused: it gets its events when it continues.
    var isPaused = false
    /// The events of that time.
    var stalled: [SimulationEvent] = []
    var shard: ShardMachine
    var control: ControlMachine
    var regionLinks: RegionLinkMachine
    var outbox = RegionOutbox()
    var drain: SimulatedDrain?
    var timerAt = Instant.distantFuture
    /// When the last running sync is done. Syncs end in the order in which they began.
    var lastSync = Instant.zero
    /// The nodes to which it wants links.
    var peers: [Int] = []
    /// The person and connection of each of its sessions.
    var sessions: [GatewayToken: (person: Int, connection: Int)] = [:]
    var tokens: [Int: GatewayToken] = [:]
    /// The incarnation of each node at their last contact.
    var boots: [NodeID: BootCounter] = [:]
    /// Its own incarnation, and what it remembers of the others'.
    var identityGuard: IdentityGuard
    /// It was a member and was removed: it does not return.
    var isRemoved = false
    /// Its disk is lost, and so is the node: from then on another node runs on the machine.
    var isLost = false
    /// Set if its directory does not match the history of its node.
    var foreignDirectory: ForeignDirectory?
    /// The right directory, while an older state replaces it.
    var keptDisk: VirtualDisk?
    /// The ring of this incarnation.
    package var table: RingTable?
    var hasRing: Bool { table != nil }

    /// The kinds of wrong data directories.
    enum ForeignDirectory: String {
        /// An earlier state of the node's directory.
        case olderState = "an older state"
        /// A copy on another machine.
        case clone = "a clone"
    }

    /// The cluster key of all simulated nodes.
    static let keyring = {
        var random = SeededRandom(seed: 1)
        return Keyring(.random(using: &random))
    }()

    private func newGossipCipher() -> GossipCipher {
        GossipCipher(sender: UniqueID(high: UInt64(index), low: UInt64(incarnation)))
    }

    /// Whether it accepts events now.
    var isRunning: Bool { isUp && !isPaused }

    var takesClients: Bool { isRunning && hasRing && drain?.refusesClients != true }

    /// Whether it is down and will not start.
    var isAbsent: Bool { incarnation == 0 || isRemoved || isLost || foreignDirectory == .clone }

    /// Whether no message waits in it. Those that non-members write to a group are neither sent nor dropped.
    var keepsNothing: Bool { isUp ? shard.counts.pendingMessages == shard.counts.strayMessages : isAbsent }

    package var member: Member {
        Member(
            id: id, name: "n\(index)", zone: Self.zone(host), address: Self.address(host), clientAddress: "c\(host):1")
    }

    /// Whether a part of the cluster's data is damaged on its disk.
    var isHarmed: Bool { !isRemoved && (isUp || foreignDirectory != .clone) && disk.isHarmed }

    /// When the shard's next timer is due.
    var shardDeadline: Instant { shard.nextDeadline }

    /// When the control machine's next timer is due. The machine is large, so it is read in place.
    var controlDeadline: Instant { withUnsafePointer(to: &control) { $0.pointee.nextDeadline } }

    /// The digest of a slot that it reports to other owners.
    func digest(of slot: Slot) -> UInt64 { withUnsafePointer(to: &shard) { $0.pointee.digest(of: slot) } }

    /// Whether it has any data of a slot.
    func holds(_ slot: Slot) -> Bool { withUnsafePointer(to: &shard) { $0.pointee.holds(slot) } }

    init(index: Int, options: SimulationOptions, random: inout SeededRandom) {
        self.index = index
        host = index
        id = UniqueID.random(using: &random)
        let most = options.skewSeconds * 1000
        skew = .milliseconds(most == 0 ? 0 : UInt64(random.below(most)))
        wallTime = most == 0 ? 1_000_000 : WallTime(clamping: 1_000_000_000 + random.below(most))
        disk = VirtualDisk(log: VirtualLog(node: id, segmentRecords: options.segmentRecords))
        identityGuard = IdentityGuard(
            node: id, own: NodeIncarnation(boot: 0, process: 0, position: 0), isLogDamaged: false,
            memory: KnownIncarnations(),
            now: .zero)
        shard = ShardMachine(node: id, nodeName: "n\(index)", shard: 0, random: random)
        regionLinks = RegionLinkMachine(node: id, boot: 0, address: "", offer: VersionOffer())
        control = SimulatedNode.control(
            index: index, host: index, id: id, boot: 0, record: nil, options: options,
            random: random)
    }

    /// A new process has no ring, drain, timer, link or session.
    func forgetProcess(now: Instant) {
        (table, drain, timerAt, lastSync) = (nil, nil, .distantFuture, now)
        (peers, sessions, tokens, boots) = ([], [:], [:], [:])
    }

    /// Takes the identity of another node, with a copy of its directory.
    func becomeClone(of other: SimulatedNode, disk: VirtualDisk) {
        id = other.id
        self.disk = disk
        foreignDirectory = .clone
    }

    static func control(
        index: Int, host: Int, id: NodeID, boot: BootCounter, record: EpochRecord?, vote: EpochVote? = nil,
        options: SimulationOptions,
        random: SeededRandom
    ) -> ControlMachine {
        let local = MemberDescription(
            id: id, name: "n\(index)", zone: zone(host), address: address(host), clientAddress: "c\(host):1",
            boot: boot)
        let hosts: [Int] = options.hosts(in: host % options.regions, of: options.nodes + options.spares)
        return ControlMachine(
            local: local, record: record, vote: vote, seeds: hosts.map { address($0) }, random: random)
    }

    static func zone(_ host: Int) -> String { "z\(host % 3)" }

    /// The address of the process on a machine.
    static func endpoint(_ host: Int) -> IPEndpoint {
        IPEndpoint(address: IPAddress(ipv4: 10 << 24 | UInt32(host)), port: 1)
    }

    static func address(_ host: Int) -> String { endpoint(host).description }

    static func host(of address: String) -> Int? { IPEndpoint(address).flatMap(host) }

    static func host(of target: GossipTarget) -> Int? {
        switch target {
        case .address(let address): host(of: address)
        case .endpoint(let endpoint): host(of: endpoint)
        }
    }

    private static func host(of endpoint: IPEndpoint) -> Int? {
        endpoint.address.ipv4.map { Int($0 & 0xFF_FFFF) }
    }
}
