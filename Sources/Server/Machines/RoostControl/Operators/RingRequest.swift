import RoostCore
import RoostMembership
import RoostRing

/// An operator's request to change the ring. Nodes are given by name.
public enum RingRequest: Equatable, Sendable {
    /// Make a waiting node a member.
    case add(String)
    /// Make several waiting nodes members, all or none.
    case addAll([String])
    /// Remove a member that is alive.
    case remove(String)
    /// Replace a member by a waiting node.
    case replace(String, with: String)
    /// Remove a dead member.
    case forget(String)
    /// Accept that these dead members' disks are lost, including data that only they had.
    case acceptLoss([String], at: WallTime)
    /// Tell of lost time, unless somebody else has changed the restoration.
    case rewind(Rewind, from: Restoration?)
    /// Start no further moves.
    case pause
    /// Continue moving slots.
    case resume
    /// Limit how many bytes per second each node receives; 0 for no limit.
    case limit(bytesPerSecond: UInt64)
    /// Divide the members into this many islands.
    case islands(Int)
    /// Cancel the current change: joining nodes go, and leaving nodes stay.
    case abort
    /// Raise the cluster's version.
    case raiseVersion(ClusterVersion)
    /// Replace the restoration, unless somebody else has changed it.
    case restore(from: Restoration?, to: Restoration?)
    /// Replace the list of regions by one that continues it.
    case regions([Region])
}

/// Why a request cannot be turned into a ring change.
public enum RingRequestError: Error, Equatable, Sendable {
    /// This node has no ring.
    case noRing
    /// No node with this name is known.
    case unknownNode(String)
    /// No member has this name.
    case notAMember(String)
    /// The node is a member already.
    case alreadyMember(String)
    /// The node does not answer.
    case isDead(String)
    /// The node is still alive.
    case isAlive(String)
    /// The node belongs to another cluster.
    case otherCluster(String, ClusterID)
    /// The node was removed earlier. Its data directory cannot be used again.
    case wasRemoved(String)
    /// The node's program does not support this version.
    case unsupportedVersion(String, ClusterVersion)
}

extension ControlMachine {
    /// Translates a request into a ring change. Uses the status of nodes from gossip, which may be wrong but prevents
    /// operator mistakes.
    public func change(for request: RingRequest) throws(RingRequestError) -> RingChange {
        guard let record else { throw .noRing }
        switch request {
        case .add(let name):
            let node = try joiningMember(name, record)
            return record.members.contains { $0.id == node.id } ? .keep(node.id) : .add(node)
        case .addAll(let names):
            var (added, kept): ([Member], [NodeID]) = ([], [])
            for name in Set(names).sorted() {
                let node: Member = try joiningMember(name, record)
                if node.standing == .leaving { kept.append(node.id) } else { added.append(node) }
            }
            return .addAll(added, keeping: kept)
        case .remove(let name):
            let member = try member(name, record)
            guard !isDead(member.id) else { throw .isDead(name) }
            return .remove(member.id)
        case .replace(let old, let new):
            let (leaving, joining) = (try member(old, record), try joiningMember(new, record))
            guard old != new || isDead(leaving.id) else { throw .isAlive(old) }
            return .replace(leaving.id, with: joining)
        case .forget(let name):
            let member = try member(name, record)
            guard isDead(member.id) else { throw .isAlive(name) }
            return .remove(member.id)
        case .acceptLoss(let names, let time):
            var lost = record.members.filter { $0.standing == .leaving && isDead($0.id) }.map(\.id)
            for name in names {
                let member = try member(name, record)
                guard isDead(member.id) else { throw .isAlive(name) }
                if !lost.contains(member.id) { lost.append(member.id) }
            }
            return .acceptLoss(lost, at: time)
        case .rewind(let rewind, let old): return .rewind(rewind, from: old)
        case .pause: return .pause
        case .resume: return .resume
        case .limit(let bytesPerSecond): return .limit(bytesPerSecond: bytesPerSecond)
        case .islands(let count): return .islands(count)
        case .abort: return .abort
        case .raiseVersion(let version): return try raise(record, to: version)
        case .restore(let old, let new): return .restore(from: old, to: new)
        case .regions(let list): return .regions(list)
        }
    }

    /// The members that are dead according to gossip, or have stopped and not come back.
    public var deadMembers: [NodeID] {
        record?.members.map(\.id).filter { isDead($0) } ?? []
    }

    private func member(_ name: String, _ record: EpochRecord) throws(RingRequestError) -> Member {
        guard let member = record.members.first(where: { $0.name == name }) else {
            throw members.contains { $0.description.name == name } ? .notAMember(name) : .unknownNode(name)
        }
        return member
    }

    func isDead(_ node: NodeID) -> Bool {
        !(members.first { $0.description.id == node }?.status.isPresent ?? false)
    }

    /// A waiting node, or a member that is leaving and should stay. If several nodes have the name, the one that can
    /// join is chosen. A node that gossip only suspects is accepted: it has probably just started, and no slots move to
    /// it before it answers.
    private func joiningMember(_ name: String, _ record: EpochRecord) throws(RingRequestError) -> Member {
        let named = members.filter { entry in
            entry.description.name == name && !record.members.contains { $0.id == entry.description.id }
        }
        if let waiting = named.first(where: { $0.status.isPresent && $0.cluster.isZero }) {
            let node = waiting.description
            if let offer = versions.offer(of: node.id),
                !offer.opens(record.clusterVersion) || offer.agreement(with: versions.own) == nil
            {
                throw .unsupportedVersion(name, record.clusterVersion)
            }
            return Member(
                id: node.id, name: node.name, zone: node.zone, address: node.address, clientAddress: node.clientAddress)
        }
        if let member = record.members.first(where: { $0.name == name }) {
            guard member.standing == .leaving else { throw .alreadyMember(name) }
            guard !isDead(member.id) else { throw .isDead(name) }
            return member
        }
        guard let other = named.first(where: \.status.isPresent) ?? named.first else { throw .unknownNode(name) }
        guard other.status.isPresent else { throw .isDead(name) }
        throw other.cluster == record.clusterID ? .wasRemoved(name) : .otherCluster(name, other.cluster)
    }
}
