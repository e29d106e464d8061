import Foundation
import RoostDevice
import Testing

extension ClusterProcessTests {
    /// The pauses that make ordinary rates cheap. A busy machine only makes these tests easier to pass.
    @Suite(.serialized) struct Pauses {
        /// At most 100 polls and 25 syncs a second.
        private let settings = ["--poll-interval-ms", "10", "--loops", "1"]

        @Test(.timeLimit(.minutes(1)))
        func `messages to several people share syncs`() async throws {
            try await TestCluster.run(1, settings: settings) { cluster in
                let (alice, bob) = (try await cluster.user("alice"), try await cluster.user("bob"))
                try await alice.connect()
                // Two streams, because the log stops pausing for a single one.
                for number in 0..<160 {
                    await alice.say("\(number)", to: number.isMultiple(of: 2) ? bob : alice)
                    try await Task.sleep(for: .milliseconds(8))
                }
                try await alice.all(.sent)
                // The log may not pause in the first half second, because the sign-ups came one by one.
                let times = await alice.sentTimes.suffix(80)
                let gaps = zip(times, times.dropFirst()).map { $1 - $0 }
                let long = gaps.filter { $0 >= .milliseconds(25) }
                #expect(long.reduce(Duration.zero, +) * 2 > gaps.reduce(.zero, +))
            }
        }

        @Test(.timeLimit(.minutes(1)))
        func `frames of many clients share wake-ups`() async throws {
            try await TestCluster.run(1, settings: settings) { cluster in
                var clients: [TestClient] = []
                for number in 0..<32 { clients.append(try await cluster.user("user-\(number)")) }
                for client in clients { try await client.connect() }
                func talk(rounds: Int) async throws {
                    for _ in 0..<rounds {
                        for (client, other) in zip(clients, clients.reversed()) {
                            await client.say("hello", to: other)
                            try await Task.sleep(for: .milliseconds(2))
                        }
                    }
                }
                // The loop decides once a second whether to pause.
                try await talk(rounds: 32)
                let process = try #require(await cluster[1].processID)
                let (before, start) = (try Pauses.wakeUps(of: process), ContinuousClock.now)
                try await talk(rounds: 16)
                let perSecond = Double(try Pauses.wakeUps(of: process) - before) / ((.now - start) / .seconds(1))
                // A poll may wait after its pause, and the other loops have timers.
                #expect(perSecond < 300)
            }
        }

        /// How often the event loops of a process have gone to sleep.
        private static func wakeUps(of process: Int32) throws -> Int {
            let folder = "/proc/\(process)/task"
            return try FileManager.default.contentsOfDirectory(atPath: folder).reduce(0) { sum, thread in
                // A thread of a pool may have ended meanwhile.
                guard let data = FileHandle(forReadingAtPath: "\(folder)/\(thread)/status")?.readDataToEndOfFile(),
                    let match = String(decoding: data, as: UTF8.self)
                        .firstMatch(of: /(?s)Name:\sNIO-ELT.*\nvoluntary_ctxt_switches:\s(\d+)/)
                else { return sum }
                return sum + (Int(match.1) ?? 0)
            }
        }
    }
}
