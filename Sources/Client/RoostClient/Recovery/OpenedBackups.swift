import Foundation
import NIOHTTP1
import RoostCore
import RoostEncryption
import RoostFiles

/// The content of the backups that some codes open.
struct OpenedBackups {
    typealias Failure = RoostClient.Failure

    struct Backup {
        let device: String
        let head: BackupFormat.Head
        var records: [BackupFormat.Record] = []
    }

    /// The latest first.
    private(set) var backups: [Backup] = []
    /// Those of all backups, joined.
    private(set) var records: [BackupFormat.Record] = []
    /// Those of all heads.
    private(set) var contents: [Content] = []
    private(set) var isDamaged: Bool = false
    private var unopened: [UInt64] = []
    private var readParts: Set<String> = []
    private let readsAllVersions: Bool
    private let client: RoostClient

    /// Each code must be in the chain, or be that of a backup.
    init(of client: RoostClient, code: String, _ selection: BackupSelection, retired: Bool = false)
        async throws(Failure)
    {
        self.client = client
        readsAllVersions = retired && selection.readsEarlierVersions
        let (chain, listing) = (try await client.ownChain(), try await client.backupListing())
        // An interrupted change of the identity leaves a list that the new chain cannot open.
        let present: [BackupListing.Backup] = listing.backups.filter {
            !retired || chain.hasAdded(DeviceID($0.code) ?? 0, before: 0)
        }
        var codes: [String: RecoveryKeys] = [:]
        for one in [code] + selection.earlierCodes {
            let keys: RecoveryKeys = try chain.keys(ofTypedCode: one)
            let id: String = String(keys.own.device)
            let writers: [String] = present.filter { $0.code == id }.map(\.device)
            let old: [RetiredBackup] = retired ? try await RetiredBackup.all(of: client, code: one) : []
            guard keys.isListed(in: chain) || !writers.isEmpty || !old.isEmpty else {
                throw .invalid(
                    reason: "this code opens no backup of this account. If the server is being upgraded, try later")
            }
            codes[id] = keys
            for backup in old where selection.includes(backup.writer.rawValue) {
                guard readsAllVersions || !writers.contains(String(backup.writer)) else { continue }
                try await add(backup, of: chain.user, code: try RoostClient.code(typed: one))
            }
        }
        for listed in present.suffix(8) {
            let writer: DeviceID = DeviceID(listed.device) ?? 0
            guard selection.includes(writer.rawValue) else { continue }
            guard let keys = codes[listed.code] else {
                unopened.append(writer.rawValue)
                continue
            }
            let head: BackupFormat.Head? = try await OpenedBackups.load(listed.head, by: client) {
                try BackupHead.open($0, of: writer, in: chain, with: keys)
            }
            if let head { try await add(head, of: listed.device) } else { isDamaged = true }
        }
        guard selection.skipsDamage || !isDamaged else { throw .backupDamaged }
        // A thief chooses the time in a head, but not the order in which the nodes list the versions.
        let asListed: [[BackupFormat.Record]] = backups.map(\.records)
        backups.sort { $0.head.savedAtMs > $1.head.savedAtMs }
        let deletions: [UnmetDeletion] = backups.flatMap { $0.head.deletions ?? [] }
        let read: [[BackupFormat.Record]] =
            readsAllVersions
            ? BackupFormat.firstOfEach(asListed) : UnmetDeletion.apply(deletions, to: backups.map(\.records))
        records = BackupFormat.merge(read)
        contents = backups.flatMap(\.head.contents).map { Content(Array($0)) }
    }

    func summary(messages: Int) -> RoostClient.Recovery {
        RoostClient.Recovery(
            savedAt: backups.first.map { Date(milliseconds: $0.head.savedAtMs) },
            messages: messages, isDamaged: isDamaged, unopened: unopened,
            unsavedFiles: backups.reduce(0) { max($0, $1.head.unsavedFiles ?? 0) })
    }

    /// Adds the records, and notes that this device's next backup replaces these.
    func absorb(into history: History, _ contacts: ContactChanges) throws {
        var saved: BackupState = try history.value(BackupState.self, named: BackupState.name) ?? BackupState()
        // The operator may still repair a damaged backup, so it stays.
        (saved.absorbed, saved.digest) = (isDamaged ? [] : backups.map(\.device), nil)
        for backup in backups { saved.apps.merge(backup.head.apps) { newer, _ in newer } }
        try records.map(contacts.applied).forEach(BackupRecords(history, steady: contacts.steady).restore)
        try history.setValue(saved, named: BackupState.name)
    }

    /// Stores the lifetimes of the conversations, and the times of blocks. Returns those.
    func restoreSettings(in history: History, blocked: Set<String>) throws -> BlockTimes {
        for case .lifetimes(let lifetimes) in contents.reversed() {
            for one in lifetimes {
                try history.setLifetime(one.seconds, in: one.chat.text, changedAt: Int64(remote: one.changedAt))
            }
        }
        let savedAt: UInt64 = UInt64(clamping: backups.first?.head.savedAtMs ?? 0)
        // No device has saved since a restore, so none may have sent its lost messages again.
        if savedAt > 0, try Restores(history).hasDated(after: Int64(savedAt)) { try history.tell(.databaseRestored) }
        return try PastBlocks(history).recover(from: contents, savedAt: savedAt, blocked: blocked)
    }

    private mutating func add(_ retired: RetiredBackup, of user: UserName, code: RecoveryCode) async throws(Failure) {
        for version in retired.versions.suffix(readsAllVersions ? retired.versions.count : 1) {
            let head: BackupFormat.Head? = try await OpenedBackups.load(version.head, by: client) {
                try BackupHead.open($0, of: user, entries: retired.path, with: code)
            }
            if let head { try await add(head, of: String(retired.writer)) } else { isDamaged = true }
        }
    }

    private mutating func add(_ head: BackupFormat.Head, of device: String) async throws(Failure) {
        var backup: Backup = Backup(device: device, head: head)
        for part in head.parts where !readsAllVersions || !readParts.contains(part.id) {
            let records: [BackupFormat.Record]? = try await OpenedBackups.load(part.id, by: client, open: part.open)
            if records != nil { readParts.insert(part.id) }
            if let records { backup.records += LineIDs.renew(records) } else { isDamaged = true }
        }
        backups.append(backup)
    }

    /// `nil` if the file is gone or changed.
    static func load<Value: Decodable & Sendable>(
        _ name: String, by client: RoostClient, open: @Sendable ([UInt8]) throws -> [UInt8]
    ) async throws(Failure) -> Value? {
        guard let id = FileID(name) else { return nil }
        do {
            let bytes: [UInt8] = try await client.request(.GET, "/v1/media/\(id)")
            var hasher = FileHasher()
            hasher.update(bytes)
            return hasher.id() == id ? try JSONDecoder().decode(Value.self, from: Data(try open(bytes))) : nil
        } catch let failure as Failure {
            guard case .refused("MEDIA_GONE", _) = failure else { throw failure }
            return nil
        } catch {
            return nil
        }
    }
}

extension DeviceChain {
    func keys(ofTypedCode typed: String) throws(RoostClient.Failure) -> RecoveryKeys {
        try RoostClient.Failure.converting {
            try RoostClient.code(typed: typed).keys(of: user, identity: identity ?? [])
        }
    }
}
