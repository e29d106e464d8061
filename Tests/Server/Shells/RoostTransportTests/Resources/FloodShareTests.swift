import Foundation
import RoostAPI
import RoostCore
import RoostRegisters
import Testing

@Suite("Shares that a flood cannot take")
struct FloodShareTests {
    private static let rates: RequestRates = [
        .login: Rate(burst: 3, interval: .days(1)), .pass: Rate(burst: 2, interval: .days(1)),
        .passes: Rate(burst: 5, interval: .days(1)), .event: Rate(burst: 3, interval: .days(1)),
    ]

    private func logIn(
        _ server: TestServer, _ pass: String = "", name: String = "ada", password: String = "correct horse"
    ) async throws -> HTTPReply {
        let body = #"{"name":"\#(name)","password":"\#(password)","devicePass":"\#(pass)"}"#
        let answer = try await server.ask("POST", "/v1/sessions", body)
        if answer.status == 201 { _ = try await server.ask("DELETE", "/v1/sessions", token: answer["token"]) }
        return answer
    }

    @Test func `a stolen pass has few guesses, and leaves the owner's`() async throws {
        try await TestServer.run(rates: Self.rates) { server in
            for name in ["ada", "eve"] { _ = try await server.register(name) }
            let (own, stolen) = (try await logIn(server)["devicePass"], try await logIn(server)["devicePass"])
            let foreign = try await logIn(server, name: "eve")["devicePass"]
            let before = server.passwords.hashes
            for _ in 0..<10 { _ = try await logIn(server, stolen, password: "wrong horse") }
            // Two of the pass, and the last one of the address.
            #expect(server.passwords.hashes == before + 3)
            for pass in ["", foreign, "0" + own, own + "A"] { #expect(try await logIn(server, pass).status == 429) }
            // New passes bring no attempts beyond those of the account.
            var pass = own
            for status in [201, 201, 201, 429] {
                let answer = try await logIn(server, pass)
                #expect(answer.status == status)
                pass = answer["devicePass"]
            }
        }
    }

    @Test func `a stored pass holds until the password changes`() throws {
        let tests = (0..<5).reduce(URL(filePath: #filePath)) { url, _ in url.deletingLastPathComponent() }
        let sample = try String(contentsOf: tests.appending(path: "released/records/device-pass"), encoding: .utf8)
        var account = Account(
            name: try #require(UserName("ada")), password: .unset(salt: Array(repeating: 1, count: 16)))
        #expect(DevicePass(sample, of: account) != nil)
        account.password.salt[0] = 2
        #expect(DevicePass(sample, of: account) == nil)
    }

    @Test func `an author's group events are limited, but refusals and leaving are free`() async throws {
        try await TestServer.run(rates: Self.rates) { server in
            let (eve, ada) = (try await server.register("eve"), try await server.register("ada"))
            let body = #"{"name":"hens","members":[]}"#
            let path = "/v1/groups/" + (try await server.ask("POST", "/v1/groups", body, token: eve)["group"])
            for status in [200, 200, 429] {
                #expect(try await server.ask("PATCH", path, body, token: eve).status == status)
                #expect(try await server.ask("PATCH", path, body, token: ada).status != 200)
            }
            #expect(try await server.ask("POST", "/v1/groups", body, token: eve).status == 429)
            #expect(try await server.ask("POST", "/v1/groups", body, token: ada).status == 201)
            #expect(try await server.ask("POST", path + "/dissolve", token: eve).status == 204)
        }
    }

    @Test func `new accounts leave room for the reports of older ones`() async throws {
        try await TestServer.run { server in
            // Their reports share one register.
            let names = (0..<2000).map { "user-\($0)" }.filter { SHA256.hash64(of: $0) % 64 == 0 }
            var accepted: [UInt64: Int] = [:]
            for (name, days) in zip(names, [0, 0, 0, 0, 0, 0, 0, 0, 2, 2, 2, 40] as [UInt64]) {
                let token = try await server.register(name)
                let time = UInt64(Date().timeIntervalSince1970 * 1000) - days * 86_400_000
                let part = try #require(Address(name)).part(.created)
                _ = await server.registers.perform(.change(part, .replace([], with: Array("\(time)".utf8))))
                for number in 0..<5 {
                    let body = #"{"user":"\#(name)","text":"\#(String(repeating: String(number), count: 2000))"}"#
                    let answer = try await server.ask("POST", "/v1/reports", body, token: token)
                    if answer.status == 201 { accepted[days, default: 0] += 1 }
                }
            }
            let (new, young): (Int, Int) = (accepted[0] ?? 0, accepted[2] ?? 0)
            #expect((5..<20).contains(new) && (5..<15).contains(young))
            #expect(accepted[40] == 5)
        }
    }
}
