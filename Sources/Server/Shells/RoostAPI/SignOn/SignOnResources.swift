import Foundation
import HTTPTypes
import Hummingbird
import RoostCore
import RoostTransport

/// `/v1/sso` and `/v1/me/sso`: a login at the provider becomes a ticket, and a ticket gets an account.
struct SignOnResources: ClientFeature {
    /// Longer than the creation of an account can take.
    private static let creationSeconds = 60

    private let access: SignOnAccess
    private let passwords: PasswordCheck
    private let admission: Admission

    private struct Attempt: Decodable {
        let secret: String
        var fresh: Bool?
        var code: String?
        var invitation: String?

        func secretBytes() throws(Denial) -> [UInt8] {
            guard let bytes = Base64URL.decode(secret.utf8.prefix(64)), bytes.count == 32 else {
                throw .badRequest("secret must be 32 random bytes in base64url")
            }
            return bytes
        }
    }

    private struct NewUser: Decodable {
        let ticket: String
        let name: String
        var invitation: String?
    }

    private struct Created: Encodable {
        let user: String
        let groupsNotJoined: [String]
    }

    private struct NewConnection: Decodable {
        let ticket: String
        let password: String
    }

    private struct Connection: Encodable {
        let label: String
        let connected: Bool
        let hasPassword: Bool
    }

    /// Returns `nil` on a node without single sign-on.
    init?(passwords: PasswordCheck, admission: Admission) {
        guard let access = passwords.signOn else { return nil }
        self.access = access
        self.passwords = passwords
        self.admission = admission
    }

    var routes: [Route] {
        [
            Route("/v1/sso", [(.get, describe)]),
            Route("/v1/sso/start", [(.post, start)]),
            Route(SignOn.returnPath, [(.get, passToPage)]),
            Route("/v1/sso/finish", [(.post, finish)]),
            Route("/v1/sso/users", [(.post, createUser)]),
            Route("/v1/me/sso", [(.get, connection), (.put, connect)]),
        ]
    }

    // MARK: Logins

    /// `GET /v1/sso`
    private func describe(_ request: Request, _ context: ResourceContext) async throws -> Response {
        try .uncached(["label": access.settings.label], request, context)
    }

    /// `POST /v1/sso/start`
    private func start(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let body = try await RequestBody.decode(Attempt.self, request, context)
        let url: String = try await askProvider(context) {
            try await $0.address(secret: body.secretBytes(), isFresh: body.fresh == true)
        }
        return try .uncached(["url": url], request, context)
    }

    /// `GET /v1/sso/return`. Only the page has the secret, so it gets the provider's answer.
    private func passToPage(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let query = String(decoding: (request.uri.query ?? "").utf8.filter { $0 > 0x20 && $0 < 0x7F }, as: UTF8.self)
        return Response(status: .seeOther, headers: [.location: "/#sso&\(query)", .cacheControl: "no-store"])
    }

    /// `POST /v1/sso/finish`
    private func finish(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let body = try await RequestBody.decode(Attempt.self, request, context)
        guard let code = body.code, !code.isEmpty else { throw Denial.badRequest("code is missing") }
        let person: SignOnPerson = try await askProvider(context) {
            try await $0.person(code: code, secret: body.secretBytes(), isFresh: body.fresh == true)
        }
        let account: Account? = try await access.account(of: person)
        if AccountAccess.token(of: request) != nil {
            _ = try await access.accounts.caller(of: request, share: .device)
        } else if account == nil {
            // Before any write, so that the strangers of a public provider leave nothing behind.
            try await admission.check(invitation: body.invitation)
        }
        if let account { try await access.noteConnection(of: account.name, salt: account.password.salt) }
        let ticket = SignOnTicket(person: person.key, secret: passwords.passwords.randomBytes(SignOnTicket.secretBytes))
        try await access.store(ticket, isFresh: body.fresh == true)
        var fields: [String: String] = ["ticket": ticket.text]
        if let account { fields["user"] = account.name.text } else { fields["name"] = person.name }
        return try .uncached(fields, request, context)
    }

    /// Counts as a lookup by the address, whose limit is large enough for an office.
    private func askProvider<Value>(
        _ context: ResourceContext, _ question: (any SignOnProvider) async throws -> Value
    ) async throws -> Value {
        try passwords.limits.take(.lookup, .address(context.clientAddress.limitKey))
        do {
            return try await question(access.settings.provider)
        } catch let failure as SignOnFailure {
            throw Denial.signOn(failure)
        }
    }

    // MARK: Accounts

    /// `POST /v1/sso/users`. The tie is stored first: a crash must not leave an account that nobody can enter.
    private func createUser(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let body = try await RequestBody.decode(NewUser.self, request, context)
        guard let name = UserName(body.name) else { throw Denial.badUserName }
        guard let ticket = SignOnTicket(body.ticket) else { throw Denial.badTicket }
        try passwords.limits.take(.lookup, .address(context.clientAddress.limitKey))
        let old = try await access.tie(of: ticket, mustBeFresh: false)
        if try await isTied(old, to: name) { return try .uncached(["user": name.text], request, context) }

        // A repeated request keeps the salt, because its first try may still succeed.
        var salt = Data(passwords.passwords.randomBytes(16))
        if let old, old.user == name.text, old.heldUntil > 0 { salt = old.salt }
        let tie = SignOnIdentity.Tie(user: name.text, salt: salt, heldUntil: WallClock.seconds + Self.creationSeconds)
        try await access.replace(old, with: tie, of: ticket)
        do {
            let welcome = try await admission.signUp(name, invitation: body.invitation, from: context.clientAddress) {
                () async throws(Denial) -> Account in Account(name: name, password: .unset(salt: Array(salt)))
            }
            try await access.noteConnection(of: name, salt: Array(salt))
            try await access.release(tie, of: ticket)
            let created = Created(user: name.text, groupsNotJoined: welcome.groupsNotJoined)
            return try .uncached(created, status: .created, request, context)
        } catch let error as Denial where error.isDueToRequest {
            try await access.release(tie, of: ticket)
            throw error
        }
    }

    /// `GET /v1/me/sso`
    private func connection(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let account: Account = try await access.accounts.caller(of: request).account
        let connection = Connection(
            label: access.settings.label, connected: try await access.isConnected(account),
            hasPassword: !account.password.isUnset)
        return try .uncached(connection, request, context)
    }

    /// `PUT /v1/me/sso`
    private func connect(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let caller = try await access.accounts.caller(of: request, share: .device)
        let body = try await RequestBody.decode(NewConnection.self, request, context)
        guard let ticket = SignOnTicket(body.ticket) else { throw Denial.badTicket }
        try await passwords.confirm(body.password, of: caller)
        let old = try await access.tie(of: ticket, mustBeFresh: true)
        let salt: [UInt8] = caller.account.password.salt
        if try await !isTied(old, to: caller.name) {
            try await access.replace(
                old, with: .init(user: caller.name.text, salt: Data(salt), heldUntil: 0), of: ticket)
        }
        try await access.noteConnection(of: caller.name, salt: salt)
        return Response(status: .noContent)
    }

    /// Throws if the person has another account, or is about to get one.
    private func isTied(_ tie: SignOnIdentity.Tie?, to name: UserName) async throws(Denial) -> Bool {
        let hasAccount: Bool = try await access.account(of: tie) != nil
        guard let tie, tie.user != name.text else { return hasAccount }
        if hasAccount { throw .alreadyConnected }
        if tie.heldUntil > WallClock.seconds { throw .changedMeanwhile }
        return false
    }
}
