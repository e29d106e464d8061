import RoostConsensus
import RoostCore
import RoostMessages
import RoostNode
import RoostPeerCodec
import RoostRing
import RoostServerCore
import RoostSimulator

/// Runs the accounts of an operator's backup.
extension FuzzFixture {
    /// For each user or group, the captured records and register values: as a list, and as a bundle.
    var accountSeeds: [[UInt8]] {
        var accounts: [Address: [(record: ReplicaRecord, body: [UInt8])]] = [:]
        for case .record(_, let logged, _, _, _) in records.all.map(\.sample.event)
        where logged.kind != ReplicaRecord.Kind.bundle.rawValue {
            let record: ReplicaRecord = readBack(logged) { try ReplicaRecord(kind: logged.kind, head: logged.head) }
            if let user = record.user { accounts[user.whole, default: []].append((record, logged.body)) }
        }
        for case .message(.request(let request)) in frames.all.compactMap({ Self.decoded($0.sample.bytes) }) {
            guard case .acceptRegister(_, let key, let ballot, let value) = request.kind else { continue }
            let state = RegisterState(promised: ballot, accepted: ballot, value: value)
            accounts[key.whole, default: []].append((.register(key: key, state), []))
        }
        var seeds: [[UInt8]] = []
        for (whole, records) in accounts.sorted(by: { $0.key < $1.key }) {
            seeds.append(Self.saved(records.map { $0.record.logRecord(slot: Slot(0), body: $0.body) }, of: whole))
            guard let bundle = AccountBundle.record(of: whole, slot: Slot(0), from: records) else { continue }
            seeds.append(Self.saved([bundle], of: whole))
        }
        return seeds
    }

    private static func saved(_ records: [LogRecord], of whole: Address) -> [UInt8] {
        var writer = ByteWriter()
        writer.write(UInt8(1))
        writer.write(whole)
        writer.writeCount(records.count)
        for record in records {
            writer.write(record.kind)
            writer.writeBytes(record.head)
            writer.writeBytes(record.body)
        }
        return writer.bytes
    }

    /// An account that decodes passes `roost backup verify`, so no later step of a restore may refuse it.
    static func restore(_ input: [UInt8]) throws -> Bool {
        let account = try SavedAccount(decoding: input)
        let changed: SavedAccount = readBack(input) {
            var (own, changes): (RegisterChanges, RegisterChanges) = (RegisterChanges(), RegisterChanges())
            try own.add(account: input)
            try changes.add(encoded: own.encode())
            return try SavedAccount(decoding: changes.apply(to: input, of: account.whole.text) ?? input)
        }
        precondition(changed.counts == account.counts, "an account's own values have changed it")
        let restoration = Restoration(
            origin: UniqueID(high: 1, low: 1), generation: 1, backupAt: 1, restoredAt: 2_000_000, isUnderWay: true)
        if let call = SlotImport([changed], slot: Slot(0), restoration: restoration).call {
            readBack(call) { try BackupCallCodec.call(in: BackupCallCodec.encode(call)) }
        }
        return true
    }
}
