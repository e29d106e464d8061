/// The password and the logins that a device has last seen, and its warnings about them.
struct KnownLogins: Codable, Equatable, Sendable {
    /// The answer to `GET /v1/devices`. Release 0.7 has only `devices`.
    struct Answer: Decodable, Sendable {
        struct Entry: Decodable, Sendable { let device: String }

        let devices: [Entry]
        let linked: [String]?
        let passwordMark: String?
    }

    static let settingName: String = "knownLogins"
    private static let ownMarksMax: Int = 4
    private static let loginWarningsMax: Int = 16

    /// The device that knows this. A later one in the same directory begins again.
    let device: UInt64?
    private(set) var warnings: [AccountWarning] = []
    private var printed: [AccountWarning] = []
    private var passwordMark: String?
    private var ownMarks: [String] = []
    private var logins: [String] = []
    /// 0 for none, and `nil` before the first answer.
    private var endedCode: UInt64?

    init(device: UInt64?) { self.device = device }

    /// The first answer causes no warning. A login's warning outlasts its logout: a thief could hide that way.
    mutating func take(_ answer: Answer) {
        guard let mark = answer.passwordMark, let linked = answer.linked else { return }
        let present: [String] = answer.devices.map(\.device)
        defer { (passwordMark, logins) = (mark, present) }
        guard let passwordMark else { return }
        var password: [AccountWarning] = warnings.filter { $0.passwordMark != nil }
        let code: [AccountWarning] = warnings.filter { $0.endedCode != nil }
        if mark != passwordMark, !ownMarks.contains(mark) { password = [.init(device: nil, passwordMark: mark)] }
        // A restore may bring an earlier password back.
        ownMarks.removeFirst(ownMarks.firstIndex(of: mark) ?? 0)
        let added: [UInt64] = present.filter { !logins.contains($0) }.compactMap { UInt64($0) }
        // A linked device has its own notice.
        let unlinked: [UInt64] = (warnings.compactMap(\.device) + added).filter { !linked.contains(String($0)) }
        warnings = unlinked.suffix(KnownLogins.loginWarningsMax).map { AccountWarning(device: $0, passwordMark: nil) }
        warnings += password + code
    }

    /// The first answer causes no warning here either. A new code has a notice of its own, which replaces this one.
    mutating func take(endedCode code: UInt64?) {
        defer { endedCode = code ?? 0 }
        guard let endedCode, endedCode != code ?? 0 else { return }
        warnings.removeAll { $0.endedCode != nil }
        if let code { warnings.append(AccountWarning(device: nil, passwordMark: nil, endedCode: code)) }
    }

    mutating func noteOwnPassword(_ mark: String) {
        ownMarks = Array((ownMarks + [mark]).suffix(KnownLogins.ownMarksMax))
        // It would read as if this password had been changed too.
        warnings.removeAll { $0.passwordMark != nil }
    }

    mutating func dismiss(_ warning: AccountWarning) { warnings.removeAll { $0 == warning } }

    mutating func takeNew() -> [AccountWarning] {
        defer { printed = warnings }
        return warnings.filter { !printed.contains($0) }
    }
}
