import Foundation
import RoostCore
import RoostFuzzing
import RoostOIDC
import RoostTestSize
import Testing

/// Fuzzes what a node reads from an OpenID Connect provider.
@Suite struct SignOnFuzzTests {
    private struct Signed: Decodable {
        let keys: String
        let token: String
    }

    private let issuer = "https://login.test"
    private let now = Date(timeIntervalSince1970: 1000)

    private func decode<Value: Decodable>(_ type: Value.Type, _ bytes: [UInt8]) throws -> Value {
        let decoder = JSONDecoder()
        decoder.keyDecodingStrategy = .convertFromSnakeCase
        return try decoder.decode(type, from: Data(bytes))
    }

    /// `read` must take the seed and some of its variants, but none that lacks a `needed` text.
    private func fuzz(_ seed: String, needed: [String], read: ([UInt8]) async throws -> Void) async throws {
        try await read(Array(seed.utf8))
        var taken = 0
        for number in TestSize.sample(0..<7000) {
            let input = Mutator.variant(number, of: [Array(seed.utf8)])
            do { try await read(input) } catch { continue }
            let isWhole = needed.allSatisfy { Data(input).range(of: Data($0.utf8)) != nil }
            try #require(isWhole, "\(String(decoding: input.filter { $0 != 0 }, as: UTF8.self))")
            taken += 1
        }
        #expect(taken > 0)
    }

    /// Keys of RSA, P-256 and Ed25519, each with a token by PyJWT.
    private func signed(_ index: Int) throws -> Signed {
        let tests = (0..<3).reduce(URL(filePath: #filePath)) { url, _ in url.deletingLastPathComponent() }
        let file = try Data(contentsOf: tests.appending(path: "operators/single_sign_on/signed.json"))
        return try decode([Signed].self, Array(file))[index]
    }

    @Test func `an ID token needs its issuer, audience and nonce`() async throws {
        let attempt = LoginAttempt(secret: [1], isFresh: true)
        let seed = """
            {"iss":"\(issuer)","aud":["roost","b"],"azp":"roost","sub":"4711","nonce":"\(attempt.nonce)",
            "auth_time":999,"address":{"a":[null,true]}}
            """
        try await fuzz(seed, needed: ["login.test\"", "\"roost\"", attempt.nonce]) {
            let token = try decode(IDToken.self, $0)
            let subject = try token.subject(issuer: issuer, client: "roost", attempt: attempt, now: now)
            #expect(!subject.isEmpty)
        }
    }

    @Test func `a logout token needs its event, and somebody to log out`() async throws {
        let seed = """
            {"iss":"\(issuer)","aud":"roost","sub":"4711","sid":"1","jti":"2","iat":999,
            "events":{"http://schemas.openid.net/event/backchannel-logout":{}}}
            """
        try await fuzz(seed, needed: ["login.test\"", "\"roost\"", "backchannel-logout\""]) {
            let logout = try decode(IDToken.self, $0).logout(issuer: issuer, client: "roost", now: now)
            #expect((logout.subject ?? logout.session)?.isEmpty == false && !logout.id.isEmpty)
        }
    }

    @Test func `no metadata sends a secret without HTTPS`() async throws {
        let seed = """
            {"issuer":"\(issuer)/","authorization_endpoint":"\(issuer)/a?b=1","token_endpoint":"\(issuer):443/t",
            "jwks_uri":"https://[2001:db8::1]:8/k","scopes_supported":["openid"]}
            """
        try await fuzz(seed, needed: ["login.test"]) {
            let metadata = try decode(ProviderMetadata.self, $0)
            try metadata.check(issuer: issuer)
            #expect(metadata.tokenEndpoint.utf8.starts(with: "https://".utf8))
        }
    }

    @Test(arguments: 0..<3)
    func `a changed set of keys is used or refused`(index: Int) async throws {
        let seed = try signed(index)
        try await fuzz(seed.keys, needed: []) { _ = try await decode(SigningKeys.self, $0).verify(seed.token) }
    }

    @Test(arguments: 0..<3)
    func `no token with a changed part is signed`(index: Int) async throws {
        let seed = try signed(index)
        let keys = try decode(SigningKeys.self, Array(seed.keys.utf8))
        let right: [[UInt8]] = seed.token.split(separator: ".").compactMap { Base64URL.decode($0.utf8) }
        for number in TestSize.sample(0..<3500) {
            var parts = right
            parts[number % 3] = Mutator.variant(number, of: [right[number % 3]])
            guard parts != right else { continue }
            let token = parts.map { Base64URL.encode($0) }.joined(separator: ".")
            await #expect(throws: OIDCFailure.unsigned, "\(token)") { _ = try await keys.verify(token) }
        }
    }
}
