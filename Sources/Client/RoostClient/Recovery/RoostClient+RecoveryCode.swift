import Foundation
import NIOHTTP1
import RoostConnection
import RoostCore
import RoostDevice
import RoostEncryption

extension RoostClient {
    /// Whether the account has a recovery code, as far as this device knows.
    public var hasRecoveryCode: Bool { machine?.encryption.keys.ownChain.recoveryCode != nil }

    /// Makes a recovery code, which replaces an earlier one. Show it to the person: no device stores it. Then call
    /// ``backUp()``, because the new code opens no earlier backup. Those of removed devices are retired: show
    /// ``backups()`` first.
    public func makeRecoveryCode(password: String) async throws(Failure) -> String {
        guard state == .ready else { throw .notLinked }
        var random = GeneratedRandomness(SystemRandomNumberGenerator())
        let code = RecoveryCode(random: &random)
        let loggedOut: [DeviceID] = try await devices().filter { $0.addedAt == nil }.map { DeviceID($0.id) }
        let chain: DeviceChain = try ownChain()
        let keys = try Failure.converting { try code.keys(of: chain.user, identity: chain.identity ?? []) }
        let old: [DeviceID] = chain.devices.map(\.id).filter(\.isRecoveryCode)
        try await add(keys.own.party, inPlaceOf: old + loggedOut, by: try ownDevice(), password: password)
        try await publish(prekey: keys.prekey.published, ofCode: keys.own.device)
        try confirmRecoveryCode(keys.own.device.rawValue)
        return code.shown
    }

    /// Lets this device save for a code that another device has made. Ask the person first: a thief may have made it.
    /// The id is that of ``Notice/deviceAdded(_:)`` or ``BackupStatus/unconfirmedCode``.
    public func confirmRecoveryCode(_ id: Device.ID) throws(Failure) {
        guard try ownChain().recoveryCode?.device.rawValue == id else { throw .wrongRecoveryCode }
        try read {
            try $0.setValue(String(id), named: BackupState.knownCodeName)
            try $0.dismiss(.deviceAdded(id))
        }
    }

    /// The same by the code itself, which shows that no thief has replaced it. Call ``backupStatus()`` first.
    public func confirmRecoveryCode(typed: String) throws(Failure) {
        let keys: RecoveryKeys = try ownChain().keys(ofTypedCode: typed)
        try confirmRecoveryCode(keys.isListed(in: try ownChain()) ? keys.own.device.rawValue : 0)
    }

    /// Release 0.7 has stored only the code for which it has saved.
    func unconfirmedCode() throws(Failure) -> Device.ID? {
        guard let id = try ownChain().recoveryCode?.device.rawValue else { return nil }
        var known: String? = try read { try $0.value(String.self, named: BackupState.knownCodeName) }
        if known == nil { known = try backupState().code }
        return known == String(id) ? nil : id
    }

    /// Ends the recovery code, and retires the backups of all devices: the nodes delete them after 14 days.
    public func removeRecoveryCode(password: String) async throws(Failure) {
        try await refreshKeys(of: try ownDevice().user)
        guard let code = try ownChain().recoveryCode else { return }
        try await changeDevices(password: password) { try machine?.removeDevice(code.device) }
    }

    /// On a linked device: sets a new password without the old one. For three days, that password can then neither
    /// end the recovery code nor delete the account.
    public func resetPassword(to password: String) async throws(Failure) {
        guard state == .ready, case let own = try ownDevice() else { throw .notLinked }
        try await AccountWatch.setPassword(of: self) { try await own.set(password, token: $0, at: $1) }
    }

    /// Sets a new password with the recovery code. Then log in, and call
    /// ``recover(code:removingOtherDevices:skippingDamage:)``.
    public static func resetPassword(
        of name: String, recoveryCode: String, to password: String, at nodes: [String]
    ) async throws(Failure) {
        _ = try await OwnPassword.set(password, of: name, recoveryCode: recoveryCode, at: nodes)
    }

    static func code(typed: String) throws(Failure) -> RecoveryCode {
        do {
            return try RecoveryCode(typed: typed)
        } catch {
            throw .invalid(reason: "\(error.reason): compare it with your copy")
        }
    }

    func ownDevice() throws(Failure) -> OwnDevice {
        guard let own = machine?.encryption.keys.own else { throw .notLoggedIn }
        return own
    }

    func ownChain() throws(Failure) -> DeviceChain {
        guard let chain = machine?.encryption.keys.ownChain else { throw .notLoggedIn }
        return chain
    }

    func publish(prekey: [UInt8], ofCode id: DeviceID) async throws(Failure) {
        try await request(.PUT, "/v1/me/prekey", ["prekey": Data(prekey).base64EncodedString(), "code": String(id)])
    }

    /// Changes the chain in one request, and fetches it.
    func add(_ party: DeviceParty, inPlaceOf others: [DeviceID], by signer: OwnDevice, password: String? = nil)
        async throws(Failure)
    {
        struct Change: Encodable {
            let entries: [Data]
            let password: String?
        }
        let chain: DeviceChain = try ownChain()
        guard chain.devices.count(where: { $0.id != party.device }) - others.count < DeviceChain.devicesMax else {
            throw .invalid(reason: "an account has room for a recovery code and five devices: remove a device")
        }
        let entries = try Failure.converting { try chain.entries(removing: others, adding: party, by: signer) }
        guard !entries.isEmpty else { return }
        let change = Change(entries: entries.map { Data($0) }, password: password)
        try await request(.PUT, "/v1/me/keys/\(chain.entries.count)", change)
        try await refreshKeys(of: chain.user)
    }
}

extension RoostClient.Failure {
    /// The recovery code belongs to another account, or was replaced.
    public static let wrongRecoveryCode = Self.refused(
        code: "WRONG_RECOVERY_CODE",
        text: "this is not the recovery code of this account: check the name, and use your latest code")

    /// The server has changed or lost a file of a backup. Nothing was restored.
    public static let backupDamaged = Self.refused(
        code: "BACKUP_DAMAGED", text: "the server has changed or lost a part of your backup: tell its operator")
}

extension OwnDevice {
    /// Sets a password by the signature of a device or a code.
    func set(_ password: String, token: String?, at nodes: [NodeAddress])
        async throws(RoostClient.Failure) -> HTTPAnswer
    {
        struct Answer: Decodable { let challenge: Data }
        var body: [String: String] = ["name": user.text, "device": String(device)]
        let first: HTTPAnswer = try await RoostClient.exchange(.POST, "/v1/recovery", body, token: token, nodes: nodes)
        guard first.isSuccess else { throw RoostClient.Failure(first) }
        let challenge = Array(try RoostClient.decode(Answer.self, from: first.body).challenge)
        let signature: [UInt8] = try RoostClient.Failure.converting {
            try sign(password: password, challenge: challenge)
        }
        body["password"] = password
        body["signature"] = Data(signature).base64EncodedString()
        let second: HTTPAnswer = try await RoostClient.exchange(.POST, "/v1/recovery", body, token: token, nodes: nodes)
        guard second.isSuccess else { throw RoostClient.Failure(second) }
        return second
    }
}
