import RoostCore

/// People with linked devices and a group. Making their keys costs more than a run, so most runs share a beginning.
struct Beginning: Sendable {
    /// The number of devices of each person.
    fileprivate static let casts = [[1, 1], [2, 1], [1, 1, 1], [1, 2], [2, 1, 1], [3, 1]]
    /// Each cast before and after its first messages.
    static let count = 2 * casts.count

    static let all = (0..<count).map { index in
        var world = World(seed: UInt64(index))
        world.populate(index)
        return Beginning(
            nodes: surely { world.nodes as? ModelNodes }, devices: world.devices, ledger: world.ledger,
            nextConnection: world.nextConnection, violation: world.violation)
    }

    fileprivate let nodes: ModelNodes
    fileprivate let devices: [SimulatedDevice]
    fileprivate let ledger: Ledger
    fileprivate let nextConnection: Int
    fileprivate let violation: DeviceViolation?
}

extension World {
    mutating func begin(with beginning: Beginning) {
        (nodes, devices, ledger) = (beginning.nodes, beginning.devices, beginning.ledger)
        nextConnection = beginning.nextConnection
        ledger.counts = DeviceSimulation.Counts()
        if let violation = beginning.violation { violate(violation.rule, "in the beginning: \(violation.text)") }
    }

    /// Makes the beginning with this index.
    mutating func populate(_ index: Int) {
        let cast = Beginning.casts[index / 2]
        for name in ["alice", "bob", "carol"].prefix(cast.count) { logIn(name) }
        settle(seconds: 100)
        for (first, count) in cast.enumerated() {
            for _ in 1..<count {
                link(by: first)
                settle(seconds: 100)
            }
        }
        createGroup(by: 0)
        for _ in 0..<100 where ledger.members.count == 1 {
            settle()
            add(devices[1..<cast.count].map(\.user), by: 0)
        }
        settle()
        guard index % 2 == 1 else { return }
        for device in devices.indices {
            write("hello \(device)", from: device, to: World.group)
            write("hi \(device)", from: device, to: Address(devices[(device + 1) % cast.count].user))
            settle()
        }
    }
}
