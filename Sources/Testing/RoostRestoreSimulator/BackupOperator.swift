import RoostCore
import RoostMessages
import RoostNode
import RoostPeerCodec
import RoostRing
import RoostSimulator

/// Drives the machines of `roost backup`, `roost restore` and `roost region link` for one region, while people talk.
struct BackupOperator {
    struct Backup {
        let ring: EpochRecord
        let time: WallTime
        var accounts: [[UInt8]] = []
    }

    /// A step has not ended.
    struct Stall: Error {
        let step: String
    }

    /// Far longer than any fault.
    private static let patience: TimeSpan = .seconds(120)

    let region: Int
    let hosts: SimulatedHosts
    let traffic: Traffic
    let mutant: RestoreMutant?

    // MARK: Saving

    func save() throws -> Backup {
        var backup: Backup = Backup(ring: try ring(of: region), time: hosts.wallTime)
        for slot in backup.ring.slots.indices {
            hosts.note("the backup reads slot \(slot) of region \(region)")
            backup.accounts += try insist(on: "the backup of slot \(slot)") {
                do {
                    return try read(Slot(slot))
                } catch BackupFailure.unreadable {
                    return nil
                }
            }
        }
        return backup
    }

    /// `nil` if an owner was silent.
    private func read(_ slot: Slot) throws -> [[UInt8]]? {
        var listing: SlotListing = SlotListing(slot)
        while let call = listing.call {
            guard let answers = try perform(call) else { return nil }
            try listing.answered(answers)
        }
        var saved: [SavedAccount] = []
        while saved.count < listing.accounts.count {
            let wanted: [Address] = listing.accounts.dropFirst(saved.count).map(\.whole)
            var export: SlotExport = SlotExport(wanted, in: listing)
            while let call = export.call {
                if mutant == .savedWithoutMessages, case .fetch = call.kind { break }
                guard let answers = try perform(call) else { return nil }
                try export.answered(answers)
            }
            saved += try export.result(for: wanted)
        }
        return saved.map { $0.encode() }
    }

    // MARK: Restoring

    /// Forms a closed cluster of the region's waiting nodes.
    func begin(_ backup: Backup, slots: SlotCount) throws -> Restoration {
        let restoration: Restoration = Restoration(
            origin: backup.ring.origin, generation: (backup.ring.restoration?.generation ?? 0) + 1,
            backupAt: backup.time, restoredAt: hosts.wallTime, isUnderWay: true)
        try insist(on: "a new node") { hosts.createRing(in: region, slots: slots, restoration: restoration) ? () : nil }
        return try insist(on: "the new ring") { hosts.hasAdoptedRing(region) ? restoration : nil }
    }

    func fill(from backup: Backup, _ restoration: Restoration) throws {
        let slots: SlotCount = try ring(of: region).slotCount
        let saved: [SavedAccount] = try backup.accounts.map { try SavedAccount(decoding: $0) }
        var restoration: Restoration = restoration
        if mutant == .groupsRepeatNumbers { restoration.restoredAt = 1 }
        for slot in (0..<slots.value).map({ Slot($0) }) {
            let accounts: [SavedAccount] = saved.filter { slots.slot(of: $0.whole) == slot }
            var writing: SlotImport = SlotImport(accounts, slot: slot, restoration: restoration)
            while writing.call != nil {
                try insist(on: "the restore of slot \(slot)") { () -> Void? in
                    guard let answers = try writing.call.flatMap(perform) else { return nil }
                    return try writing.answered(answers) ? () : nil
                }
            }
        }
    }

    /// Lets people in. A region first takes the place of the lost one, in one list after the other.
    func open(_ restoration: Restoration) throws {
        let rings: [EpochRecord] = try (0..<hosts.cluster.options.regions).map(ring)
        guard rings.count > 1 else { return try finish(restoration) }
        let entry: Region = Region(rings[region], name: "region-\(region)")
        let list: [Region] = try RegionPlan.adding(entry, to: rings[(region + 1) % rings.count].regions)
        for next in RegionPlan.order(of: list).compactMap({ entry in rings.firstIndex { $0.clusterID == entry.id } }) {
            if mutant == .linkedOneWay, next != region { continue }
            try decide(.regions(list), in: next) { $0.regions == list }
            if next == region { try finish(restoration) }
        }
    }

    private func finish(_ restoration: Restoration) throws {
        let finished: Restoration = restoration.at(.finished)
        try decide(.restore(from: restoration, to: finished), in: region) { $0.restoration == finished }
    }

    // MARK: Calls

    private func ring(of region: Int) throws -> EpochRecord {
        guard let ring = hosts.ring(of: region) else { throw Stall(step: "the ring of region \(region)") }
        return ring
    }

    private func decide(_ change: RingChange, in region: Int, isMade: (EpochRecord) -> Bool) throws {
        try insist(on: "\(change)") { () -> Void? in
            if isMade(try ring(of: region)) { return hosts.hasAdoptedRing(region) ? () : nil }
            hosts.ask(change, in: region)
            return nil
        }
    }

    private func insist<Value>(on step: @autoclosure () -> String, _ attempt: () throws -> Value?) throws -> Value {
        let end: Instant = hosts.cluster.now + BackupOperator.patience
        while hosts.cluster.now < end, hosts.cluster.violations.isEmpty {
            if let value = try attempt() { return value }
            traffic.pause(upToMilliseconds: 1000)
        }
        throw Stall(step: step())
    }

    private func perform(_ call: BackupCall) throws -> [BackupCall.Answer]? {
        traffic.pause(upToMilliseconds: 200)
        hosts.relay(try BackupCallCodec.call(in: BackupCallCodec.encode(call)), in: region)
        traffic.pass(.seconds(5)) { hosts.answer != nil }
        guard case .relayed(let answers) = hosts.answer else { return nil }
        return try BackupCallCodec.answers(in: BackupCallCodec.encode(answers))
    }
}
