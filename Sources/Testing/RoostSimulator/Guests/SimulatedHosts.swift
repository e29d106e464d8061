import RoostControl
import RoostCore
import RoostMessages
import RoostNode
import RoostRegisters
import RoostRing

/// The hosts of a ``SimulatedCluster`` and their admin ports, for an operator who is simulated elsewhere.
package final class SimulatedHosts {
    package var cluster: SimulatedCluster

    private var nodes: NodeSet { cluster.simulation.nodes }

    /// Starts the regions, and links them.
    package init(seed: UInt64, options: SimulationOptions, isPrinting: Bool) {
        cluster = SimulatedCluster(Simulation(seed: seed, options: options, isPrinting: isPrinting))
        // Restored groups take their numbers from the seconds since 2020.
        for node in nodes { node.wallTime = node.wallTime + .days(20_000) }
        cluster.simulation.fence.hasBackups = true
        cluster.simulation.begin()
    }

    package var wallTime: WallTime { cluster.simulation.wallClock(0) }
    package var traceHash: UInt64 { cluster.simulation.journal.hash }

    package func note(_ text: @autoclosure () -> String) { cluster.simulation.journal.note(.story, saying: text()) }

    /// Time stops at the first violation, so later ones would be false.
    package func violate(_ rule: Invariant, _ text: String) {
        if cluster.violations.isEmpty { cluster.simulation.violate(rule, text) }
    }

    /// Creates an account with one device, in any region.
    package func register(_ name: UserName) -> AccessToken {
        let token: AccessToken = AccessToken(user: name, random: &cluster.simulation.agenda.random)
        let change: StoredChange = .account(.create(AccountLoad.account(of: token, salt: 1)))
        if case .value = cluster.ask(.change(Address(name), change)) { return token }
        violate(.liveness, "\(name) could not be registered")
        return token
    }

    /// The latest ring that a node of the region has adopted.
    package func ring(of region: Int) -> EpochRecord? { nodes.epochs[region].record }

    /// Whether all running members use that ring.
    package func hasAdoptedRing(_ region: Int) -> Bool {
        guard let ring = ring(of: region) else { return false }
        return ring.members.compactMap { nodes.places[$0.id] }.allSatisfy {
            !nodes[$0].isRunning || nodes[$0].table?.epoch == ring.number
        }
    }

    package func home(of address: Address) -> Int { nodes.homes.region(of: address) ?? 0 }

    /// Whether a majority of a mailbox's owners has a message on disk.
    package func isStored(_ key: StreamKey, _ number: StreamNumber, for user: Address) -> Bool {
        let owners: [Int] = nodes.currentOwners(of: user)
        let message: DiskIndex.Message = DiskIndex.Message(recipient: user, key: key, number: number)
        return 2 * owners.count { nodes[$0].disk.index.holds(message) } > owners.count
    }

    /// All disks of a region are lost. Its machines start again as new nodes, which wait for a ring.
    package func destroy(_ region: Int) {
        let lost: [Int] = nodes.occupants.filter { nodes.region(of: $0) == region }
        for index in lost { cluster.simulation.crash(index) }
        nodes.epochs[region] = EpochChain()
        for index in lost {
            let next: Int = nodes.add(random: &cluster.simulation.agenda.random)
            nodes[next].wallTime = nodes[index].wallTime
            nodes.replace(index, with: next)
            cluster.simulation.agenda.add(.restart(node: next), inMilliseconds: 500)
        }
    }

    /// Asks the waiting nodes of a region to form a cluster that takes a backup. `false` if the first is down.
    package func createRing(in region: Int, slots: SlotCount, restoration: Restoration) -> Bool {
        guard nodes[nodes.occupants[region]].isRunning else { return false }
        let count: Int = nodes.occupants.count { nodes.region(of: $0) == region }
        cluster.simulation.control(nodes.occupants[region]) {
            $0.initRequested(token: 1, expected: count, slotCount: slots, restoration: restoration, now: $1, into: &$2)
        }
        return true
    }

    /// Asks any running node of a region for a change.
    package func ask(_ change: RingChange, in region: Int) {
        guard let node = cluster.simulation.operators.operatorsNode(in: region) else { return }
        cluster.simulation.ask(change, at: node)
    }

    /// Passes a call to any running node of a region, and forgets the one before.
    package func relay(_ call: BackupCall, in region: Int) {
        let node: Int? = cluster.simulation.operators.operatorsNode(in: region)
        let token: UInt64 = cluster.simulation.guests.token + 1
        cluster.simulation.guests.token = token
        cluster.simulation.guests.mailboxAnswer = node == nil ? .unavailable : nil
        cluster.simulation.submit(node.map { Errand(node: $0, token: token, request: .mailbox(.backup(call))) })
    }

    /// The answer to that call. None comes from a node that dies.
    package var answer: MailboxAnswer? { cluster.simulation.guests.mailboxAnswer }
}
