import RoostCore
import RoostRing

/// Faults that a scenario causes, in addition to those of the seed.
extension ScenarioRun {
    /// `kill -9` of all nodes at once. They restart by themselves.
    mutating func killAll() {
        log("all nodes are killed")
        simulation.crash(nil)
    }

    /// `kill -9` of one of the owners of a mailbox.
    mutating func killOwner(of role: Role) { killOwner(of: simulation.people[role.place].name) }

    /// `kill -9` of one of the owners of a group.
    mutating func killOwner(of group: GroupRole) {
        killOwner(of: simulation.groupOrder.groups[group.place].address.text)
    }

    /// Cuts one of the owners of a mailbox off from all other nodes for a while.
    mutating func cutOffOwner(of role: Role, seconds: Int) {
        guard let index = owner(of: simulation.people[role.place].name) else { return }
        log("n\(index) is cut off for \(seconds) s")
        for other in simulation.nodes.indices where other != index && simulation.nodes[other].isUp {
            simulation.cut(from: index, to: other, both: true)
            simulation.agenda.add(
                .fault(.heal(from: index, to: other, both: true)), at: simulation.now + .seconds(UInt64(seconds)))
        }
    }

    private mutating func killOwner(of name: String) {
        guard let index = owner(of: name) else { return }
        log("n\(index) is killed")
        simulation.crash(index)
    }

    /// A running owner, if there is one.
    private mutating func owner(of name: String) -> Int? {
        guard let ring = simulation.nodes.epochs[0].ring else { return nil }
        let running = ring.owners(of: simulation.options.slot(of: name)).current.compactMap {
            simulation.nodes.places[$0]
        }
        .filter { simulation.nodes[$0].isRunning }
        return running.isEmpty ? nil : running[random.below(running.count)]
    }
}
