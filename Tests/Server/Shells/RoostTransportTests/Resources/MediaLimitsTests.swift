import RoostMedia
import Testing

/// Tests what clients learn about the limits for files.
@Suite struct MediaLimitsTests {
    @Test func `clients are told the node's own limits for files`() async throws {
        try await TestServer.run { server in
            let ada = try await server.register("ada")
            let answer = try await server.ask("GET", "/v1/media", token: ada)
            let limits = server.media.limits
            // The other numbers are the defaults of the settings.
            #expect(answer.status == 200 && limits.fileBytes == 1_000_000)
            #expect(answer["fileBytesMax"] == "1000000" && answer["bytesPerDayMax"] == "\(limits.bytesPerDay)")
            #expect(answer.body.contains(#""uploadsMax":4"#) && answer.body.contains(#""daysMax":30"#))
            let stranger = try await server.ask("GET", "/v1/media")
            #expect(stranger.status == 401)
        }
    }
}
