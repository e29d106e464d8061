import Hummingbird
import RoostAPI
import RoostCore
import RoostRegisters
import RoostTransport

/// `POST /admin/v1/import`: creates several accounts. A repeated request finishes what the first one has begun, and
/// changes no account that has a password or was made in another way.
public struct AccountImport: Sendable {
    /// What became of one row.
    public struct Outcome: Codable, Sendable {
        /// The kinds of outcomes.
        public enum Kind: String, Codable, Sendable {
            /// The account is new.
            case created
            /// The account was there before.
            case exists
            /// The same, and its earlier link is not used yet.
            case waiting
            /// The error says why.
            case failed
        }

        /// The kind.
        public let result: Kind
        /// A new link that sets the password.
        public var link: String?
        /// Why the row has failed.
        public var error: ErrorAnswer.Fault?
    }

    /// The answer to a request.
    public struct Answer: Codable, Sendable {
        /// One outcome for each row, in their order.
        public let users: [Outcome]
    }

    private struct Row: Decodable {
        let name: String
        let password: String?
        let displayName: String?
        let email: String?
        let mobile: String?
        let disabled: Bool?

        func handles() throws -> [Handle] {
            let texts: [(Handle.Kind, String?)] = [(.email, email), (.mobile, mobile)]
            return try texts.compactMap { kind, text in
                guard let text else { return nil }
                guard let handle = Handle(kind, text) else { throw Denial.bad(kind) }
                return handle
            }
        }
    }

    private struct Batch: Decodable {
        let users: [Row]
        let lifetimeS: Int?
        let newLinks: Bool?
    }

    /// The number of rows in one request.
    public static let rowsMax = 50
    /// More rows with passwords would wait too long for their hashes.
    private static let hashesAtOnce = 10
    /// One slow moment of a disk must not end a long import.
    private static let triesMax = 4
    /// Begins the salt of an imported account without a password. An account of single sign-on has no password either,
    /// and a namesake in a list must not get a link to it.
    private static let saltMark = Array("imported".utf8)

    let admission: Admission
    private var access: AccountAccess { admission.access }

    func respond(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let batch: Batch = try await RoostAPI.RequestBody.decode(Batch.self, request, context)
        guard batch.users.count <= Self.rowsMax else {
            throw Denial.badRequest("a request has at most \(Self.rowsMax) users")
        }
        guard admission.takesPasswords else {
            throw Denial.badRequest("with oidc-only, people get their accounts at their first login")
        }
        let end: UInt64 = try LinkSecret.end(after: batch.lifetimeS, daysDefault: 7, daysMax: Admission.resetDaysMax)
        let client = LimitKey.address(context.clientAddress.limitKey)
        let width: Int = batch.users.contains { $0.password != nil } ? Self.hashesAtOnce : Self.rowsMax
        var outcomes: [Outcome] = []
        while outcomes.count < batch.users.count {
            let tasks = batch.users[outcomes.count...].prefix(width).map { row in
                Task.detached { try await take(row, client: client, until: end, renews: batch.newLinks == true) }
            }
            for task in tasks { outcomes.append(try await task.value) }
        }
        return try .uncached(Answer(users: outcomes), request, context)
    }

    private func take(_ row: Row, client: LimitKey, until end: UInt64, renews: Bool) async throws -> Outcome {
        var (isNew, triesLeft) = (false, Self.triesMax)
        while true {
            do {
                let account: Account = try await establish(row, client: client, isNew: &isNew)
                return try await outcome(of: account, isNew: isNew, until: end, renews: renews)
            } catch let error as Denial {
                triesLeft -= 1
                guard error.isTemporary, triesLeft > 0 else {
                    return Outcome(result: .failed, error: error.fault)
                }
                try await Task.sleep(for: .milliseconds(Int.random(in: 500...2000)))
            }
        }
    }

    /// The password comes after the handles, so an account that has one is complete.
    private func establish(_ row: Row, client: LimitKey, isNew: inout Bool) async throws -> Account {
        guard let name = UserName(row.name) else { throw Denial.badUserName }
        guard let shown = DisplayName(row.displayName ?? "") else { throw Denial.badDisplayName }
        let password: Password? = try row.password.map { try Password(new: $0) }
        let (handles, random) = (try row.handles(), admission.random)
        let existing: Account? = try await access.account(named: name)
        if let existing {
            try Self.check(existing, against: row)
            guard Self.isUnfinished(existing) else { return existing }
        }
        var account = existing ?? Account(name: name, password: .unset(salt: Self.saltMark + random.randomBytes(16)))
        if existing == nil {
            for handle in handles {
                guard try await access.account(with: handle) == nil else { throw Denial.taken(handle) }
            }
            account.profile.displayName = shown
            isNew = true
            try await admission.create(name) { () async throws(Denial) -> Account in account }
        }
        let unset: PasswordRecord = account.password
        for handle in handles where account.handle(handle.kind) == nil {
            let id = UniqueID(high: random.randomNumber(), low: random.randomNumber())
            account = try await access.reserve(handle, for: name, id: id)
        }
        if let password {
            let record = try await random.newRecord(of: password, client: client)
            account = try await access.change(name, .setPassword(from: unset, to: record, keepingOnly: nil))
        }
        if row.disabled == true { account = try await access.change(name, .setDisabled(true)) }
        return account
    }

    /// Throws if the operator must look at an account that exists.
    private static func check(_ account: Account, against row: Row) throws {
        func conflict(_ text: String) -> Denial { Denial(.conflict, .nameTaken, text) }
        guard account.isPerson else {
            throw conflict("a deleted account has this name: roost user release \(account.name) frees it")
        }
        guard try row.handles().allSatisfy({ account.handle($0.kind) ?? $0 == $0 }) else {
            throw conflict("an account with another e-mail address or mobile number has this name")
        }
        if row.disabled == true, account.state == .active, !isUnfinished(account) {
            throw conflict("the account exists and is active: run roost user disable \(account.name)")
        }
    }

    private func outcome(of account: Account, isNew: Bool, until end: UInt64, renews: Bool) async throws -> Outcome {
        let result: Outcome.Kind = isNew ? .created : .exists
        guard Self.isUnfinished(account) else { return Outcome(result: result) }
        // The earlier link may be in somebody's inbox.
        if !isNew, !renews, try await admission.hasResetLink(account) { return Outcome(result: .waiting) }
        return Outcome(result: result, link: try await admission.newResetLink(for: account, until: end).link)
    }

    private static func isUnfinished(_ account: Account) -> Bool {
        account.state == .active && account.password.isUnset && account.password.salt.starts(with: saltMark)
    }
}
