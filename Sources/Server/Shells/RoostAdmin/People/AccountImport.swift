import Hummingbird
import RoostAPI
import RoostCore
import RoostRegisters
import RoostTransport

/// `POST /admin/v1/import`: creates several accounts. A repeated request finishes what the first one has begun. Only
/// `import/update` changes an account that has a password or was made in another way.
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
        public var result: Kind
        /// A new link that sets the password.
        public var link: String?
        /// Why the row has failed.
        public var error: ErrorAnswer.Fault?
        /// What an update changes in an account that was there before.
        public var changes: [AccountEdit.Change]?
        /// What the operator should know about that account.
        public var note: String?
        /// `true` in a plan where the update would give a link.
        public var getsLink: Bool?

        /// Whether the row disables an account that was active.
        public var disables: Bool { changes?.contains(AccountImport.disabling) == true }
    }

    /// The answer to a request.
    public struct Answer: Codable, Sendable {
        /// One outcome for each row, in their order.
        public let users: [Outcome]
    }

    enum Mode {
        case create, update
        /// Says what an update would do.
        case plan
    }

    private struct Batch: Decodable {
        let users: [ImportRow.Body]
        let lifetimeS: Int?
        let newLinks: Bool?
        /// The names to enable. They are no field of a row, so that the operators' record shows them.
        let enable: [String]?
        let samePeople: Bool?
    }

    /// The number of rows in one request.
    public static let rowsMax = 50
    /// More rows with passwords would wait too long for their hashes.
    private static let hashesAtOnce = 10
    /// One slow moment of a disk must not end a long import.
    private static let triesMax = 4

    let mode: Mode
    let admission: Admission
    let causes: CauseFinder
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
                Task.detached { try await take(row, of: batch, client: client, until: end) }
            }
            for task in tasks { outcomes.append(try await task.value) }
        }
        return try .uncached(Answer(users: outcomes), request, context)
    }

    private func take(_ body: ImportRow.Body, of batch: Batch, client: LimitKey, until end: UInt64) async throws
        -> Outcome
    {
        // A later try finds what an earlier one has done, so the outcome outlives them.
        var (outcome, triesLeft): (Outcome, Int) = (Outcome(result: .exists), Self.triesMax)
        while true {
            do {
                let row: ImportRow = try ImportRow(body)
                var found: Account? = try await access.account(named: row.name)
                if let account = found, account.isPerson, mode != .create, outcome.result != .created {
                    found = try await correct(account, by: row, of: batch, &outcome)
                    guard found != nil else { return outcome }
                }
                guard let account = try await establish(row, found, client: client, &outcome), account.awaitsLink else {
                    return outcome
                }
                if outcome.result != .created, try await keepsLink(account, batch) {
                    outcome.result = .waiting
                } else {
                    outcome.link = try await admission.newResetLink(for: account, until: end).link
                }
                return outcome
            } catch let error as Denial {
                triesLeft -= 1
                guard error.isTemporary, triesLeft > 0 else {
                    return Outcome(result: .failed, error: await causes.explain(error).fault)
                }
                try await Task.sleep(for: .milliseconds(Int.random(in: 500...2000)))
            }
        }
    }

    /// Returns the account if it still needs its password or its link. A plan only notes that.
    private func correct(_ account: Account, by row: ImportRow, of batch: Batch, _ outcome: inout Outcome) async throws
        -> Account?
    {
        let enables: Bool =
            account.state == .disabled && !row.isDisabled && batch.enable?.contains(row.name.text) == true
        if batch.samePeople != true { try row.requireSamePerson(as: account, enabling: enables) }
        if row.isDisabled {
            // Nothing else is corrected, so no other cell can keep the account open.
            guard account.state == .active else { return nil }
            outcome.changes = [Self.disabling]
            if batch.samePeople != true { outcome.note = row.doubt(about: account, "The row disables it all the same") }
            if mode == .update { try await access.change(row.name, .setDisabled(true)) }
            return nil
        }
        guard account.state == .active || enables else {
            outcome.note = "the account stays disabled and unchanged: --enable enables it, if a cell calls it active"
            return nil
        }
        var edit: AccountEdit = AccountEdit(of: account, in: admission)
        edit.enable()
        for handle in row.handles { edit.set(handle) }
        if !row.displayName.text.isEmpty { edit.set(row.displayName) }
        var changes: [AccountEdit.Change]
        do {
            changes = try await edit.check()
        } catch let taken as Denial where taken.fault.code == .mobileTaken && account.awaitsLink {
            // The command would go on without the number. But the link may have gone to the wrong one.
            guard let wrong = account.handle(.mobile) else { throw taken }
            throw Denial.badRequest(
                "the account keeps \(wrong.text) and its link until roost user edit \(row.name) --no-mobile, because "
                    + taken.text)
        }
        let isUnused: Bool = account.password.isImported
        if isUnused, row.password != nil { changes.append(AccountEdit.Change("password", from: "", to: "set")) }
        if outcome.changes == nil, !changes.isEmpty { (outcome.changes, outcome.note) = (changes, edit.warning) }
        if mode == .update {
            let edited: Account = changes.isEmpty ? account : try await edit.apply()
            return edited.awaitsLink ? edited : nil
        }
        guard isUnused, row.password == nil else { return nil }
        if !edit.endsLink, try await keepsLink(account, batch) {
            outcome.result = .waiting
        } else {
            outcome.getsLink = true
        }
        return nil
    }

    /// Creates or finishes the account; `nil` in a plan. The password comes after the handles, so an account that has
    /// one is complete.
    private func establish(_ row: ImportRow, _ existing: Account?, client: LimitKey, _ outcome: inout Outcome)
        async throws -> Account?
    {
        let random: any PasswordService = admission.random
        if let existing {
            try row.requireAgreement(with: existing)
            guard existing.awaitsLink else {
                outcome.note = row.doubt(about: existing, "It is unchanged, and the row got no link")
                return existing
            }
            if mode == .create, outcome.result != .created, !existing.taken.isEmpty {
                outcome.note = row.doubt(about: existing, "Nobody has used it, and it gets the row's address or number")
            }
        }
        var account: Account = existing ?? Account(name: row.name, password: .imported(random: random.randomBytes(16)))
        if existing == nil {
            for handle in row.handles {
                guard try await access.account(with: handle) == nil else { throw Denial.taken(handle) }
            }
            account.profile.displayName = row.displayName
            outcome.result = .created
            guard mode != .plan else {
                if row.password == nil, !row.isDisabled { outcome.getsLink = true }
                return nil
            }
            try await admission.create(row.name) { () async throws(Denial) -> Account in account }
        }
        let unset: PasswordRecord = account.password
        for handle in row.handles where account.handle(handle.kind) == nil {
            let id = UniqueID(high: random.randomNumber(), low: random.randomNumber())
            account = try await access.reserve(handle, for: row.name, id: id)
        }
        if let password = row.password {
            let record = try await random.newRecord(of: password, client: client)
            account = try await access.change(row.name, .setPassword(from: unset, to: record, keepingOnly: nil))
        }
        guard row.isDisabled else { return account }
        if outcome.result != .created, account.state == .active { outcome.changes = [Self.disabling] }
        return try await access.change(row.name, .setDisabled(true))
    }

    private static var disabling: AccountEdit.Change { AccountEdit.Change("state", from: "active", to: "disabled") }

    /// The earlier link may be in somebody's inbox.
    private func keepsLink(_ account: Account, _ batch: Batch) async throws -> Bool {
        batch.newLinks == true ? false : try await admission.hasResetLink(account)
    }
}

extension Account {
    fileprivate var awaitsLink: Bool { state == .active && password.isImported }
}
