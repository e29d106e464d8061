import Foundation
import HTTPTypes
import Hummingbird
import RoostCore
import RoostRegisters
import RoostTransport
import RoostTyping

/// `/v1/users` and `/v1/sessions`: accounts and their logged-in devices.
package struct AccountResources: ClientFeature {
    let access: AccountAccess
    let passwords: PasswordCheck
    let linked: LinkedDevices
    let admission: Admission

    struct NewUser: Decodable {
        let name: String
        var password: String?
        /// The code or the link of an invitation.
        var invitation: String?
        /// For operators: nobody can log in until a reset link is used.
        var withoutPassword: Bool?
        /// For operators.
        var displayName: String?
        /// Whether to log in a first device at once.
        var session: Bool?
        /// The user's name for that device.
        var deviceName: String?
    }

    struct NewSession: Decodable {
        let name: String
        let password: String
        /// An existing device of the account, which gets a new token.
        var device: String?
        /// That device's signature of a challenge, if it is linked and has lost its token.
        var signature: Data?
        /// An existing device of the account, which the new one replaces.
        var replace: String?
        /// Whether the node chooses that device, if the account has no room.
        var makeRoom: Bool?
        /// From the answer to this client's last login.
        var devicePass: String?
        /// The user's name for the device.
        var deviceName: String?
    }

    struct User: ResponseEncodable {
        let user: String
        let device: String?
        let token: String?
        let devicePass: String?
        let inviter: String?
        let groupsNotJoined: [String]?
    }

    struct Session: ResponseEncodable {
        let user: String
        /// A decimal string, because JavaScript's integers are exact only up to 2^53.
        let device: String
        let token: String
        let devicePass: String
        /// The device that the node has chosen to make room.
        var replaced: String?
    }

    package init(admission: Admission, signOn: SignOn? = nil, hasApp: Bool = false) {
        (self.admission, access) = (admission, admission.access)
        let tickets: SignOnAccess = SignOnAccess(settings: signOn, accounts: admission.access, hasApp: hasApp)
        passwords = PasswordCheck(
            passwords: admission.random, access: admission.access, signOn: signOn != nil || hasApp ? tickets : nil)
        linked = LinkedDevices(keys: KeyAccess(registers: admission.registers), passwords: passwords)
    }

    package var routes: [Route] {
        [
            Route("/v1/users", [(.post, createUser)]),
            Route("/v1/sessions", [(.post, createSession), (.delete, deleteSession)]),
        ]
    }

    // MARK: Accounts

    /// `POST /v1/users`
    func createUser(_ request: Request, _ context: ResourceContext) async throws -> Response {
        guard admission.takesPasswords else { throw Denial.passwordsOff }
        return try await create(request, context, isByOperator: false)
    }

    /// Operators create accounts without a limit, whatever the mode of sign-up is.
    package func create(_ request: Request, _ context: ResourceContext, isByOperator: Bool) async throws -> Response {
        let body = try await RequestBody.decode(NewUser.self, request, context)
        guard body.password != nil || isByOperator && body.withoutPassword == true else {
            throw Denial.badRequest("password is missing")
        }
        guard let name = UserName(body.name) else { throw Denial.badUserName }
        let password: Password? = try body.password.map { try Password(new: $0) }
        let deviceName = try AccountResources.deviceName(body.deviceName)
        guard let shown = DisplayName(isByOperator ? body.displayName ?? "" : "") else {
            throw Denial.badDisplayName
        }
        let session = body.session == true ? newToken(for: name, device: nil, called: deviceName) : nil
        var pass: DevicePass?
        func make() async throws(Denial) -> Account {
            let record: PasswordRecord
            if let password {
                record = try await admission.random.newRecord(
                    of: password, client: .address(context.clientAddress.limitKey))
            } else {
                record = .unset(salt: admission.random.randomBytes(16))
            }
            let devices: [Account.Device] = session.map { [$0.device] } ?? []
            let account: Account = Account(
                name: name, password: record, devices: devices, profile: Profile(displayName: shown))
            pass = session.map { DevicePass(for: $0.token, of: account) }
            return account
        }
        var welcome = Admission.Welcome()
        if isByOperator {
            try await admission.create(name, make)
        } else {
            welcome = try await admission.signUp(name, invitation: body.invitation, from: context.clientAddress, make)
        }
        let user = User(
            user: name.text, device: session.map { String($0.token.device) }, token: session?.token.text,
            devicePass: pass?.text, inviter: welcome.inviter,
            groupsNotJoined: welcome.groupsNotJoined.isEmpty ? nil : welcome.groupsNotJoined)
        return try .uncached(user, status: .created, request, context)
    }

    // MARK: Sessions

    /// `POST /v1/sessions`
    func createSession(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let body = try await RequestBody.decode(NewSession.self, request, context)
        let known = try AccountResources.device(body.device, field: "device")
        let replaced = try AccountResources.device(body.replace, field: "replace")
        guard known == nil || replaced == nil else {
            throw Denial.badRequest("device and replace exclude each other: give only one")
        }
        guard body.makeRoom != true || known ?? replaced == nil else {
            throw Denial.badRequest("makeRoom excludes device and replace: give only one")
        }
        let deviceName = try AccountResources.deviceName(body.deviceName)
        // No account can have such a name, and that is no secret.
        guard let name = Typed.name(body.name) else { throw Denial.wrongCredentials }

        let found = try await access.account(named: name)
        let tries = AccountResources.tries(of: request, for: name, found, known, from: context.clientAddress.limitKey)
        let pass: DevicePass? = found.flatMap { DevicePass(body.devicePass ?? "", of: $0) }
        let attempt: DevicePass.Attempt? = pass?.use(from: context.clientAddress.limitKey, within: access.limits)
        do throws(Denial) {
            try await passwords.logIn(
                body.password, to: found, counting: attempt?.key ?? tries.key, client: attempt?.client ?? tries.client)
        } catch {
            if error.isTemporary { attempt?.giveBack(to: access.limits) }
            throw error
        }
        guard let account = found else { throw Denial.wrongCredentials }
        guard account.state == .active else { throw Denial.accountDisabled }
        if let known {
            guard let old = account.devices.first(where: { $0.id == known }) else { throw Denial.unknownDevice }
            try await linked.allowRenewing(
                old, of: account, token: AccountAccess.token(of: request), signature: Array(body.signature ?? Data()))
        }

        let (token, device) = newToken(for: account.name, device: known, called: deviceName)
        let spare: DeviceID? = body.makeRoom == true ? try await linked.spare(of: account) : nil
        do {
            try await admit(device, to: account, inPlaceOf: replaced ?? spare, by: body.password)
        } catch let denial as Denial
            where body.makeRoom == true && [.tooManyDevices, .unknownDevice].contains(denial.code)
        {
            // Another login has taken the place. The client repeats its request.
            throw Denial.overloaded
        }
        var session: Session = answer(token, of: account)
        session.replaced = spare.map { String($0) }
        return try .uncached(session, status: .created, request, context)
    }

    /// Adds a device within the rules of the provider, if there is one. `proof` is the checked password or ticket.
    private func admit(_ device: Account.Device, to account: Account, inPlaceOf replaced: DeviceID?, by proof: String)
        async throws
    {
        guard let signOn = passwords.signOn, let settings = signOn.settings else {
            return try await add(device, to: account, inPlaceOf: replaced)
        }
        let ticket: SignOnTicket? = signOn.ticket(in: proof)
        if let replaced, let ticket, !signOn.mayConfirm(ticket),
            try await linked.all(of: account.name).contains(replaced)
        {
            throw Denial.ticketConfirmsNothing
        }
        try await SignOnLogins(settings: settings, accounts: access).admit(device, to: account, by: ticket) {
            try await add(device, to: account, inPlaceOf: replaced)
        }
    }

    /// Adds a device, or renews the token of an existing one. If there are too many, the error lists them.
    /// `account` has the password that was checked: a login that waits for its hash must not outlast that password.
    func add(_ device: Account.Device, to account: Account, inPlaceOf replaced: DeviceID?) async throws(Denial) {
        var change = AccountChange.putDevice(device)
        if let replaced { change = .replaceDevice(replaced, with: device) }
        do throws(Denial) {
            try await access.change(account.name, .provided(password: account.password, change))
        } catch {
            if error == .changedMeanwhile { throw .wrongCredentials }
            guard error.code == .tooManyDevices else { throw error }
            throw .tooManyDevices(listing: account.devices, linked: try await linked.all(of: account.name))
        }
    }

    /// The keys that count login attempts and select the client's queue.
    ///
    /// Other clients at the same address, for example behind the same proxy, can use up the attempts of that address.
    /// So each known device has attempts of its own. It is identified by its token, which is secret, or by its id,
    /// which only the people it has written to know.
    private static func tries(
        of request: Request, for name: UserName, _ account: Account?, _ device: DeviceID?, from address: IPAddress
    ) -> (key: LimitKey, client: LimitKey) {
        if let token = AccountAccess.token(of: request), account?.isToken(token) == true {
            let key = LimitKey.device(name, token.device)
            return (key, key)
        }
        if let device, account?.devices.contains(where: { $0.id == device }) == true {
            return (.knownDevice(name, device, from: address), .address(address))
        }
        return (.login(name, from: address), .address(address))
    }

    /// `DELETE /v1/sessions`
    func deleteSession(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let caller = try await access.caller(of: request)
        do {
            try await access.change(caller.name, .removeDevice(caller.device))
        } catch Denial.unknownDevice {
            // Another request has just removed the device: the result is the same.
        }
        return Response(status: .noContent)
    }

    // MARK: Devices and secrets

    static func device(_ text: String?, field: String) throws(Denial) -> DeviceID? {
        guard let text else { return nil }
        guard let device = DeviceID(text) else { throw .badRequest("\(field) must be a decimal number") }
        return device
    }

    static func deviceName(_ text: String?) throws(Denial) -> DeviceName {
        guard let name = DeviceName(text ?? "") else { throw .badDeviceName }
        return name
    }

    func newToken(
        for user: UserName, device: DeviceID?, called name: DeviceName
    ) -> (token: AccessToken, device: Account.Device) {
        let random = passwords.passwords
        var id = device ?? DeviceID(max(1, random.randomNumber()))
        if device == nil, id.isRecoveryCode { id = DeviceID(~id.rawValue) }
        let token = AccessToken(user: user, device: id, secret: random.randomBytes(AccessToken.secretBytes))
        let now = WallClock.now
        return (token, Account.Device(id: id, secretHash: token.secretHash, addedAt: now, name: name))
    }

    func answer(_ token: AccessToken, of account: Account) -> Session {
        Session(
            user: token.user.text, device: String(token.device), token: token.text,
            devicePass: DevicePass(for: token, of: account).text)
    }
}
