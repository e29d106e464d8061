import HTTPTypes
import Hummingbird
import RoostCore
import RoostRegisters
import RoostTransport

/// `/v1/me`: the caller's own profile, and the deletion of its account.
struct ProfileResources: ClientFeature {
    let access: AccountAccess
    let passwords: PasswordCheck
    let avatars: AvatarKeeping
    let ending: AccountDeletion

    struct PrivacySettings: Codable {
        var findableByEmail: String?
        var findableByMobile: String?
        var presence: String?
        var readReceipts: Bool?
        var firstMessages: String?
        var groups: String?
    }

    struct Me: ResponseEncodable {
        let user: String
        let device: String
        let displayName: String
        let avatar: String
        let email: String?
        let mobile: String?
        let privacy: PrivacySettings
        /// `false` or left out.
        let hasPassword: Bool?

        init(_ caller: AccountAccess.Caller) {
            let account = caller.account
            user = account.name.text
            device = String(caller.device)
            displayName = account.profile.displayName.text
            avatar = account.profile.avatar.text
            email = account.handle(.email)?.text
            mobile = account.handle(.mobile)?.text
            hasPassword = account.password.isUnset ? false : nil
            let privacy = account.profile.privacy
            self.privacy = PrivacySettings(
                findableByEmail: privacy.findableByEmail.text, findableByMobile: privacy.findableByMobile.text,
                presence: privacy.presence.text, readReceipts: privacy.readReceipts,
                firstMessages: privacy.firstMessages.text, groups: privacy.groups.text)
        }
    }

    struct Edit: Decodable {
        var displayName: String?
        var avatar: String?
        var privacy: PrivacySettings?
    }

    struct NewPassword: Decodable {
        let password: String
        let newPassword: String
        /// Whether to log out the other devices.
        var removeDevices: Bool?
    }

    struct Confirmation: Decodable {
        let password: String
    }

    struct NewHandle: Decodable {
        var email: String?
        var mobile: String?
    }

    var routes: [Route] {
        [
            Route("/v1/me", [(.get, read), (.patch, edit), (.delete, delete)]),
            Route("/v1/me/email", handlers(for: .email)),
            Route("/v1/me/mobile", handlers(for: .mobile)),
            Route("/v1/me/password", [(.put, putPassword)]),
        ]
    }

    /// `GET /v1/me`
    func read(_ request: Request, _ context: ResourceContext) async throws -> Response {
        try Me(try await access.caller(of: request)).response(from: request, context: context)
    }

    /// `PATCH /v1/me`
    func edit(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let caller = try await access.caller(of: request)
        let edit = try ProfileResources.edit(of: try await RequestBody.decode(Edit.self, request, context))
        if let avatar = edit.avatar { try await avatars.keep(avatar, for: Address(caller.name), by: caller.name) }
        let account = edit.isEmpty ? caller.account : try await access.change(caller.name, .edit(edit))
        return try Me(.init(account: account, device: caller.device)).response(from: request, context: context)
    }

    private static func edit(of body: Edit) throws(Denial) -> ProfileEdit {
        var edit = ProfileEdit()
        if let name = body.displayName {
            guard let name = DisplayName(name) else { throw .badDisplayName }
            edit.displayName = name
        }
        if let avatar = body.avatar {
            guard let avatar = AvatarID(avatar) else { throw .badAvatar }
            edit.avatar = avatar
        }
        func audience(_ text: String?, _ field: String) throws(Denial) -> Audience? {
            guard let text else { return nil }
            guard let audience = Audience(text) else {
                throw .badRequest("\(field) must be everyone, contacts or nobody")
            }
            return audience
        }
        edit.findableByEmail = try audience(body.privacy?.findableByEmail, "findableByEmail")
        edit.findableByMobile = try audience(body.privacy?.findableByMobile, "findableByMobile")
        edit.presence = try audience(body.privacy?.presence, "presence")
        edit.readReceipts = body.privacy?.readReceipts
        edit.firstMessages = try audience(body.privacy?.firstMessages, "firstMessages")
        edit.groups = try audience(body.privacy?.groups, "groups")
        return edit
    }

    // MARK: Handles

    /// `/v1/me/email` or `/v1/me/mobile`.
    private func handlers(for kind: Handle.Kind) -> [(HTTPRequest.Method, Route.Handler)] {
        [(.put, { try await put(kind, $0, $1) }), (.delete, { request, _ in try await drop(kind, request) })]
    }

    private func put(_ kind: Handle.Kind, _ request: Request, _ context: ResourceContext) async throws -> Response {
        let caller = try await access.caller(of: request)
        let body = try await RequestBody.decode(NewHandle.self, request, context)
        guard let text = kind == .email ? body.email : body.mobile else {
            throw Denial.badRequest("\(kind) is missing")
        }
        let handle = try Handle(kind, typed: text)
        // The response tells whether the number is taken, so it counts as a lookup.
        try access.limits.take(.lookup, .account(caller.name))
        var account = caller.account
        if account.handle(handle.kind) != handle {
            let id = UniqueID(
                high: passwords.passwords.randomNumber(), low: passwords.passwords.randomNumber())
            account = try await access.reserve(handle, for: caller.name, id: id)
        }
        return try Me(.init(account: account, device: caller.device)).response(from: request, context: context)
    }

    private func drop(_ kind: Handle.Kind, _ request: Request) async throws -> Response {
        let caller = try await access.caller(of: request)
        for claim in caller.account.taken + caller.account.pending where claim.handle.kind == kind {
            try await access.drop(claim, of: caller.name)
        }
        return Response(status: .noContent)
    }

    // MARK: Password and deletion

    /// `PUT /v1/me/password`
    func putPassword(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let caller = try await access.caller(of: request, share: .device)
        let body = try await RequestBody.decode(NewPassword.self, request, context)
        let new = try Password(new: body.newPassword)
        try await passwords.allow([.setPassword], to: caller, password: body.password)
        let record = try await passwords.passwords.newRecord(of: new, client: .device(caller.name, caller.device))
        try await passwords.signOn?.keepSay(over: caller.account, under: record)
        try await access.change(
            caller.name,
            .setPassword(
                from: caller.account.password, to: record, keepingOnly: body.removeDevices == true ? caller.device : nil
            ))
        return PasswordMark(record).added()
    }

    /// `DELETE /v1/me`
    func delete(_ request: Request, _ context: ResourceContext) async throws -> Response {
        // Devices that were logged in when a deletion began may ask for it again.
        let caller = try await access.bearer(of: request, share: .device)
        guard caller.account.state != .disabled else { throw Denial.accountDisabled }
        let body = try await RequestBody.decode(Confirmation.self, request, context)
        try await passwords.allow([.deleteAccount], to: caller, password: body.password)
        try await ending.endOnRequest(of: caller.name)
        return Response(status: .noContent)
    }
}

extension Audience {
    /// The value's name in requests and responses.
    var text: String { "\(self)" }

    /// Parses the form that ``text`` returns.
    init?(_ text: String) {
        guard let audience = Audience.allCases.first(where: { $0.text.utf8.elementsEqual(text.utf8) }) else {
            return nil
        }
        self = audience
    }
}
