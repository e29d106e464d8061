import RoostConsensus
import RoostCore

/// A change to an account, as a value that can be sent and retried.
public enum AccountChange: RegisterChange, Equatable, Sendable {
    /// Create the account.
    case create(Account)
    /// Add a device, or give a known one a new token.
    case putDevice(Account.Device)
    /// Remove a device and add another one.
    case replaceDevice(DeviceID, with: Account.Device)
    /// Rename a device.
    case renameDevice(DeviceID, DeviceName)
    /// Remove a device.
    case removeDevice(DeviceID)
    /// Note that a device has connected, and remove devices that have been idle for too long.
    case visit(DeviceID, wallTime: WallTime, idleDays: Int, afterRewindAt: WallTime = 0)
    /// Change the password, provided that it is still the one that was checked. If a device is given, remove all
    /// others.
    case setPassword(from: PasswordRecord, to: PasswordRecord, keepingOnly: DeviceID?)
    /// Apply a change, provided that the password is still the one that was checked.
    indirect case provided(password: PasswordRecord, AccountChange)
    /// An operator removes a device.
    case logOut(DeviceID)
    /// An operator removes all devices, and replaces the password.
    case takeBack(PasswordRecord)
    /// Edit the profile.
    case edit(ProfileEdit)
    /// Begin to claim a handle.
    case beginClaim(HandleClaim)
    /// Complete a claim: the handle now belongs to the account.
    case confirmClaim(HandleClaim)
    /// Drop a claim, whether complete or not.
    case dropClaim(HandleClaim)
    /// Disable or enable the account.
    case setDisabled(Bool)
    /// Begin to delete the account.
    case close
    /// Complete the deletion. May only be requested after ``close`` was decided.
    case delete

    /// Why a change was refused. The raw value goes through the register.
    public enum Refusal: UInt8, Error, Equatable, Sendable, CaseIterable {
        /// The name is taken.
        case exists = 1
        /// There is no account with this name, or it was deleted.
        case unknown = 2
        /// The account has the maximum number of devices.
        case tooManyDevices = 3
        /// The account has no such device.
        case unknownDevice = 4
        /// The stored account could not be read.
        case unreadable = 5
        /// The password has changed since it was checked.
        case passwordChanged = 6
        /// The claim is no longer pending, because a later one replaced it.
        case claimGone = 7
        /// The account is disabled.
        case disabled = 8
    }

    /// Decides on the stored account; empty bytes mean that there is none.
    public func apply(to current: [UInt8]) -> RegisterDecision {
        if case .create(let account) = self {
            let value = account.encode()
            // A restarted round may find the result of its own first attempt, recognisable by the random salt.
            if current == value { return .keep }
            return current.isEmpty ? .write(value) : .refuse(reason: Refusal.exists.rawValue)
        }
        guard !current.isEmpty else { return .refuse(reason: Refusal.unknown.rawValue) }
        do throws(ByteReaderError) {
            var account = try Account(decoding: current)
            if let refusal = change(&account) { return .refuse(reason: refusal.rawValue) }
            let value = account.encode()
            return value == current ? .keep : .write(value)
        } catch {
            return .refuse(reason: Refusal.unreadable.rawValue)
        }
    }

    /// Applies the change to an existing account. Returns the reason if that is not possible.
    private func change(_ account: inout Account) -> Refusal? {
        guard account.state == .active || isForAnyState else {
            return account.state == .disabled ? .disabled : .unknown
        }
        switch self {
        case .create: return .exists
        case .putDevice(let device): return account.put(device) ? nil : .tooManyDevices
        case .replaceDevice(let old, let device): return account.replace(old, with: device) ? nil : .unknownDevice
        case .renameDevice(let device, let name): return account.rename(device, to: name) ? nil : .unknownDevice
        case .removeDevice(let device), .logOut(let device): return account.remove(device) ? nil : .unknownDevice
        case .visit(let device, let now, let idleDays, let rewoundAt):
            account.renewVisits(at: rewoundAt)
            account.visit(by: device, wallTime: now, idleDays: idleDays)
        case .setPassword(let old, let new, let device):
            guard account.password == old || account.password == new else { return .passwordChanged }
            account.password = new
            if let device { account.removeDevices(except: device) }
        case .provided(let password, let inner):
            return account.password == password ? inner.change(&account) : .passwordChanged
        case .takeBack(let password):
            guard account.state == .active || account.state == .disabled else { return .unknown }
            account.password = password
            for device in account.devices { _ = account.remove(device.id) }
        case .edit(let edit): edit.apply(to: &account.profile)
        case .beginClaim(let claim): account.begin(claim)
        case .confirmClaim(let claim): return account.confirm(claim) ? nil : .claimGone
        case .dropClaim(let claim): account.drop(claim)
        case .setDisabled(let isDisabled): return account.setDisabled(isDisabled) ? nil : .unknown
        case .close: account.close()
        case .delete: return account.delete() ? nil : .unknown
        }
        return nil
    }

    /// Whether the change also applies to accounts that are disabled or being deleted.
    private var isForAnyState: Bool {
        switch self {
        case .setDisabled, .logOut, .takeBack, .close, .delete: true
        // A claim from before the account was disabled must still be completed or dropped.
        case .confirmClaim, .dropClaim: true
        case .create, .putDevice, .replaceDevice, .renameDevice, .removeDevice, .visit, .setPassword, .edit,
            .beginClaim, .provided:
            false
        }
    }
}
