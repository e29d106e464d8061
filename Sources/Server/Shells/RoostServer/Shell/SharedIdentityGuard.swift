import RoostControl
import RoostCore
import RoostStorage
import RoostTransport
import Synchronization

/// The node's `IdentityGuard`, shared by the links of all event loops.
final class SharedIdentityGuard: Sendable {
    /// This process's boot counter and random id, and the log position at its start.
    let own: NodeIncarnation
    private let log: LogService
    private let machine: Mutex<IdentityGuard>

    init(
        node: NodeID, boot: BootCounter, process: UInt64, memory: KnownIncarnations, log: LogService,
        offer: VersionOffer
    ) {
        own = NodeIncarnation(boot: boot, process: process, position: log.recoveredPosition)
        self.log = log
        machine = Mutex(
            IdentityGuard(
                node: node, own: own, isLogDamaged: log.report.isEndUnknown, memory: memory, offer: offer,
                now: .now))
    }

    /// The position up to which the log is on stable storage.
    var durablePosition: UInt64 { log.durablePosition }

    /// Runs a block with the machine under a lock.
    func with<Answer: Sendable>(_ body: (inout IdentityGuard) -> Answer) -> Answer {
        machine.withLock { body(&$0) }
    }

    /// The hello with which this node introduces itself.
    func hello(to peer: NodeID, cluster: ClusterID) -> PeerHello {
        let position = durablePosition
        return with { $0.hello(to: peer, cluster: cluster, position: position) }
    }
}

/// The file with the last known incarnation of each other node.
enum KnownIncarnationsFile {
    static let name = "incarnations"
    /// Its name in release 0.1.
    static let formerName = "lives"
}

/// The file with the address that this node last advertised.
enum AddressFile {
    static let name = "address"
}

/// The file with the reason why a directory must not serve any more. No start gets past it.
enum RefusalFile {
    static let name = "refused"
}
