import RoostCore
import RoostRing
import RoostSimulator

/// A cluster or a region is saved while people talk, loses all its disks, and is restored. The people go on.
public final class RestoreSimulation {
    /// The result of a run.
    public struct Report: Equatable, Sendable {
        /// The nodes and their faults.
        public let options: SimulationOptions
        /// The hash of all events, in order.
        public let traceHash: UInt64
        /// The texts that people have written.
        public let texts: Int
        /// How often a reader depended on the backup for a text.
        public let rescued: Int
        /// The texts of a lost time that some reader never got.
        public let lost: Int
        /// The first broken rule.
        public let violation: Violation?
    }

    private static let faultSeconds: Int = 6
    private static let livenessSeconds: Int = 120

    private let hosts: SimulatedHosts
    private let traffic: Traffic
    private let mutant: RestoreMutant?
    private var random: SeededRandom
    private var faultsEnd: Instant = .zero

    /// Starts the nodes, and registers the people. With `isPrinting`, it prints every event.
    public init(seed: UInt64, hasRegions: Bool, mutant: RestoreMutant? = nil, isPrinting: Bool = false) {
        (self.mutant, random) = (mutant, SeededRandom(seed: seed ^ 0xBAC_C0B))
        let options: SimulationOptions = RestoreSimulation.options(seed: seed, hasRegions: hasRegions)
        hosts = SimulatedHosts(seed: seed, options: options, isPrinting: isPrinting)
        traffic = Traffic(hosts: hosts, seed: random.next())
    }

    /// Runs the simulation to its end.
    public func run() -> Report {
        do {
            for _ in 0..<onceOrTwice() { try saveAndLose(hosts.home(of: traffic.anyUserOrGroup())) }
            settle()
        } catch {
            hosts.violate(.liveness, "the operator gives up: \(error)")
        }
        return Report(
            options: hosts.cluster.options, traceHash: hosts.traceHash, texts: traffic.ledger.count,
            rescued: traffic.ledger.rescued, lost: traffic.ledger.lostCount, violation: hosts.cluster.violations.first)
    }

    /// The faults of the seed's short run that damage no disk, and set no clock.
    private static func options(seed: UInt64, hasRegions: Bool) -> SimulationOptions {
        var drawn: SimulationOptions = SimulationOptions(seed: seed)
        if hasRegions { drawn.useRegions(seed: seed) }
        drawn.shorten()
        var kept: [WritableKeyPath<SimulationOptions, Int>] = [
            \.nodes, \.slots, \.regions, \.regionDelayMilliseconds, \.regionCuts, \.crashes, \.crashesAll,
            \.downMilliseconds, \.pauses, \.partitions, \.clogs, \.latencyMilliseconds, \.syncMilliseconds,
            \.refusedAppendsPercent, \.segmentRecords, \.cacheAccounts, \.idleMilliseconds,
            \.insideBytes, \.plainGossip,
        ]
        if !hasRegions { kept += [\.spares, \.ringChanges] }
        var options: SimulationOptions = SimulationOptions()
        for path in kept { options[keyPath: path] = drawn[keyPath: path] }
        (options.people, options.safetySeconds, options.drains) = (0, faultSeconds, Int(seed % 2))
        // One failed read repeats the backup of a whole slot.
        options.unreadablePercent = min(drawn.unreadablePercent, 2)
        return options
    }

    private func onceOrTwice() -> Int { random.below(4) == 0 ? 2 : 1 }

    private func saveAndLose(_ region: Int) throws {
        let admin: BackupOperator = BackupOperator(region: region, hosts: hosts, traffic: traffic, mutant: mutant)
        let isInRegion: (Address) -> Bool = { [hosts] in hosts.home(of: $0) == region }
        traffic.callBack()
        traffic.talk(texts: 80)
        traffic.pause(upToMilliseconds: 2000)
        traffic.sendSomeAway()
        traffic.pass(.seconds(2))
        beginFaults()
        traffic.pause(upToMilliseconds: 3000)
        // Their messages are then delivered and deleted while the backup reads them.
        if random.below(3) == 0 { traffic.callBack(withinMilliseconds: 4000) }
        traffic.ledger.beginBackup(of: isInRegion, isStored: hosts.isStored)
        let backup: BackupOperator.Backup = try admin.save()
        for _ in 0..<onceOrTwice() {
            traffic.talk(texts: 20)
            traffic.pause(upToMilliseconds: 3000)
            hosts.note("region \(region) loses all disks")
            hosts.destroy(region)
            traffic.ledger.lose(isInRegion)
            endFaults()
            traffic.pass(.seconds(2))
            traffic.ledger.endLostTime(of: isInRegion)
            try restore(backup, by: admin)
        }
    }

    private func restore(_ backup: BackupOperator.Backup, by admin: BackupOperator) throws {
        let restoration: Restoration = try admin.begin(backup, slots: SlotCount(8 << random.below(2)) ?? .standard)
        beginFaults()
        traffic.mutant = mutant
        if mutant == .openedEarly { try admin.open(restoration) }
        // An operator repeats a restore that was interrupted.
        for _ in 0..<onceOrTwice() { try admin.fill(from: backup, restoration) }
        traffic.talk(texts: 20)
        if random.below(2) == 0 { traffic.callBack() }
        try admin.open(restoration)
        hosts.note("region \(admin.region) is open")
        traffic.pause(upToMilliseconds: 8000)
    }

    private func beginFaults() {
        hosts.cluster.beginFaults()
        faultsEnd = hosts.cluster.now + .seconds(UInt64(RestoreSimulation.faultSeconds))
    }

    /// Waits for the planned faults, and repairs them.
    private func endFaults() {
        traffic.pass(max(faultsEnd, hosts.cluster.now).since(hosts.cluster.now))
        hosts.cluster.heal()
    }

    private func settle() {
        endFaults()
        traffic.callBack()
        traffic.writeLastTexts()
        for _ in 0..<RestoreSimulation.livenessSeconds where traffic.ledger.unfinished != nil {
            traffic.pass(.seconds(1))
        }
        if let text = traffic.ledger.unfinished { hosts.violate(.liveness, text) }
    }
}
