import Crypto
import Foundation
import NIOHTTP1
import RoostCore
import RoostPush

/// Web Push (RFC 8030) with VAPID (RFC 8292).
struct WebPush: Sendable {
    let contact: String?
    let values: any ClusterValues
    let pool: HTTPPool
    private let cache = Expiring<P256.Signing.PrivateKey>()
    private let otherKeys = Expiring<[P256.Signing.PrivateKey]>()
    private let tokens = VAPIDTokens()

    /// The cluster's key.
    func key(wallTime: WallTime) async throws -> P256.Signing.PrivateKey {
        let now = wallTime.seconds
        return try await cache.value(atSeconds: now) {
            let bytes: [UInt8] = try await VAPIDKeys(values).own()
            return (try P256.Signing.PrivateKey(rawRepresentation: bytes), now + 3600)
        }
    }

    /// Tries the keys of other regions if the service refuses the cluster's. Services differ in the status for that.
    func send(
        _ push: Push, to endpoint: Endpoint, cipher: WebPushCipher, wallTime: WallTime
    ) async throws -> HTTPAnswer {
        let refusals: [Int] = [400, 401, 403]
        let own: P256.Signing.PrivateKey = try await key(wallTime: wallTime)
        let first: HTTPAnswer = try await send(push, to: endpoint, cipher: cipher, key: own, wallTime: wallTime)
        guard refusals.contains(first.status) else { return first }
        let others: [P256.Signing.PrivateKey] = try await otherKeys.value(atSeconds: wallTime.seconds) {
            (try await VAPIDKeys(values).others().map { try .init(rawRepresentation: $0) }, wallTime.seconds + 10)
        }
        for key in others {
            let answer: HTTPAnswer = try await send(push, to: endpoint, cipher: cipher, key: key, wallTime: wallTime)
            if !refusals.contains(answer.status) { return answer }
        }
        return first
    }

    private func send(
        _ push: Push, to endpoint: Endpoint, cipher: WebPushCipher, key: P256.Signing.PrivateKey, wallTime: WallTime
    ) async throws -> HTTPAnswer {
        let authorization = try tokens.authorization(
            at: endpoint.origin, contact: contact, key: key, now: wallTime.seconds)
        var headers: HTTPHeaders = [
            "authorization": authorization,
            "content-encoding": "aes128gcm",
            "content-type": "application/octet-stream",
            "ttl": String(push.secondsLeft(wallTime: wallTime)),
            "urgency": "high",
        ]
        // The service keeps only the latest push of a topic. Some services decode it as base64url.
        if push.isCollapsible { headers.add(name: "topic", value: Base64URL.encode(push.kind.rawValue.utf8.prefix(6))) }
        let body = try cipher.seal(Array(#"{"type":"\#(push.kind.rawValue)"}"#.utf8))
        return try await pool.send(HTTPPost(endpoint: endpoint, headers: headers, body: body))
    }
}
