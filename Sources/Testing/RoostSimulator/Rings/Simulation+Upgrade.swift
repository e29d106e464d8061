import RoostControl
import RoostCore
import RoostMessages
import RoostRing
import RoostServerCore

/// A cluster begins at the version before bundles, and an operator raises it during the faults.
extension Simulation {
    var isUpgraded: Bool { epochs[0].ring?.clusterVersion ?? 0 >= EpochRecord.scaleVersion }

    /// Call it before the first ring, which gets the lowest version that its members offer.
    mutating func offerFormerVersion() {
        let version: ClusterVersion = EpochRecord.scaleVersion - 1
        let member: NodeID = nodes[options.nodes - 1].id
        control(0) { machine, _, actions in
            machine.offered(VersionOffer(versions: version...version), by: member, into: &actions)
        }
    }

    mutating func finalizeUpgrade() {
        guard !isUpgraded else { return }
        eventQueue.add(.fault(.finalizeUpgrade), at: now + .seconds(3))
        if let index = operatorsNode(in: 0) { ask(.raiseVersion(EpochRecord.scaleVersion), at: index) }
    }

    /// Until the upgrade is final, the former release must be able to read each log.
    mutating func checkFormats(_ records: [LogRecord], on index: Int) {
        guard records.contains(where: { $0.isBundle || $0.kind == ReplicaRecord.Kind.sharing.rawValue }), !isUpgraded
        else { return }
        violate(.wire, "n\(index) logs a new kind of record before the cluster has its version")
    }
}
