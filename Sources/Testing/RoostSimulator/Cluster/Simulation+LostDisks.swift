import RoostConsensus
import RoostCore
import RoostRing

/// Disks that are lost, within the promises: one at a time, until all of its slots are complete elsewhere.
extension Simulation {
    /// With fewer members, there are too few voters to lose two.
    private static let membersOfTwoLosses = 5

    /// A node's disk is lost, and the node with it. Its machine returns empty, as another node that waits to be added.
    mutating func wipe(_ index: Int) {
        guard nodes.mayLose(index) else { return }
        loseDisk(of: index)
        durability.checkKept("n\(index) has lost its disk")
    }

    private mutating func loseDisk(of index: Int) {
        let next: Int = nodes.successor
        journal.note(.wiped, UInt64(index), UInt64(next), saying: "n\(index) loses its disk, n\(next) takes its place")
        crash(index)
        nodes.replace(index, with: next)
        agenda.add(.restart(node: next), inMilliseconds: 200 + random.below(8000))
    }

    /// Two owners of a person's slot lose their disks at once, and enough voters remain to decide what to do. The third
    /// owner has everybody's accounts.
    mutating func loseMajority() {
        guard let ring = nodes.epochs[0].ring, let members = nodes.epochs[0].record?.members,
            nodes.epochs[0].record?.isAtRest == true,
            members.count >= Simulation.membersOfTwoLosses, !members.contains(where: { nodes.isLost($0.id) }),
            !nodes.contains(where: \.isHarmed)
        else { return }
        let owners = ring.owners(of: options.slot(of: people[random.below(people.count)].name)).current
        let staying = random.below(owners.count)
        let lost = owners.indices.filter { $0 != staying }.compactMap { nodes.places[owners[$0]] }
        let isSafe = people.allSatisfy { person in
            let left = ring.owners(of: options.slot(of: person.name)).current.compactMap { nodes.places[$0] }
                .filter { !lost.contains($0) }
            return left.allSatisfy { nodes[$0].disk.index.register(person.user).accepted != .zero }
        }
        guard isSafe else { return }
        for index in lost { loseDisk(of: index) }
    }
}
