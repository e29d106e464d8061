import RoostCore

/// The identities that a contact has had. It shows when the server goes back to an earlier one.
struct IdentityHistory: Equatable, Sendable {
    static let countMax: Int = 16

    /// Oldest first; empty until the identity changes. One that has come back is listed when the wait ends.
    private(set) var identities: [[UInt8]] = []
    /// The ``mark(of:)`` under which the server last answered for the account, or its ``missing(after:)``.
    var checkedAfter: WallTime = 0
    /// The server has lost the last of `identities`, and the person has not agreed to another one.
    private(set) var hasGoneBack: Bool = false

    /// Stands for the lost times of all regions. For a single one, it is its end.
    static func mark(of ends: [WallTime]) -> WallTime {
        WallTime(clamping: Set(ends).reduce(0) { ($0 &+ $1.milliseconds) % (1 << 43) })
    }

    /// The first answer under a mark has shown no account. The name may be free, so the contact stays unchecked.
    static func missing(after mark: WallTime) -> WallTime { mark + .milliseconds(1) }

    /// Whether the server has not answered for the account since this restore; 0 is none.
    func isUnchecked(after restoredAt: WallTime) -> Bool { restoredAt > 0 && checkedAfter != restoredAt }

    func isAsked(after mark: WallTime) -> Bool { [mark, IdentityHistory.missing(after: mark)].contains(checkedAfter) }

    var lost: [UInt8]? { hasGoneBack ? identities.last : nil }

    /// For a contact without a chain: the person has agreed to one identity, or was told of it, and this is another.
    /// `take` decides in its place if the server may have gone back.
    func differsFromAccepted(_ shown: [UInt8], restoredAt: WallTime) -> Bool {
        !hasGoneBack && !isUnchecked(after: restoredAt) && identities.last ?? shown != shown
    }

    /// Takes the identity in an answer of the server. `used` is that of the stored chain, or the verified one.
    mutating func take(_ shown: [UInt8], used: [UInt8]?, waiting: [UInt8]?, restoredAt: WallTime) {
        let latest: [UInt8] = identities.last ?? waiting ?? used ?? shown
        if shown == latest {
            // The server can show the lost identity for a moment. The others must not pass for new ones afterwards.
            if hasGoneBack { for case let identity? in [used, waiting, latest] { accept(identity) } }
        } else if hasGoneBack || shown == used || identities.contains(shown) || isUnchecked(after: restoredAt) {
            // Nothing shows the age of an identity, so the first answer after a restore may have an older one.
            lose(latest)
        } else {
            accept(latest)
            accept(shown)
        }
        if restoredAt > 0 { checkedAfter = restoredAt }
    }

    /// Notes that the server has lost this identity.
    mutating func lose(_ identity: [UInt8]) {
        accept(identity)
        hasGoneBack = true
    }

    /// Makes an identity the latest one.
    mutating func accept(_ identity: [UInt8]) {
        identities = (identities.filter { $0 != identity } + [identity]).suffix(IdentityHistory.countMax)
        hasGoneBack = false
    }
}
