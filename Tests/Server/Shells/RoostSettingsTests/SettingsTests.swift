import Foundation
import RoostCore
import RoostSettings
import Testing

/// Rate limits and other settings.
@Suite struct SettingsTests {
    @Test func `limits have defaults and can be turned off`() async throws {
        #expect(try await NodeSettings.read(flags: [:], file: nil).rates == NodeSettings.defaults.rates)
        let keys = [
            "sends-per-second", "account-sends-per-second", "lookups-per-minute", "logins-per-minute",
            "accounts-per-minute", "groups-per-minute",
        ]
        let none = try await NodeSettings.read(
            flags: Dictionary(uniqueKeysWithValues: keys.map { ($0, "0") }), file: nil)
        let rates: RateSettings = none.rates
        #expect(rates.sendsPerSecond == 0 && rates.accountSendsPerSecond == 0 && rates.lookupsPerMinute == 0)
        #expect(rates.loginsPerMinute == 0 && rates.accountsPerMinute == 0 && rates.groupsPerMinute == 0)
        for key in keys {
            for value in ["-1", "many", "1000001"] {
                await #expect(throws: SettingsError.self) {
                    try await NodeSettings.read(flags: [key: value], file: nil)
                }
            }
        }
    }

    @Test func `the password cost can be set within its range`() async throws {
        #expect(try await NodeSettings.read(flags: [:], file: nil).passwordCost == 15)
        #expect(try await NodeSettings.read(flags: ["password-cost": "4"], file: nil).passwordCost == 4)
        for value in ["3", "17", "much"] {
            await #expect(throws: SettingsError.self) {
                try await NodeSettings.read(flags: ["password-cost": value], file: nil)
            }
        }
    }

    @Test func `idle devices are removed after 30 days unless configured otherwise`() async throws {
        #expect(try await NodeSettings.read(flags: [:], file: nil).deviceIdleDays == 30)
        #expect(try await NodeSettings.read(flags: ["device-idle-days": "0"], file: nil).deviceIdleDays == 0)
        for value in ["-1", "3651", "long"] {
            await #expect(throws: SettingsError.self) {
                try await NodeSettings.read(flags: ["device-idle-days": value], file: nil)
            }
        }
    }

    @Test func `the settings for files become limits`() async throws {
        #expect(try await NodeSettings.read(flags: [:], file: nil).media == NodeSettings.defaults.media)
        let set = try await NodeSettings.read(
            flags: ["media-data": "/disk2", "media-file-mib": "7", "media-days": "365"], file: nil)
        #expect(set.media.directory == "/disk2" && set.media.fileMebibytes == 7 && set.media.days == 365)
        for (key, value) in [
            ("media-file-mib", "0"), ("media-file-mib", "9223372036854775807"), ("media-uploads", "0"),
            ("media-mib-per-day", "-1"), ("media-days", "long"), ("media-free-percent", "91"),
        ] {
            await #expect(throws: SettingsError.self, "\(key) \(value)") {
                try await NodeSettings.read(flags: [key: value], file: nil)
            }
        }
    }

    @Test func `a bucket for files has a name, a region and an address`() async throws {
        #expect(try await NodeSettings.read(flags: [:], file: nil).media.bucket == .none)
        let set = try await NodeSettings.read(
            flags: ["media-store": "s3://media.example", "s3-endpoint": "http://10.0.0.9:9000", "s3-style": "host"],
            file: nil)
        #expect(set.media.bucket.store == "s3://media.example" && set.media.bucket.region == "us-east-1")
        for (key, value) in [
            ("media-store", "media"), ("media-store", "s3://"), ("media-store", "s3://a/b"), ("s3-style", "virtual"),
            ("s3-endpoint", "10.0.0.9:9000"), ("s3-region", "eu central"), ("media-file-mib", "5121"),
        ] {
            let flags = ["media-store": "s3://media"].merging([key: value]) { $1 }
            let error = await #expect(throws: SettingsError.self, "\(key) \(value)") {
                try await NodeSettings.read(flags: flags, file: nil)
            }
            #expect(error?.description.contains("--\(key) ") == true)
        }
    }

    @Test func `the limits for conversations can be set within their ranges`() async throws {
        #expect(try await NodeSettings.read(flags: [:], file: nil).conversations == NodeSettings.defaults.conversations)
        let set = try await NodeSettings.read(
            flags: ["edit-minutes": "0", "deletion-minutes": "525600", "group-members": "2"], file: nil)
        let limits: ConversationSettings = set.conversations
        #expect(limits.editMinutes == 0 && limits.deletionMinutes == 525_600 && limits.groupMembers == 2)
        for (key, values) in [
            "edit-minutes": ["-1", "long", "525601"], "deletion-minutes": ["-1", "525601"],
            "group-members": ["1", "1025", "all"],
        ] {
            for value in values {
                await #expect(throws: SettingsError.self) {
                    try await NodeSettings.read(flags: [key: value], file: nil)
                }
            }
        }
    }

    @Test func `a node uses all cores but two for event loops, one to twelve`() {
        #expect([1, 2, 3, 4, 8, 16, 128].map(NodeSettings.defaultLoops) == [1, 1, 1, 2, 6, 12, 12])
    }

    @Test func `the log waits for four poll intervals, or not at all`() async throws {
        #expect(try await NodeSettings.read(flags: [:], file: nil).syncInterval == .milliseconds(4))
        #expect(try await NodeSettings.read(flags: ["poll-interval-ms": "0"], file: nil).syncInterval.nanoseconds == 0)
    }

    @Test func `only a poll interval that was set holds on an idle node`() async throws {
        #expect(try await NodeSettings.read(flags: [:], file: nil).pausesOnlyWhenBusy)
        #expect(try await !NodeSettings.read(flags: ["poll-interval-ms": "4"], file: nil).pausesOnlyWhenBusy)
    }

    @Test func `the poll interval can be turned off, and is at most 10 ms`() async throws {
        #expect(try await NodeSettings.read(flags: ["poll-interval-ms": "0"], file: nil).pollIntervalMilliseconds == 0)
        await #expect(throws: SettingsError.self) {
            try await NodeSettings.read(flags: ["poll-interval-ms": "11"], file: nil)
        }
    }

    @Test func `the file may contain numbers, truth values and lists`() async throws {
        let file = FileManager.default.temporaryDirectory.appending(path: "roost-\(UUID().uuidString).json")
        try Data(#"{"loops": 2, "no-web": true, "seeds": ["10.0.0.1:7401", "10.0.0.2:7401"], "zone": "b"}"#.utf8)
            .write(to: file)
        defer { try? FileManager.default.removeItem(at: file) }
        let settings = try await NodeSettings.read(flags: ["zone": "a"], file: file.path)
        #expect(settings.loops == 2 && !settings.access.servesWeb && settings.zone == "a")
        #expect(settings.seeds == ["10.0.0.1:7401", "10.0.0.2:7401"])
    }

    @Test func `access settings are parsed, and an invalid one prevents the start`() async throws {
        let untold = try await NodeSettings.read(flags: [:], file: nil)
        #expect(untold.access == .defaults)
        #expect(!untold.access.trustedProxies.contains(.unspecified))
        let second = try await NodeSettings.read(flags: ["listen": "10.0.0.1:7410"], file: nil)
        #expect(second.access.adminListen == "127.0.0.1:7412")
        let set = try await NodeSettings.read(
            flags: ["trusted-proxies": "10.0.0.5, 10.1.0.0/16", "admin-listen": "127.0.0.1:0", "no-web": "true"],
            file: nil)
        #expect(untold.access.servesWeb && !set.access.servesWeb)
        #expect(set.access.trustedProxies.contains(IPAddress(ipv4: 0x0A01_0203)))
        #expect(!set.access.trustedProxies.contains(IPAddress(ipv4: 0x0A02_0203)))
        for (key, value) in [
            ("trusted-proxies", "proxy.example"), ("trusted-proxies", "10.0.0.0/33"), ("admin-listen", "7402"),
            ("allowed-origins", "chat.example"), ("connections-per-address", "-1"),
            ("no-web", "maybe"),
        ] {
            await #expect(throws: SettingsError.self, "\(key) \(value)") {
                try await NodeSettings.read(flags: [key: value], file: nil)
            }
        }
    }
}
