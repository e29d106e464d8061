import RoostAPI
import RoostCore
import RoostTransport

/// A checked row of an import, and what it may do to an account that has its name.
struct ImportRow: Sendable {
    struct Body: Decodable {
        let name: String
        let password: String?
        let displayName: String?
        let email: String?
        let mobile: String?
        let disabled: Bool?
    }

    private static let unproven: String = "shares no address or number with this row"

    let name: UserName
    let password: Password?
    let displayName: DisplayName
    /// The e-mail address comes first.
    let handles: [Handle]
    let isDisabled: Bool

    init(_ body: Body) throws {
        guard let name = UserName(body.name) else { throw Denial.badUserName }
        guard let shown = DisplayName(body.displayName ?? "") else { throw Denial.badDisplayName }
        (self.name, displayName, isDisabled) = (name, shown, body.disabled == true)
        password = try body.password.map { try Password(new: $0) }
        let texts: [(Handle.Kind, String?)] = [(.email, body.email), (.mobile, body.mobile)]
        handles = try texts.compactMap { kind, text in
            guard let text else { return nil }
            guard let handle = Handle(kind, text) else { throw Denial.bad(kind) }
            return handle
        }
    }

    /// Throws if an import that corrects nothing must leave the account to the operator.
    func requireAgreement(with account: Account) throws(Denial) {
        guard account.isPerson else {
            throw Self.conflict("a deleted account has this name: roost user release \(name) frees it")
        }
        guard handles.allSatisfy({ account.handle($0.kind) ?? $0 == $0 }) else {
            throw Self.conflict(
                "an account with another e-mail address or mobile number has this name: to correct it, add --update")
        }
        if isDisabled, account.state == .active, !account.password.isImported {
            throw Self.conflict("the account exists and is active: run roost user disable \(name), or add --update")
        }
    }

    /// Somebody else may have signed up under the name. The row is no bad one: release 0.7 takes it, and a leaver
    /// without an address must be disabled.
    func doubt(about account: Account, _ effect: String) -> String? {
        guard !handles.isEmpty, !handles.contains(where: { account.handle($0.kind) == $0 }) else { return nil }
        return "an account with this name exists and \(Self.unproven), so it may be another person's. \(effect): "
            + "see roost user show \(name)"
    }

    /// Throws unless the row may correct the account. A display name proves nothing, because namesakes share it too.
    func requireSamePerson(as account: Account, enabling: Bool) throws(Denial) {
        func doubt(_ reason: String, _ option: String) -> Denial {
            let command: String = isDisabled ? "disable \(name)" : "edit \(name) \(option)"
            return Self.conflict(
                "the account \(reason), so it may be another person's. It stays \(account.state) and unchanged. "
                    + "If the person is the same, run roost user \(command), or add --same-people for all rows")
        }
        // A newcomer can inherit a leaver's name and address, and the leaver's password and devices would work again.
        if enabling, !account.password.isImported { throw doubt("has had a holder", "--enable") }
        // Colleagues can share a number, so it decides only where the addresses cannot.
        for handle in handles {
            guard let own = account.handle(handle.kind) else { continue }
            guard own == handle else { throw doubt("has \(own.text)", "--\(handle.kind) \(handle.kind.placeholder)") }
            return
        }
        if enabling { throw doubt(Self.unproven, "--enable") }
        if let handle = handles.first, !isDisabled, account.state == .active, !account.password.isImported {
            throw doubt(Self.unproven, "--\(handle.kind) \(handle.kind.placeholder)")
        }
    }

    private static func conflict(_ text: String) -> Denial { Denial(.conflict, .nameTaken, text) }
}

extension Handle.Kind {
    /// An address may contain what a shell would run, so a suggested command has none.
    fileprivate var placeholder: String { self == .email ? "ADDRESS" : "NUMBER" }
}
