import RoostCore
import RoostDevice
import RoostSimulator

/// Devices that talk through nodes. A seed decides which of them takes the next step. Devices are named by their index.
package struct World {
    /// The only group.
    package static let group = Address(group: 0x5F0C_2A91_D3E4_B687)

    /// The lifetime of disappearing texts, in seconds.
    static let lifetime: UInt32 = 4

    var nodes: any Nodes = ModelNodes()
    package var devices: [SimulatedDevice] = []
    var ledger = Ledger()
    var nextConnection = 0
    var random: SeededRandom
    package var faults = DeviceFaults()
    var mutant: DeviceMutant?
    var isPrinting = false
    /// The first broken rule. It ends the run.
    package private(set) var violation: DeviceViolation?

    /// Creates an empty world on the model of the nodes.
    package init(seed: UInt64) {
        random = SeededRandom(seed: seed)
    }

    mutating func violate(_ rule: DeviceInvariant, _ text: String) {
        guard violation == nil else { return }
        violation = DeviceViolation(rule: rule, text: text)
        log("VIOLATION \(text)")
    }

    func log(_ text: @autoclosure () -> String) {
        if isPrinting { print("\(nodes.now.nanoseconds / 1_000_000) ms  \(text().withoutBytes)") }
    }

    func name(_ device: Int) -> String { "\(devices[device].user)/\(devices[device].id)" }

    mutating func chance(_ percent: Int) -> Bool { percent > 0 && random.below(100) < percent }

    /// Changes the model of the nodes; does nothing on a cluster.
    mutating func changeModel(_ change: (inout ModelNodes) -> Void) {
        guard var model = nodes as? ModelNodes else { return }
        change(&model)
        nodes = model
    }

    // MARK: Time

    /// Lets a random device take one step. Returns `false` if none has anything to do now.
    @discardableResult
    mutating func step() -> Bool {
        if let broken = nodes.violations.first { violate(.nodes, broken.description) }
        guard violation == nil else { return false }
        for (connection, arrival) in nodes.takeArrivals() {
            guard let device = devices.firstIndex(where: { $0.connection == connection }) else { continue }
            check(arrival, at: device, on: connection)
            devices[device].inbound.append(arrival)
        }
        let now = nodes.now
        let busy = devices.indices.filter {
            !devices[$0].isAway
                && (devices[$0].hasWork || min(devices[$0].connectAt, devices[$0].machine.nextDeadline) <= now)
        }
        guard let device = busy.randomElement(using: &random) else { return false }
        work(device)
        nodes.advance(by: .milliseconds(1))
        return true
    }

    /// Lets everybody work for some time, and until nobody has anything to do.
    package mutating func run(for span: TimeSpan) {
        let end = nodes.now + span
        let pause = TimeSpan.milliseconds(nodes.silenceMax.nanoseconds == 0 ? 1000 : 20)
        for _ in 0..<200_000 where !step() {
            guard nodes.now < end, violation == nil else { return }
            nodes.advance(by: min(pause, end.since(nodes.now)))
        }
        violate(.liveness, "the devices never come to rest")
    }

    /// Runs until all work is done, for at most `seconds`.
    package mutating func settle(seconds: Int = 15) {
        for _ in 0..<seconds {
            run(for: nodes.silenceMax)
            guard unfinished != nil else { return }
            run(for: .seconds(1))
        }
    }

    /// Sets all clocks forward. The connections stay open.
    package mutating func skip(hours: UInt64) {
        log("\(hours) hours pass")
        for device in devices.indices {
            devices[device].wallAtZero = devices[device].wallAtZero + .seconds(hours * 3600)
        }
        run(for: .seconds(1))
    }
}

extension String {
    /// A description without module names and lists of bytes.
    fileprivate var withoutBytes: String {
        replacing(/Roost\w+\.|Optional/, with: "").replacing(/\[(\d+, ){15,}\d+\]/, with: "[…]")
    }
}
