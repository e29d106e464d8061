import Foundation
import NIOHTTP1
import RoostCore
import RoostDevice
import RoostEncryption
import RoostFiles

extension RoostClient {
    private struct LoadedBackup {
        let device: String
        let head: BackupFormat.Head
        var records: [BackupFormat.Record] = []
    }

    /// On a device that is logged in: links it with the recovery code, and brings back the history of all backups.
    /// Contacts see no new identity. After an interruption, call it again.
    ///
    /// The restored messages cause no events. It throws ``Failure/backupDamaged`` unless `skippingDamage` is set.
    public func recover(
        code typed: String, removingOtherDevices: Bool = false, skippingDamage: Bool = false
    ) async throws(Failure) -> Recovery {
        let (code, own) = (try RoostClient.code(typed: typed), try ownDevice())
        try await refreshKeys(of: own.user)
        let chain: DeviceChain = try ownChain()
        let keys = try Failure.converting { try code.keys(of: own.user, identity: chain.identity ?? []) }
        guard keys.isListed(in: chain) else { throw .wrongRecoveryCode }
        let (backups, isDamaged) = try await loadBackups(in: chain, with: keys)
        guard skippingDamage || !isDamaged else { throw .backupDamaged }
        let others = try await devices().filter {
            $0.isLinked && !$0.isCurrent && (removingOtherDevices || $0.addedAt == nil)
        }
        try await add(own.party, inPlaceOf: others.map { DeviceID($0.id) }, by: keys.own)
        if removingOtherDevices { try await endOtherLogins() }
        try await publish(prekey: keys.prekey.published, ofCode: keys.own.device)
        let records: [BackupFormat.Record] = BackupFormat.merge(backups.map(\.records))
        var saved: BackupState = try backupState()
        // The operator may still repair a damaged backup, so it stays.
        (saved.absorbed, saved.digest) = (isDamaged ? [] : backups.map(\.device), nil)
        for backup in backups { saved.apps.merge(backup.head.apps) { newer, _ in newer } }
        try step { step in
            try records.forEach(step.history.restore)
            try step.history.setValue(saved, named: BackupState.name)
            try restore(backups.map(\.head), with: keys, in: step.history)
        }
        try await wait(to: "publish this device's keys") { state == .ready }
        try step { step in
            for name in try step.history.witnesses() {
                try step.history.setValue(true, named: "witness \(name)")
                try step.history.write(.latestRequest(beforeMs: UInt64(clamping: try step.history.nodeTime)), to: name)
            }
        }
        return Recovery(
            savedAt: backups.first.map { Date(milliseconds: $0.head.savedAtMs) },
            messages: records.count { $0.content != nil }, isDamaged: isDamaged)
    }

    /// The code has removed the linked devices. Logins that were never linked end without the password.
    private func endOtherLogins() async throws(Failure) {
        for device in try await devices() where !device.isCurrent {
            do throws(Failure) {
                try await request(.DELETE, "/v1/devices/\(device.id)")
            } catch {
                guard case .refused("UNKNOWN_DEVICE", _) = error else { throw error }
            }
        }
    }

    /// A new device cannot know its latest backup. Its contacts know what the account has written since.
    func witness(_ content: Content, from user: UserName, in history: History) throws {
        if case .latestAnswer(let id) = content { try history.compare(latest: id, of: user.text) }
        guard case .latestRequest(let time) = content, let session = machine?.encryption, session.hasAccepted(user),
            !session.isBlocked(user), let id = try history.latestMessage(of: user.text, before: time)
        else { return }
        try history.write(.latestAnswer(id), to: user.text)
    }

    private func restore(_ heads: [BackupFormat.Head], with keys: RecoveryKeys, in history: History) throws {
        let contents: [Content] = heads.flatMap(\.contents).map { Content(Array($0)) }
        for case .lifetimes(let lifetimes) in contents.reversed() {
            for one in lifetimes {
                try history.setLifetime(one.seconds, in: one.chat.text, changedAt: Int64(remote: one.changedAt))
            }
        }
        // Messages that wait for another device of the account come here too.
        for id in machine?.encryption.unreadIDs ?? [] where try history.hasRead(id) { machine?.forget(id) }
        for user in heads.flatMap(\.accepted).compactMap({ UserName($0) }) { machine?.accept(user) }
        machine?.recover(with: keys, trust: contents, now: now)
        try history.dismissNotices { notice in
            guard case .membersUnconfirmed(let name) = notice, let group = Address(name) else { return false }
            return machine?.encryption.keys.members(of: group)?.isAgreed == true
        }
        for conversation in try history.conversations() { history.emit(.conversation(conversation)) }
    }

    /// The latest first.
    private func loadBackups(in chain: DeviceChain, with keys: RecoveryKeys) async throws(Failure) -> (
        [LoadedBackup], isDamaged: Bool
    ) {
        var (loaded, isDamaged) = ([LoadedBackup](), false)
        for listed in try await backupListing().backups.filter({ $0.code == String(keys.own.device) }).suffix(8) {
            let head: BackupFormat.Head? = try await load(backupFile: listed.head) {
                try BackupHead.open($0, of: DeviceID(listed.device) ?? 0, in: chain, with: keys)
            }
            guard let head else {
                isDamaged = true
                continue
            }
            var backup = LoadedBackup(device: listed.device, head: head)
            for part in head.parts {
                let records: [BackupFormat.Record]? = try await load(backupFile: part.id) {
                    try Primitives.open($0, key: SecretBytes(Array(part.key)), aad: [])
                }
                if let records { backup.records += records } else { isDamaged = true }
            }
            loaded.append(backup)
        }
        return (loaded.sorted { $0.head.savedAtMs > $1.head.savedAtMs }, isDamaged)
    }

    /// `nil` if the file is gone or changed.
    private func load<Value: Decodable>(backupFile name: String, open: ([UInt8]) throws -> [UInt8])
        async throws(Failure) -> Value?
    {
        guard let id = FileID(name) else { return nil }
        do {
            let bytes: [UInt8] = try await request(.GET, "/v1/media/\(id)")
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
