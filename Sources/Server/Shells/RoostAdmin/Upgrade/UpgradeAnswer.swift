import RoostControl
import RoostCore
import RoostRing

/// The answer of `GET /admin/v1/upgrade`.
struct UpgradeAnswer: Encodable {
    /// A member and its latest offer, if it has made one.
    struct Node: Encodable {
        let name: String
        let answers: Bool
        let release: String?
        let lowest: ClusterVersion?
        let highest: ClusterVersion?
        let capabilities: [String]?
    }

    let clusterVersion: ClusterVersion
    let members: [Node]
    /// The version to which the cluster can be raised now; absent if there is none.
    let canFinalizeTo: ClusterVersion?

    init(_ record: EpochRecord, versions: KnownVersions, statuses: [NodeStatus]) {
        let silent: [NodeStatus.State] = [.unreachable, .stopped, .draining]
        let answering = Set(statuses.filter { !silent.contains($0.state) }.map(\.id))
        clusterVersion = record.clusterVersion
        members = record.members.sorted { $0.name < $1.name }.map { member in
            let offer = versions.offer(of: member.id)
            return Node(
                name: member.name, answers: answering.contains(member.id), release: offer?.release,
                lowest: offer?.versions.lowerBound, highest: offer?.versions.upperBound,
                capabilities: offer?.capabilities)
        }
        let common: ClusterVersion = members.map { $0.answers ? $0.highest ?? 0 : 0 }.min() ?? 0
        canFinalizeTo = common > record.clusterVersion ? common : nil
    }
}
