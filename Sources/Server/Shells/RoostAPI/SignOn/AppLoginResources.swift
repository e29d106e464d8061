import Foundation
import HTTPTypes
import Hummingbird
import RoostCore
import RoostTransport

/// `/v1/app` and `/v1/me/app-login`: an app's token gets an account, and becomes a ticket of single sign-on.
struct AppLoginResources: ClientFeature {
    private static let attemptsMax: Int = 7
    /// Until this attempt, a request waits for another one that is making the account. Then it finishes that work.
    private static let patientAttempts: Int = 3
    /// No attempt begins after this time, so that a silent region does not outlast the request.
    private static let retryTime: TimeSpan = .seconds(10)
    private static let conflicts: [ErrorAnswer.Code] = [.changedMeanwhile, .nameTaken]

    let app: any AppLoginProvider
    let access: SignOnAccess
    let passwords: PasswordCheck
    let admission: Admission

    private struct Question: Decodable {
        let token: String
    }

    private struct Answer: Encodable {
        let user: String
        var ticket: String?
        /// Whether a new password has ended the tie, so that the ticket logs nobody in.
        var disconnected: Bool?
    }

    private struct Found {
        let account: Account
        let tie: SignOnIdentity.Tie
        let isNew: Bool

        var status: HTTPResponse.Status { isNew ? .created : .ok }
    }

    var routes: [Route] {
        [
            Route("/v1/app/users", [(.post, name)]),
            Route("/v1/app/tickets", [(.post, issueTicket)]),
            Route("/v1/me/app-login", [(.put, TieResources(.app, access: access, passwords: passwords).connect)]),
        ]
    }

    /// `POST /v1/app/users`. It stores no ticket, so a backend's questions do not crowd out those of browsers.
    private func name(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let found: Found = try await account(of: try await login(request, context), from: context.clientAddress)
        return try .uncached(Answer(user: found.account.name.text), status: found.status, request, context)
    }

    /// `POST /v1/app/tickets`
    private func issueTicket(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let login: AppLogin = try await login(request, context)
        let found: Found = try await account(of: login, from: context.clientAddress)
        guard found.account.state == .active else { throw Denial.accountDisabled }
        try passwords.limits.take(.login, .account(found.account.name))
        if !found.isNew { try await access.note(visit(of: login), at: found.account, salt: found.tie.salt) }
        let secret: [UInt8] = passwords.passwords.randomBytes(SignOnTicket.secretBytes)
        let ticket: SignOnTicket = SignOnTicket(from: .app, person: login.person.key, secret: secret)
        try await access.store(ticket, of: login.person, isFresh: login.isFresh)
        let answer: Answer = Answer(
            user: found.account.name.text, ticket: ticket.text,
            disconnected: found.tie.holds(found.account) ? nil : true)
        return try .uncached(answer, status: found.status, request, context)
    }

    private func login(_ request: Request, _ context: ResourceContext) async throws -> AppLogin {
        let body: Question = try await RequestBody.decode(Question.self, request, context)
        do throws(SignOnFailure) {
            return try await app.login(token: body.token)
        } catch {
            throw Denial.signOn(error)
        }
    }

    private func visit(of login: AppLogin, tie: SignOnIdentity.Tie? = nil) -> SignOnVisit {
        SignOnVisit(key: login.person.key, person: login.person, time: WallClock.seconds, tie: tie, source: .app)
    }

    /// The backend and a browser may ask at once, also in two regions. All get the same account.
    private func account(of login: AppLogin, from address: IPAddress) async throws -> Found {
        let end: Instant = Instant.now + Self.retryTime
        for attempt in 1...Self.attemptsMax where Instant.now < end {
            do {
                if let found = try await find(login, from: address, waits: attempt <= Self.patientAttempts) {
                    return found
                }
            } catch let denial as Denial where denial.isTemporary || Self.conflicts.contains(denial.code) {
                // Rival writes of one register can end without a known outcome. The next attempt reads it.
                if denial.isTemporary, attempt == Self.attemptsMax || Instant.now >= end { throw denial }
            }
            try await Task.sleep(for: .milliseconds(attempt * Int.random(in: 50...250)))
        }
        throw Denial.overloaded
    }

    /// One attempt; `nil` if it waits for another request.
    private func find(_ login: AppLogin, from address: IPAddress, waits: Bool) async throws -> Found? {
        let person: String = login.person.key
        let tie: SignOnIdentity.Tie? = try await access.identity(of: person).tie
        let isHeld: Bool = tie?.heldUntil ?? 0 > WallClock.seconds
        if isHeld, waits { return nil }
        if let tie, let account = try await access.account(of: tie, person: person) {
            if tie.heldUntil > 0 { try await access.complete(tie, of: visit(of: login), with: account) }
            return Found(account: account, tie: tie, isNew: false)
        }
        do {
            return try await create(login, after: tie, address)
        } catch let denial as Denial where denial.code == .alreadyConnected {
            if !isHeld { try await access.forget(tie, of: person) }
            return nil
        }
    }

    /// The name is random: one that follows from the subject would reveal it, and a stranger could take it first.
    private func create(_ login: AppLogin, after old: SignOnIdentity.Tie?, _ address: IPAddress) async throws -> Found {
        var text: String = "u" + passwords.passwords.randomBytes(8).map { String(format: "%02x", $0) }.joined()
        if let old, old.heldUntil > 0, let begun = UserName(old.user),
            try await access.accounts.account(named: begun) == nil
        {
            text = begun.text
        }
        guard let name = UserName(text) else { throw Denial.internalError }
        let (limits, client): (RequestLimits, LimitKey) = (passwords.limits, .address(address.limitKey))
        if let wait = limits.wait(.account, client) { throw limits.refusal(.account, for: wait) }
        // The person's account or tie may come back, and a second account would hide it for good.
        for checked in [old.flatMap { UserName($0.user) }, name].compactMap({ $0 }) {
            guard try await !admission.isLost(checked) else { throw Denial.appAccountInDoubt }
        }
        let visit: SignOnVisit = visit(of: login, tie: old)
        try await access.ownAccount(of: visit, named: name)
        return try await access.found(name, for: visit, random: passwords.passwords) { blank, tie in
            let account: Account = Account(
                name: name, password: blank.password, profile: Profile(displayName: login.displayName))
            try await limits.counting(.account, client) { () async throws(Denial) in
                try await admission.create(name) { () async throws(Denial) -> Account in account }
            }
            return Found(account: account, tie: tie, isNew: true)
        }
    }
}
