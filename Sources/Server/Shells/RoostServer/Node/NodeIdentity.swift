import Logging
import NIOCore
import RoostControl
import RoostCore
import RoostMembership
import RoostRing
import RoostSettings
import RoostStorage
import RoostTransport

/// Who a starting node is in its cluster. Reading it writes nothing.
struct NodeIdentity: Sendable {
    let local: MemberDescription
    let record: EpochRecord?
    let vote: EpochVote?
    let keys: TransportKeys
    /// Tells this process from others with the same directory.
    let process: UInt64 = .random(in: 0...UInt64.max)

    /// Throws a ``NodeRefusal`` if the node must not serve.
    init(_ settings: NodeSettings, in directory: DataDirectory, loop: any EventLoop, logger: Logger) async throws {
        let local = MemberDescription(
            id: directory.nodeID, name: settings.name, zone: settings.zone, address: settings.advertise,
            clientAddress: settings.clientAdvertise, boot: directory.boot)
        let record = try RingFile.read(in: directory.path, offer: settings.offer)
        vote = try VoteFile.read(in: directory.path)
        if let record, !record.members.contains(where: { $0.id == local.id }) {
            throw NodeRefusal.removed(
                node: local.name, directory: settings.dataDirectory, cluster: record.clusterID, epoch: record.number)
        }
        if let reason = try directory.read(RefusalFile.name) {
            throw NodeRefusal.refusedBefore(reason: String(decoding: reason, as: UTF8.self))
        }
        keys = try TransportKeys.open(settings.tls, node: local.id, logger: logger)
        (self.local, self.record) = (local, record)
        try await refuseToBeAClone(settings, directory: directory, loop: loop)
    }

    /// Looks for another running process with this node's identity before this one talks to anybody: once gossip
    /// believes the newer of two, that is hard to undo.
    private func refuseToBeAClone(_ settings: NodeSettings, directory: DataDirectory, loop: any EventLoop) async throws
    {
        let last = try directory.read(AddressFile.name).map { String(decoding: $0, as: UTF8.self) }
        let check = IdentityCheck(
            node: local.id, own: IdentityClaim(address: local.address, boot: local.boot, process: process),
            ringAddress: record?.members.first { $0.id == local.id }?.address)
        let hello = PeerHello(
            cluster: record?.clusterID ?? ClusterID(high: 0, low: 0), node: local.id,
            incarnation: NodeIncarnation(boot: local.boot, process: process, position: 0), offer: settings.offer)
        for address in check.suspects(and: last) {
            let answer = try await IdentityProbe.ask(address, hello: hello, tls: keys.peers, on: loop).get()
            guard check.isTaken(answer) else { continue }
            throw NodeRefusal.cloned(node: local.name, directory: settings.dataDirectory, address: address)
        }
    }
}
