import RoostCore
import RoostMembership
import Synchronization

/// The nodes of other clusters that have sent gossip to this one. Safe on any thread.
package final class ForeignGossip: Sendable {
    static let addressesMax: Int = 64

    private let addresses = Mutex<Set<String>>([])

    package init() {}

    /// Takes a datagram that was sealed with the cluster key. The address inside counts: its source can be forged.
    package func note(sealed datagram: GossipDatagram, in cluster: ClusterID) {
        guard datagram.cluster != cluster, !datagram.cluster.isZero else { return }
        for case .alive(let node, _, _) in datagram.updates where node.id == datagram.sender {
            addresses.withLock { if $0.count < Self.addressesMax { $0.insert(node.address) } }
        }
    }

    /// Their peer addresses since the last call.
    func take() -> Set<String> { addresses.withLock { exchange(&$0, with: []) } }
}
