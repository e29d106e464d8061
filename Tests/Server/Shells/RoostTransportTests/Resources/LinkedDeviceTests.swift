import Crypto
import Foundation
import RoostAPI
import RoostCore
import RoostPush
import RoostRegisters
import RoostTransport
import Testing

/// What a token alone, or the password alone, can do to a linked device. Bob's 11 and 12 are linked, and 13 is not.
@Suite struct LinkedDeviceTests {
    private static let password = #"{"password":"correct horse"}"#
    private static let subscription = #"{"apns":{"token":"\#(String(repeating: "ab", count: 32))"}}"#

    private let vectors: KeyVectors

    init() throws {
        vectors = try KeyVectors.read()
    }

    private func run(
        rates: RequestRates = .standard, _ body: (TestServer, [DeviceID: String]) async throws -> Void
    ) async throws {
        try await TestServer.run(rates: rates) { server in
            let tokens = try await server.addAdaAndBob()
            let linked = try await server.append(Array(try vectors.entries()[..<2]), at: 0, token: tokens[11])
            try #require(linked.status == 204)
            try await body(server, tokens)
        }
    }

    /// Asks for a new token for a device.
    private func renew(
        _ device: DeviceID, _ server: TestServer, token: String? = nil, signature: Data? = nil
    ) async throws -> HTTPReply {
        let proof = signature.map { #","signature":"\#($0.base64EncodedString())""# } ?? ""
        let body = #"{"name":"bob","password":"correct horse","device":"\#(device)"\#(proof)}"#
        return try await server.ask("POST", "/v1/sessions", body, token: token)
    }

    /// The answer to a challenge for device 11, as the specification defines it.
    private func signature(for refusal: HTTPReply, by signer: DeviceID) throws -> Data {
        let challenge = try #require(Data(base64Encoded: refusal["challenge"]))
        var bytes: [UInt8] = [13]
        bytes += "Roost 1 login".utf8
        bytes += [3, 0x62, 0x6F, 0x62, 0, 0, 0, 0, 0, 0, 0, 11]
        bytes += challenge
        return try vectors.signature(of: bytes, by: signer)
    }

    // MARK: A token alone

    @Test func `removing another linked device needs the password`() async throws {
        try await run { server, tokens in
            for body in ["", "{}", #"{"password":"wrong horse"}"#] {
                let refused = try await server.ask("DELETE", "/v1/devices/11", body, token: tokens[12])
                #expect(refused["code"] == "WRONG_CREDENTIALS")
            }
            #expect(try await server.ask("GET", "/v1/me", token: tokens[11]).status == 200)
            #expect(try await server.ask("DELETE", "/v1/devices/13", token: tokens[12]).status == 204, "not linked")
            #expect(try await server.ask("DELETE", "/v1/devices/11", Self.password, token: tokens[12]).status == 204)
            #expect(try await server.ask("DELETE", "/v1/devices/11", token: tokens[12]).status == 404)
            #expect(try await server.ask("DELETE", "/v1/devices/12", token: tokens[12]).status == 204, "itself")
        }
    }

    @Test func `ending the pushes of another linked device needs the password`() async throws {
        try await run { (server, tokens) async throws in
            let path = "/v1/devices/11/push"
            #expect(try await server.ask("PUT", path, Self.subscription, token: tokens[11]).status == 204)
            #expect(try await server.ask("DELETE", path, token: tokens[12])["code"] == "WRONG_CREDENTIALS")
            #expect(try await server.ask("GET", path, token: tokens[11]).status == 200)
            #expect(try await server.ask("DELETE", path, Self.password, token: tokens[12]).status == 204)
            #expect(try await server.ask("GET", path, token: tokens[11])["code"] == "NO_SUBSCRIPTION")
        }
    }

    @Test(arguments: [(11, 200), (13, 404)] as [(UInt64, Int)])
    func `a device's push token displaces the same one only at an unlinked device`(
        first: UInt64, status: Int
    ) async throws {
        try await run { server, tokens in
            for device in [DeviceID(first), 12] {
                let path = "/v1/devices/\(device)/push"
                let answer = try await server.ask("PUT", path, Self.subscription, token: tokens[device])
                #expect(answer.status == 204)
            }
            #expect(try await server.ask("GET", "/v1/devices/\(first)/push", token: tokens[12]).status == status)
        }
    }

    @Test func `a device that uses up the account's changes can still be removed`() async throws {
        var rates = RequestRates.standard
        rates[.change] = Rate(burst: 3, interval: .seconds(3600))
        try await run(rates: rates) { server, tokens in
            let entries = try vectors.entries()
            #expect(try await server.append([entries[2]], at: 2, token: tokens[12]).status == 204)
            for _ in 0..<3 { _ = try await server.ask("DELETE", "/v1/contacts/ada", token: tokens[12]) }
            #expect(try await server.ask("DELETE", "/v1/contacts/ada", token: tokens[13]).status == 429)
            let removal = try await server.append([entries[3]], at: 3, token: tokens[13], password: "correct horse")
            #expect(removal.status == 204)
            #expect(try await server.ask("DELETE", "/v1/devices/11", Self.password, token: tokens[13]).status == 204)
            let change = #"{"password":"correct horse","newPassword":"battery staple"}"#
            #expect(try await server.ask("PUT", "/v1/me/password", change, token: tokens[13]).status == 204)
        }
    }

    // MARK: The password alone

    @Test func `a new token for a linked device needs its own token`() async throws {
        try await run { (server, tokens) async throws in
            for token in [nil, tokens[12], tokens[0]] {
                #expect(try await renew(11, server, token: token)["code"] == "UNKNOWN_DEVICE")
            }
            #expect(try await server.ask("GET", "/v1/me", token: tokens[11]).status == 200)
            #expect(try await renew(11, server, token: tokens[11])["device"] == "11")
            #expect(try await renew(11, server, token: tokens[11]).status == 404, "that token is an old one")
            #expect(try await renew(13, server)["device"] == "13", "not linked")
        }
    }

    @Test func `a linked device without its token signs a challenge, which works once`() async throws {
        try await run { server, _ in
            let refusal = try await renew(11, server)
            let (own, other) = (try signature(for: refusal, by: 11), try signature(for: refusal, by: 12))
            for wrong in [other, Data()] { #expect(try await renew(11, server, signature: wrong).status == 404) }
            #expect(try await renew(11, server, signature: own)["device"] == "11")
            #expect(try await renew(11, server, signature: own).status == 404)
            let guess = #"{"name":"bob","password":"wrong horse","device":"11"}"#
            #expect(try await server.ask("POST", "/v1/sessions", guess)["challenge"] == "")
        }
    }

    @Test func `a device that is about to be linked cannot be taken over`() async throws {
        try await run { server, tokens in
            let keys = try vectors.signingKey(of: 13).publicKey.rawRepresentation + Data(count: 32)
            let link =
                #"{"keys":"\#(keys.base64EncodedString())","request":"\#(Data(count: 32).base64EncodedString())"}"#
            #expect(try await server.ask("PUT", "/v1/me/link", link, token: tokens[13]).status == 204)
            #expect(try await renew(13, server)["code"] == "UNKNOWN_DEVICE")
        }
    }

    // MARK: Quotas and deletion

    @Test func `another node does not allow more changes of the chain`() async throws {
        var rates = RequestRates.standard
        rates[.chain] = Rate(burst: 1, interval: .seconds(3600))
        try await run(rates: rates) { [rates] server, tokens in
            let entries = try vectors.entries()
            #expect(try await server.append([entries[2]], at: 2, token: tokens[12]).status == 204)
            try await TestServer.run(rates: rates, sibling: server) { other in
                let refused = try await other.append([entries[3]], at: 3, token: tokens[12])
                #expect(refused["code"] == "RATE_LIMITED" && refused.header("Retry-After") != nil)
                let own = try await other.append([entries[3]], at: 3, token: tokens[13], password: "correct horse")
                #expect(own.status == 204, "each device has its own quota")
            }
        }
    }

    @Test func `other nodes do not allow more new identities`() async throws {
        try await run { server, tokens in
            var statuses: [Int] = []
            for number in 1...4 as ClosedRange<UInt8> {
                // Another key for agreements makes another identity.
                var signed = Array(try vectors.entries()[0].bytes[..<113])
                signed[80] ^= number
                let labelled: [UInt8] = [13] + Array("Roost 1 entry".utf8) + signed
                let entry = Data(signed) + (try vectors.signature(of: labelled, by: 11))
                let body = #"{"password":"correct horse","entry":"\#(entry.base64EncodedString())"}"#
                try await TestServer.run(sibling: server) { other in
                    statuses.append(try await other.ask("POST", "/v1/me/identity", body, token: tokens[11]).status)
                }
            }
            #expect(statuses == [204, 204, 204, 429])
        }
    }

    @Test func `push subscriptions and quotas go with the account`() async throws {
        try await run { server, tokens in
            let bob = Address(try #require(UserName("bob")))
            _ = try await server.append([try vectors.entries()[2]], at: 2, token: tokens[12])
            _ = try await server.ask("PUT", "/v1/devices/11/push", Self.subscription, token: tokens[11])
            let registers = [SubscriptionList.address(of: bob), bob.part("quotas")]
            for register in registers { #expect(await server.registers.perform(.read(register)) != .value([])) }
            #expect(try await server.ask("DELETE", "/v1/me", Self.password, token: tokens[11]).status == 204)
            for register in registers { #expect(await server.registers.perform(.read(register)) == .value([])) }
        }
    }
}
