import RoostCore
import RoostTransport

/// Shows that a device has once logged in with the account's present password. It opens nothing: it only gives the
/// device's next login a few attempts of its own, ahead of strangers.
///
/// The nodes store nothing for it. Its key is the password's secret salt, so a new password ends all passes.
package struct DevicePass {
    private let number: UInt64
    private let account: Account

    /// The pass that goes with a new token.
    init(for token: AccessToken, of account: Account) {
        number = SHA256.hmac(token.secret, "Roost 1 pass number").prefix(8).reduce(0) { $0 << 8 | UInt64($1) }
        self.account = account
    }

    /// `nil` unless the text is a pass of this account.
    package init?(_ text: String, of account: Account) {
        let digits: String = String(decoding: text.utf8.prefix { $0 != UInt8(ascii: ".") }, as: UTF8.self)
        guard account.isPerson, let number = UInt64(digits) else { return nil }
        (self.number, self.account) = (number, account)
        guard constantTimeEqual(Array(text.utf8), Array(self.text.utf8)) else { return nil }
    }

    var text: String {
        "\(number).\(Base64URL.encode(SHA256.hmac(account.password.salt, "Roost 1 pass \(account.name) \(number)")))"
    }

    /// An attempt that a pass has paid for.
    struct Attempt {
        let key: LimitKey
        /// Selects the queue for the password's hash.
        fileprivate(set) var client: LimitKey
        fileprivate var taken: [(RequestLimits.Kind, LimitKey)] = []

        /// Uncounts it, because the node could not check the password.
        func giveBack(to limits: RequestLimits) {
            for (kind, key) in taken { limits.giveBack(kind, key) }
        }
    }

    /// Counts an attempt; `nil` if the pass has none left.
    func use(from address: IPAddress, within limits: RequestLimits) -> Attempt? {
        var attempt: Attempt = Attempt(key: .pass(account.name, number), client: .address(address))
        func takes(_ kind: RequestLimits.Kind, _ key: LimitKey) -> Bool {
            do {
                try limits.take(kind, key)
            } catch {
                return false
            }
            attempt.taken.append((kind, key))
            return true
        }
        // In this order, so that one pass cannot use up what all have together.
        guard takes(.pass, attempt.key), takes(.passes, .account(account.name)) else { return nil }
        // One address can make many accounts.
        if takes(.passes, .address(address)) { attempt.client = attempt.key }
        return attempt
    }
}
