import Foundation
import RoostCore
import RoostServer
import RoostSettings
import Testing

/// The addresses that a node advertises when it listens on all interfaces.
@Suite struct ReachableAddressTests {
    private func settings(_ flags: [String: String]) async throws -> NodeSettings {
        try await NodeSettings.read(flags: flags, file: nil).reachable()
    }

    @Test(arguments: [("0.0.0.0", "127.0.0.1"), ("[::]", "[::1]")])
    func `a node advertises the address of the interface that leads to its seeds`(any: String, own: String) async throws
    {
        let settings = try await settings([
            "listen": "\(any):7400", "peer-listen": "\(any):7411", "seeds": "\(own):7401,\(own):7411",
        ])
        #expect(settings.advertise == "\(own):7411")
        #expect(settings.peerListen == "\(any):7411")
        #expect(settings.clientAdvertise.hasSuffix(":7400") && !settings.clientAdvertise.hasPrefix(any))
    }

    @Test func `the names of the seeds are looked up together`() async throws {
        let seeds = (1...5).map { "n\($0).test:7401" }
        let asking = DispatchGroup()
        for _ in seeds { asking.enter() }
        let names = SeedLookup { _, port in
            asking.leave()
            asking.wait()
            return [IPEndpoint("127.0.0.1:\(port)")].compactMap(\.self)
        }
        var awaited: [String] = []
        let flags = ["peer-listen": "0.0.0.0:7411", "seeds": seeds.joined(separator: ",")]
        let settings = try await NodeSettings.read(flags: flags, file: nil).reachable(names: names) { awaited = $0 }
        #expect(settings.advertise == "127.0.0.1:7411" && awaited == seeds)
    }

    @Test func `silent name servers delay the start only for a limited time, and the error names them`() async throws {
        let silence = DispatchGroup()
        silence.enter()
        defer { silence.leave() }
        var names = SeedLookup { _, _ in
            silence.wait()
            return []
        }
        (names.patience, names.checkPatience) = (.milliseconds(10), .milliseconds(10))
        func advertised(_ listen: String, seeds: String) async throws -> String {
            let flags = ["peer-listen": "\(listen):7411", "seeds": seeds]
            return try await NodeSettings.read(flags: flags, file: nil).reachable(names: names).advertise
        }
        #expect(try await advertised("127.0.0.1", seeds: "a.test:1") == "127.0.0.1:7411")
        #expect(try await advertised("0.0.0.0", seeds: "a.test:1,127.0.0.1:1") == "127.0.0.1:7411")
        let error = await #expect(throws: SettingsError.self) {
            try await advertised("0.0.0.0", seeds: "a.test:1,b.test:1")
        }
        #expect(error?.description.contains("no address for a.test:1, b.test:1") == true)
    }

    @Test func `configured addresses are not changed`() async throws {
        let settings = try await settings([
            "listen": "0.0.0.0:7400", "peer-listen": "0.0.0.0:7401", "advertise": "n1.example:7401",
        ])
        #expect(settings.advertise == "n1.example:7401")
        #expect(settings.clientAdvertise == "n1.example:7400", "clients find it at the same host")
        #expect(try await self.settings([:]).advertise == "127.0.0.1:7401")
    }

    @Test func `the error for an unreachable node says what to add`() async throws {
        for (flags, hint) in [
            (["peer-listen": "0.0.0.0:7401"], "--advertise ADDRESS:7401"),
            (["seeds": "192.0.2.7:7401"], "--peer-listen 0.0.0.0:7401"),
            (["peer-listen": "localhost:7401", "seeds": "[::1]:1,192.0.2.7:1"], "--peer-listen 0.0.0.0:7401"),
        ] {
            let error = await #expect(throws: SettingsError.self) { try await self.settings(flags) }
            #expect(error?.description.contains(hint) == true, "\(flags): \(error?.description ?? "")")
        }
        await #expect(throws: SettingsError.self) { try await self.settings(["seeds": "10.0.0.1"]) }
    }
}
