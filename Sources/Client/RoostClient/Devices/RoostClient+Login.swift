import Foundation
import NIOHTTP1
import RoostConnection
import RoostCore
import RoostDevice
import RoostEncryption

private struct GrantedPass: Decodable {
    /// Nodes up to release 0.7 give none.
    let devicePass: String?
}

extension RoostClient {
    /// Creates an account with this device as its first. Returns when others can write to it.
    public func register(name: String, password: String, deviceName: String = "") async throws(Failure) {
        try await register(name: name, password: password, deviceName: deviceName, invitation: nil)
    }

    /// Creates an account with an invitation: its link or its code. The account joins the invitation's groups.
    public func register(name: String, password: String, deviceName: String = "", invitation: String?)
        async throws(Failure)
    {
        if user == name { throw .nameTaken }
        var request = LoginRequest(name, password, deviceName)
        request.session = true
        request.invitation = invitation
        try await authenticate("/v1/users", request)
    }

    /// Logs this device in. If it is logged in as `name` already, this does nothing and needs no network.
    ///
    /// Afterwards ``state`` is ``State/needsLink`` if the account has other devices: see ``startLinking()``. After
    /// ``Failure/tooManyDevices(_:)``, pass the device to log out as `replacing`.
    public func logIn(
        name: String, password: String, deviceName: String = "", replacing: Device.ID? = nil
    ) async throws(Failure) {
        if user == name, store != nil { return }
        var request = LoginRequest(name, password, deviceName)
        request.devicePass = login.pass
        if let device = login.device {
            request.device = String(device)
            do {
                return try await authenticate("/v1/sessions", request)
            } catch {
                guard case .refused("UNKNOWN_DEVICE", _) = error else { throw error }
            }
        }
        request.device = nil
        request.replace = replacing.map { String($0) }
        try await authenticate("/v1/sessions", request)
    }

    private func authenticate(_ path: String, _ request: LoginRequest) async throws(Failure) {
        let name = try RoostClient.userName(request.name)
        guard store != nil else { throw .closed }
        if let owner = login.owner, owner != name.text { throw .otherAccount(user: owner) }
        guard !deviceChanges.isLoggingIn else { throw .invalid(reason: "this device is logging in: wait for that") }
        deviceChanges = DeviceChanges(isLoggingIn: true)
        defer { deviceChanges.isLoggingIn = false }

        let answer = try await post(request, to: path)
        guard answer.isSuccess else {
            guard case .refused("TOO_MANY_DEVICES", _) = Failure(answer) else { throw Failure(answer) }
            let list: DeviceList = try RoostClient.decode(DeviceList.self, from: answer.body)
            throw .tooManyDevices(list.devices(linked: (list.linked ?? []).compactMap { DeviceID($0) }))
        }
        let granted = try RoostClient.decode(Credentials.self, from: answer.body)
        let pass: String? = try RoostClient.decode(GrantedPass.self, from: answer.body).devicePass
        if login.owner != nil, granted.device != login.device {
            try await Succession.refuseFormerHistory(of: name.text, token: granted.token, in: self)
        }
        try step { step in
            if granted.device != login.device {
                try step.history.forgetDevice()
                try Succession.noteLogin(in: step.history, at: now.wallTime)
                let random = GeneratedRandomness(SystemRandomNumberGenerator())
                machine = try DeviceMachine(user: name, device: granted.device, random: random)
                machine?.showsUnencrypted = try step.history.hasFormerState
                machine?.watch(network.watched)
            }
            try step.history.dismissNotices { if case .loggedOut = $0 { true } else { $0 == .databaseLost } }
            try change(to: Login(owner: name.text, device: granted.device, token: granted.token, pass: pass), in: step)
        }
        connect()
        try await wait(to: "publish this device's keys") { state == .ready || state == .needsLink }
        await AccountWatch.settle(self)
    }

    /// A linked device gets a new token only for its signature of the nodes' challenge.
    private func post(_ request: LoginRequest, to path: String) async throws(Failure) -> HTTPAnswer {
        struct Refusal: Decodable { let challenge: Data? }
        let answer = try await RoostClient.exchange(.POST, path, request, token: nil, nodes: network.nodes)
        guard request.device != nil, case .refused("UNKNOWN_DEVICE", _) = Failure(answer),
            let challenge = try RoostClient.decode(Refusal.self, from: answer.body).challenge
        else { return answer }
        var signed = request
        let signature = try step { _ in try machine?.encryption.keys.own.signLogin(challenge: Array(challenge)) }
        signed.signature = signature.map { Data($0) }
        return try await RoostClient.exchange(.POST, path, signed, token: nil, nodes: network.nodes)
    }

    /// Removes this device from the account, and deletes its keys, its history and its unsent messages.
    ///
    /// Without any device, the account needs its recovery code, or a new identity. So this throws
    /// ``Failure/lastDevice`` unless `evenIfLastDevice` is set. To keep the keys, call ``close()`` instead.
    public func logOut(evenIfLastDevice: Bool = false) async throws(Failure) {
        if let device = deviceID {
            let isLinked = state == .ready
            let others = try await devices().filter { $0.isLinked && !$0.isCurrent && $0.addedAt != nil }
            if isLinked, others.isEmpty, !evenIfLastDevice { throw .lastDevice }
            if others.isEmpty { try await backUp(checkingFiles: true) }
            do {
                if isLinked, !others.isEmpty || hasRecoveryCode {
                    try await changeDevices { try machine?.removeDevice(DeviceID(device)) }
                } else {
                    try await request(.DELETE, "/v1/sessions")
                }
            } catch {
                // The node may close the connection of the removed device before it answers.
                guard login.credentials == nil else { throw error }
            }
        }
        try forgetAccount()
    }

    /// Deletes everything on this device.
    func forgetAccount() throws(Failure) {
        disconnect(reason: "not logged in")
        try read { history in
            try history.removeEverything()
            try history.tidyReports()
        }
        removeUnusedCopies()
        login = Login()
        network.watched = []
        eventLog.dropContent()
        updateState()
        try Failure.converting { try store?.scrub() }
        try Failure.converting { try FileKeeper.sweep(self) }
    }

    /// The nodes no longer accept this device. They must not be able to delete its history that way.
    func loseLogin(reason: String, keepsKeys: Bool) {
        guard login.credentials != nil else { return }
        disconnect(reason: reason)
        login.token = nil
        backgroundStep { step in
            if !keepsKeys {
                machine = nil
                try step.history.forgetDevice()
            }
            try change(
                to: Login(owner: login.owner, device: keepsKeys ? login.device : nil, pass: login.pass), in: step)
            try step.history.tell(.loggedOut(reason: reason))
        }
    }

    private func change(to new: Login, in step: Step) throws {
        try new.save(in: step.history)
        step.afterCommit { self.login = new }
    }

    func credentials() throws(Failure) -> Credentials {
        guard store != nil else { throw .closed }
        guard let credentials = login.credentials else { throw .notLoggedIn }
        return credentials
    }

    func updateState() {
        if login.credentials == nil {
            state = .loggedOut
        } else if let isReady = machine?.encryption.isReady {
            state = isReady ? .ready : deviceChanges.needsLink ? .needsLink : .preparing
        }
    }
}
