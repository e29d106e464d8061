import Foundation
import NIOHTTP1
import RoostConnection
import RoostCore
import RoostDevice
import RoostEncryption

extension RoostClient {
    struct DeviceList: Decodable {
        struct Entry: Decodable {
            let device: String
            let name: String
            let addedAtMs: String
        }

        let devices: [Entry]
        /// The nodes' word. A device that is logged in trusts only the chain.
        let linked: [String]?

        /// Includes linked devices that the nodes do not list: they could hide one that still gets keys.
        func devices(linked: [DeviceID], current: DeviceID? = nil) -> [Device] {
            let listed = devices.compactMap { DeviceID($0.device) }.filter { !$0.isRecoveryCode }
            return (listed + linked.filter { !listed.contains($0) }).map { id in
                let entry = devices.first { $0.device == String(id) }
                return Device(
                    id: id.rawValue, name: entry?.name ?? "",
                    addedAt: entry.map { Date(milliseconds: Int64(remote: UInt64($0.addedAtMs) ?? 0)) },
                    isCurrent: id == current, isLinked: linked.contains(id))
            }
        }
    }

    /// The devices of this account, oldest first.
    public func devices() async throws(Failure) -> [Device] {
        let list = try await request(.GET, "/v1/devices", as: DeviceList.self)
        try await refreshKeys(of: try RoostClient.userName(try credentials().user))
        return list.devices(linked: linkedDevices, current: login.credentials?.device)
    }

    /// Gives a device of this account another name.
    public func renameDevice(_ id: Device.ID, to name: String) async throws(Failure) {
        try await request(.PATCH, "/v1/devices/\(id)", ["name": name])
    }

    /// Removes another device. Contacts stop encrypting for it.
    public func removeDevice(_ id: Device.ID, password: String) async throws(Failure) {
        guard id != deviceID else { throw .invalid(reason: "this is the current device: log out instead") }
        if DeviceID(id).isRecoveryCode, try ownChain().recoveryCode?.device == DeviceID(id) {
            return try await removeRecoveryCode(password: password)
        }
        if try await devices().contains(where: { $0.id == id && $0.isLinked }) {
            guard state == .ready else { throw .notLinked }
            try await changeDevices(password: password) { try machine?.removeDevice(DeviceID(id)) }
        } else {
            try await request(.DELETE, "/v1/devices/\(id)", ["password": password])
        }
    }

    /// On a new device: returns a code that is valid for 10 minutes. The person types or scans it on a device that is
    /// linked already, which calls ``linkDevice(code:)``.
    public func startLinking() async throws(Failure) -> String {
        try await wait(to: "start linking") { state == .ready || state == .needsLink }
        // A new code must not replace the one with which this device was added meanwhile.
        if state == .needsLink { try await refreshKeys(of: try ownChain().user) }
        guard state == .needsLink else { throw .invalid(reason: "this device is linked already") }
        if deviceChanges.link != .offered { deviceChanges.link = nil }
        guard let code = try step({ _ in machine?.startLinking(now: now) }) else { throw .notLoggedIn }
        try await wait(to: "start linking") { deviceChanges.link != nil || state == .ready }
        if case .failed(let reason) = deviceChanges.link { throw .invalid(reason: reason) }
        return code.shown
    }

    /// On a new device: returns when another device has taken the code of ``startLinking()``.
    public func waitUntilLinked() async throws(Failure) {
        try await wait(to: "link this device", timeout: .nanoseconds(LinkCode.lifetime.nanoseconds) + .seconds(30)) {
            if state == .ready { return true }
            if case .failed(let reason) = deviceChanges.link { throw Failure.invalid(reason: reason) }
            return false
        }
    }

    /// Adds the new device that shows this code, and returns its id. Warn the person first: it will read all their
    /// messages. Linked devices that are logged out, such as one that the new device has replaced, are removed first.
    @discardableResult
    public func linkDevice(code typed: String) async throws(Failure) -> Device.ID {
        _ = try credentials()
        guard state == .ready else { throw .notLinked }
        let code: LinkCode
        do {
            code = try LinkCode(typed: typed)
        } catch {
            throw .invalid(reason: "this is not a code: it has 20 characters, which are letters and 2 to 7")
        }
        for device in try await devices() where device.isLinked && !device.isCurrent && device.addedAt == nil {
            try await changeDevices { try machine?.removeDevice(DeviceID(device.id)) }
        }
        try await changeDevices { try machine?.addDevice(code: code) }
        guard let added = deviceChanges.answered else { throw .notLinked }
        return added
    }

    /// On a new device, if all others are lost: removes them and makes new keys for the account. Contacts are warned,
    /// and messages that were encrypted for the old devices cannot be read.
    public func startNewIdentity(password: String) async throws(Failure) {
        try await changeDevices(password: password) { try machine?.beginIdentity() }
        try await wait(to: "publish this device's keys") { state == .ready }
    }

    private var linkedDevices: [DeviceID] { machine?.encryption.keys.ownChain.readers.map(\.id) ?? [] }

    func changeDevices(password: String? = nil, _ begin: () throws -> Void) async throws(Failure) {
        try await wait(to: "change the devices") { machine?.isOnline == true && !deviceChanges.isChanging }
        deviceChanges.isChanging = true
        deviceChanges.password = password
        deviceChanges.outcome = nil
        defer {
            deviceChanges.isChanging = false
            deviceChanges.password = nil
        }
        try step { _ in try begin() }
        try await wait(to: "confirm the change of the devices") { deviceChanges.outcome != nil }
        try deviceChanges.outcome?.get()
    }
}
