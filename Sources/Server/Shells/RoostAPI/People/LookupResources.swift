import HTTPTypes
import Hummingbird
import RoostCore
import RoostRegisters
import RoostServerCore
import RoostTransport
import RoostTyping

/// `GET /v1/users…`: finds one person by the full name, e-mail address or telephone number. There is no listing.
struct LookupResources: ClientFeature {
    let access: AccountAccess

    struct Person: ResponseEncodable {
        let user: String
        let displayName: String
        let avatar: String
        /// When the name was given out again, after the deletion of another account.
        var releasedAtMs: UInt64?
        /// When an operator gave the name back, after the loss of its account.
        var returnedAtMs: UInt64?
        /// Only beside the release of the caller's own name: the time that the last restore has lost.
        var backupAtMs: UInt64?
        var restoredAtMs: UInt64?

        init(_ account: Account) {
            user = account.name.text
            displayName = account.profile.displayName.text
            avatar = account.profile.avatar.text
        }
    }

    var routes: [Route] {
        [
            Route("/v1/users", [(.get, byHandle)]),
            Route("/v1/users/:name", [(.get, byName)]),
        ]
    }

    /// `GET /v1/users/{name}`
    func byName(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let caller = try await access.caller(of: request)
        let typed: [UInt8] = context.parameters.get("name").flatMap { RequestTarget.decoded($0.utf8) } ?? []
        guard let name = Typed.name(String(decoding: typed, as: UTF8.self)) else { throw Denial.badUserName }
        guard let account = try await access.person(named: name, for: caller.name, counting: .all) else {
            throw Denial.unknownUser
        }
        var person = Person(account)
        var released: WallTime? = try await access.releaseTime(of: name)
        if name == caller.name, released != nil {
            // A device would take its own history for that of a namesake in a region that was linked later.
            released = try await access.handoverTime(of: name) ?? released
            if try await access.registers.foreignRegion(of: Address(name)) == nil {
                person.backupAtMs = await access.registers.backupAt?.milliseconds
                person.restoredAtMs = await access.registers.restoredAt?.milliseconds
            }
        }
        person.releasedAtMs = released?.milliseconds
        person.returnedAtMs = try await access.registers.releaseTime(at: Address(name).part(.returned))?.milliseconds
        return try person.response(from: request, context: context)
    }

    /// `GET /v1/users?email=…` and `GET /v1/users?mobile=…`
    func byHandle(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let caller = try await access.caller(of: request)
        try access.limits.take(.lookup, .account(caller.name))
        let handle: Handle
        switch (request.uri.queryParameters["email"], request.uri.queryParameters["mobile"]) {
        case (let text?, nil): handle = try Handle(.email, typed: String(text))
        case (nil, let text?): handle = try Handle(.mobile, typed: String(text))
        default:
            throw Denial.badRequest("give exactly one email or one mobile")
        }
        // The response is the same for no account, a user who does not want to be found, and one who has blocked the
        // caller.
        guard let account = try await access.account(with: handle), account.isPerson else {
            throw Denial.unknownUser
        }
        if account.name != caller.name {
            let people = try await access.people(of: account.name)
            guard people.belongs(caller.name, to: account.profile.privacy.audience(of: handle.kind)),
                !people.has(caller.name, on: .blocked)
            else { throw Denial.unknownUser }
        }
        return try Person(account).response(from: request, context: context)
    }
}

extension Handle {
    /// Reads an address or a number as people type it.
    init(_ kind: Kind, typed text: String) throws(Denial) {
        guard let handle = kind == .email ? Typed.email(text) : Typed.mobile(text) else { throw .bad(kind) }
        self = handle
    }
}
