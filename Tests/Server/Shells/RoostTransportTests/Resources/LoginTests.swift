import Foundation
import RoostAPI
import RoostCore
import RoostTransport
import Testing

/// Logging in while others try to prevent it.
@Suite struct LoginTests {
    private static let right = #"{"name":"ada","password":"correct horse"}"#
    private static let wrong = #"{"name":"ada","password":"wrong horse"}"#

    private static func threeLogins() -> RequestRates {
        var rates = RequestRates.standard
        rates[.login] = Rate(burst: 3, interval: .seconds(3600))
        return rates
    }

    @Test func `other clients at the same address cannot lock out a device of the account`() async throws {
        try await TestServer.run(rates: Self.threeLogins()) { server in
            let token = try await server.register("ada")
            let device = try await server.ask("GET", "/v1/me", token: token)["device"]
            for _ in 0..<3 { #expect(try await server.ask("POST", "/v1/sessions", Self.wrong).status == 401) }
            #expect(try await server.ask("POST", "/v1/sessions", Self.right).status == 429)
            // Log in with the device's token, with its id alone, and to change the password.
            #expect(try await server.ask("POST", "/v1/sessions", Self.right, token: token).status == 201)
            let change = #"{"password":"correct horse","newPassword":"another horse"}"#
            #expect(try await server.ask("PUT", "/v1/me/password", change, token: token).status == 204)
            let known = #"{"name":"ada","password":"another horse","device":"\#(device)"}"#
            #expect(try await server.ask("POST", "/v1/sessions", known).status == 201)
            // Another user's token or an invented device does not bypass the limit.
            let eve = try await server.register("eve")
            #expect(try await server.ask("POST", "/v1/sessions", Self.right, token: eve).status == 429)
            let guess = #"{"name":"ada","password":"another horse","device":"17"}"#
            #expect(try await server.ask("POST", "/v1/sessions", guess).status == 429)
        }
    }

    @Test func `an attempt that the node could not check does not count`() async throws {
        try await TestServer.run(rates: Self.threeLogins()) { server in
            _ = try await server.register("ada")
            server.passwords.setOverloaded(true)
            for _ in 0..<5 { #expect(try await server.ask("POST", "/v1/sessions", Self.right).status == 503) }
            server.passwords.setOverloaded(false)
            for _ in 0..<3 { #expect(try await server.ask("POST", "/v1/sessions", Self.right).status == 201) }
            #expect(try await server.ask("POST", "/v1/sessions", Self.right).status == 429)
        }
    }

    @Test func `a user with too many devices sees the list, and can replace one`() async throws {
        try await TestServer.run { server in
            let ada = try await server.register("ada")
            let login = #"{"name":"ada","password":"correct horse","deviceName":"browser"}"#
            for _ in 1..<Limits.devicesMax {
                #expect(try await server.ask("POST", "/v1/sessions", login).status == 201)
            }
            let full = try await server.ask("POST", "/v1/sessions", login)
            #expect(full.status == 409)
            let answer = try JSONDecoder().decode(ErrorAnswer.self, from: Data(full.body.utf8))
            #expect(answer.error.code == .tooManyDevices)
            let devices = try #require(answer.devices)
            #expect(devices.map(\.name) == [""] + Array(repeating: "browser", count: 5))
            func replace(_ device: String) async throws -> HTTPReply {
                let body = #"{"name":"ada","password":"correct horse","replace":"\#(device)"}"#
                return try await server.ask("POST", "/v1/sessions", body)
            }
            let replaced = try await replace(devices[1].device)
            #expect(replaced.status == 201)
            let list = try await server.ask("GET", "/v1/devices", token: ada).body
            #expect(!list.contains(devices[1].device) && list.contains(replaced["device"]))
            #expect(try await replace(devices[1].device)["code"] == "UNKNOWN_DEVICE")
            #expect(try await replace("x")["code"] == "BAD_REQUEST")
            let both = #"{"name":"ada","password":"correct horse","device":"1","replace":"2"}"#
            #expect(try await server.ask("POST", "/v1/sessions", both)["code"] == "BAD_REQUEST")
            // After a wrong password, the response does not list the devices.
            let guessed = try await server.ask("POST", "/v1/sessions", Self.wrong)
            #expect(guessed.status == 401 && !guessed.body.contains("devices"))
        }
    }

    @Test func `if two clients register a name at once, the second is told that it is taken`() async throws {
        try await TestServer.run { server in
            let name = try #require(UserName("ada"))
            let winner = Account(name: name, password: .none)
            server.registers.overtake(Address(name), with: winner.encode())
            let loser = try await server.ask("POST", "/v1/users", Self.right)
            #expect(loser.status == 409)
            #expect(loser["code"] == "NAME_TAKEN")
        }
    }

    @Test func `a password is the same on every keyboard`() async throws {
        try await TestServer.run { server in
            let composed = #"{"name":"ada","password":"B\u00fcro \uff11\uff12\uff13"}"#
            let made = try await server.ask("POST", "/v1/users", composed)
            #expect(made.status == 201)
            let decomposed = #"{"name":"ada","password":"Bu\u0308ro 123"}"#
            #expect(try await server.ask("POST", "/v1/sessions", decomposed).status == 201)
            let other = #"{"name":"ada","password":"Buro 123"}"#
            #expect(try await server.ask("POST", "/v1/sessions", other).status == 401)
        }
    }

    @Test func `no password costs as much as normalising a whole body of combining marks`() throws {
        func marks(bytes: Int) -> String {
            let count = (bytes - 1) / 4
            return "a" + String(repeating: "\u{301}", count: count) + String(repeating: "\u{323}", count: count)
        }
        let (longest, body) = (marks(bytes: Limits.passwordBytesMax), marks(bytes: Limits.httpBodyBytesMax))
        // The first call loads Unicode's tables.
        #expect(Password(longest)?.bytes.isEmpty == false)
        let whole = processorTime { #expect(!body.precomposedStringWithCompatibilityMapping.isEmpty) }
        let accepted = processorTime { #expect(Password(longest) != nil) }
        let refused = processorTime { #expect(Password(body) == nil) }
        #expect(accepted * 4 < whole && refused * 4 < whole)
    }
}
