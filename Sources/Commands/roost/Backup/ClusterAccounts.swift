import RoostBackup
import RoostConnection
import RoostCore
import RoostMessages
import RoostNode
import RoostPeerCodec
import RoostRing
import Synchronization

/// Reads and writes a cluster's accounts, by carrying out the calls of `SlotListing`, `SlotExport` and `SlotImport`.
final class ClusterAccounts: BackupAccounts {
    /// How often a read turns to other owners.
    private static let readsMax: Int = 5
    /// How often in a row owners may ask for a part again: for about a minute.
    private static let repeatsMax: Int = 3000

    private let admin: AdminClient
    private let latest = Mutex<SlotListing?>(nil)
    private let target = Mutex<EpochRecord?>(nil)
    /// How long a read waits for the nodes to repair an account, or to give it up.
    private let repairWait: Mutex<Duration>

    init(admin: AdminClient, repairWait: Duration = .zero) {
        self.admin = admin
        self.repairWait = Mutex(repairWait)
    }

    func list(_ slot: Int) async throws -> [(name: String, version: UInt64)] {
        try await listing(of: Slot(slot)).accounts.map { ($0.whole.text, $0.version) }
    }

    func read(_ names: [String], slot: Int) async throws -> [(name: String, bytes: [UInt8])] {
        var wanted: [Address] = names.compactMap { Address($0) }
        var known: SlotListing? = latest.withLock { $0?.slot == Slot(slot) ? $0 : nil }
        var attempts: Int = 1
        let end: ContinuousClock.Instant = .now + repairWait.withLock { $0 }
        while true {
            let listed: SlotListing = if let known { known } else { try await listing(of: Slot(slot)) }
            do {
                var export = SlotExport(wanted, in: listed)
                while let call = export.call { try export.answered(try await perform(call)) }
                return try export.result(for: wanted).map { ($0.whole.text, $0.encode()) }
            } catch BackupFailure.unreadable where wanted.count > 1 {
                // The caller asks for the rest again, so this ends at the damaged one.
                (known, wanted) = (listed, Array(wanted.prefix(wanted.count / 2)))
            } catch BackupFailure.unreadable {
                guard .now < end else {
                    // Nodes that did not repair this one get little time for each further one.
                    repairWait.withLock { $0 = min($0, .seconds(1)) }
                    throw BackupError.unreadable(name: names.first ?? "")
                }
                try await Task.sleep(for: .milliseconds(500))
                known = nil
            } catch ClientError.refused(_, _, code: "NODE_DEAD", _) where attempts < ClusterAccounts.readsMax {
                try await Task.sleep(for: .seconds(attempts))
                (known, attempts) = (nil, attempts + 1)
            }
        }
    }

    static func check(_ bytes: [UInt8]) throws -> (users: Int, groups: Int, messages: Int) {
        try SavedAccount(decoding: bytes).counts
    }

    func restore(_ accounts: [[UInt8]]) async throws {
        let ring: EpochRecord = try await ring()
        guard let restoration = ring.restoration else { throw Refused("the restore was called off: run it again") }
        let saved: [SavedAccount] = try accounts.map { try SavedAccount(decoding: $0) }
        for (slot, accounts) in Dictionary(grouping: saved, by: { ring.slotCount.slot(of: $0.whole) }) {
            var writing = SlotImport(accounts, slot: slot, restoration: restoration)
            var repeats: Int = 0
            while let call = writing.call {
                repeats = try writing.answered(try await perform(call)) ? 0 : repeats + 1
                guard repeats < ClusterAccounts.repeatsMax else {
                    throw Refused("the nodes take no more data: see roost status, then run the restore again")
                }
                if repeats > 0 { try await Task.sleep(for: .milliseconds(20)) }
            }
        }
    }

    private func listing(of slot: Slot) async throws -> SlotListing {
        var listing = SlotListing(slot)
        while let call = listing.call { try listing.answered(try await perform(call)) }
        latest.withLock { $0 = listing }
        return listing
    }

    private func ring() async throws -> EpochRecord {
        if let known = target.withLock({ $0 }) { return known }
        let ring = try EpochRecord(decoding: try await admin.get("/admin/v1/restore/ring"))
        target.withLock { $0 = ring }
        return ring
    }

    private func perform(_ call: BackupCall) async throws -> [BackupCall.Answer] {
        let path: String = call.writes ? "/admin/v1/restore/accounts" : "/admin/v1/backup/accounts"
        return try BackupCallCodec.answers(in: try await admin.post(path, bytes: BackupCallCodec.encode(call)))
    }
}
