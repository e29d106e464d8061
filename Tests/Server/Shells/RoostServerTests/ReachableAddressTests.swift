import RoostServer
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
