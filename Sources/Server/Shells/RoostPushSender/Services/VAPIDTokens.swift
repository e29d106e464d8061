import Crypto
import Foundation
import RoostCore
import RoostPush
import Synchronization

/// Keeps a signed token for each origin and key, because Apple asks senders to renew theirs at most once an hour.
final class VAPIDTokens: Sendable {
    /// Services allow 24 hours. Half of that tolerates a wrong clock in both directions.
    private static let lifetimeSeconds: UInt64 = 12 * 3600
    private static let useSeconds: UInt64 = 2 * 3600
    private static let countMax = 256

    private struct Use: Hashable {
        let origin: String
        let publicKey: String
    }

    private struct Entry {
        let seconds: Range<UInt64>
        let token: String
    }

    private let entries = Mutex<[Use: Entry]>([:])

    /// The value of `Authorization`.
    func authorization(
        at origin: String, contact: String?, key: P256.Signing.PrivateKey, now: UInt64
    ) throws -> String {
        let publicKey = Base64URL.encode(key.publicKey.x963Representation)
        let use = Use(origin: origin, publicKey: publicKey)
        let token = try entries.withLock { entries -> String in
            if let known = entries[use], known.seconds.contains(now) {
                return known.token
            }
            // Strangers choose origins, and must not push out the tokens of the vendors.
            if entries.count >= VAPIDTokens.countMax {
                entries = entries.filter { WellKnownServer.name(of: $0.key.origin) == $0.key.origin }
            }
            let token = try WebToken(sub: contact, aud: origin, exp: now + VAPIDTokens.lifetimeSeconds).signed(
                with: key)
            // Pushes of one moment may come out of order.
            let seconds = now - min(now, 60)..<now + VAPIDTokens.useSeconds
            entries[use] = Entry(seconds: seconds, token: token)
            return token
        }
        return "vapid t=\(token), k=\(publicKey)"
    }
}
