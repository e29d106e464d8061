import Foundation
import RoostCore
import RoostRegisters
import RoostTransport
import Testing

/// Signed changes of groups over HTTP.
@Suite struct SignedGroupResourcesTests {
    /// Ada has made a group. Eve wants to be asked before she is added.
    private struct Hens {
        let server: TestServer
        var tokens: [String: String] = [:]
        let group: String

        init(_ server: TestServer) async throws {
            self.server = server
            for name in ["ada", "bob", "eve"] { tokens[name] = try await server.register(name) }
            _ = try await server.ask("PATCH", "/v1/me", #"{"privacy":{"groups":"nobody"}}"#, token: tokens["eve"])
            group = try await server.ask("POST", "/v1/groups", #"{"name":"hens"}"#, token: tokens["ada"])["group"]
        }

        func post(_ path: String, _ body: String) async throws -> HTTPReply {
            try await server.ask("POST", "/v1/groups/\(group)/\(path)", body, token: tokens["ada"])
        }

        func add(_ users: [String], version: Int) async throws -> HTTPReply {
            let invitations = users.indices.map { signature(UInt8($0 + 1)) }
            return try await post(
                "members", #"{"members":\#(users),\#(signed(version)),"invitations":\#(invitations)}"#)
        }

        func accept() async throws -> HTTPReply {
            try await server.ask("PUT", "/v1/requests/\(group)", token: tokens["eve"])
        }

        func signatures() async throws -> [GroupSignature] {
            let answer = await server.registers.perform(.read(try #require(Address(group))))
            guard case .value(let value) = answer else { return [] }
            return try Group(decoding: value).events.compactMap(\.signature)
        }
    }

    private static func signature(_ byte: UInt8) -> String { Data(repeating: byte, count: 64).base64EncodedString() }
    private static func signed(_ version: Int) -> String { #""version":"\#(version)","signature":"\#(signature(0))""# }

    @Test func `a signed change adds everybody or nobody, and an invitation keeps its signature`() async throws {
        try await TestServer.run { server in
            let hens = try await Hens(server)
            #expect(try await hens.add(["bob", "eve"], version: 3)["code"] == "CHANGED_MEANWHILE")
            #expect(try await hens.accept().status == 404)
            let mixed = try await hens.add(["bob", "eve"], version: 2)
            #expect(mixed["version"] == "1" && mixed.body.contains(#""invited":["eve"]"#))
            #expect(try await hens.add(["bob"], version: 2)["version"] == "2")
            #expect(try await hens.post("link", "{\(Self.signed(2))}").status == 409)
            #expect(try await hens.post("link", "{\(Self.signed(3))}").status == 201)
            #expect(try await hens.accept()["version"] == "4")
            let signatures = try await hens.signatures()
            #expect(signatures.map(\.version) == [2, 3, 2] && signatures.map(\.bytes[0]) == [0, 0, 2])
            #expect(signatures.map(\.isInvitation) == [false, false, true])
        }
    }

    @Test func `an invitation ends with the device that signed it`() async throws {
        try await TestServer.run { server in
            let hens = try await Hens(server)
            #expect(try await hens.add(["eve"], version: 2).status == 200)
            #expect(try await server.ask("DELETE", "/v1/sessions", token: hens.tokens["ada"]).status == 204)
            #expect(try await hens.accept()["code"] == "UNKNOWN_REQUEST")
        }
    }

    @Test func `incomplete signatures are refused, and all of them until the upgrade is final`() async throws {
        try await TestServer.run { server in
            let hens = try await Hens(server)
            for fields in [#""version":"2""#, #""version":"2","signature":"AA==""#, Self.signed(1 << 32)] {
                #expect(try await hens.post("link", "{\(fields)}")["code"] == "BAD_REQUEST")
            }
            #expect(try await hens.post("members", #"{"members":["bob"],\#(Self.signed(2))}"#).status == 400)
            server.registers.storesGroupSignatures = false
            #expect(try await hens.add(["bob"], version: 2).status == 503)
            #expect(try await hens.post("members", #"{"members":["bob"]}"#)["version"] == "2")
        }
    }
}
