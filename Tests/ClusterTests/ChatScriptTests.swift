import Foundation
import RoostNemesis
import Testing

extension ClusterProcessTests {
    /// `roost send` and `roost listen` on a real node.
    @Suite(.serialized) struct ChatScripts {
        private struct Line: Decodable {
            let event: String
            let from: String
            let text: String
            let path: String?
        }

        private func lines(in output: String) throws -> [Line] {
            try output.split(separator: "\n").filter { $0.hasPrefix("{") }.map {
                try JSONDecoder().decode(Line.self, from: Data($0.utf8))
            }
        }

        @Test func `scripts send texts and files, and hear each message once`() async throws {
            try await TestCluster.run(1) { cluster in
                func run(_ device: String, _ arguments: String...) async throws -> ChatProcess {
                    try await ChatProcess(arguments, on: device, of: cluster)
                }
                try await ChatProcess("bob", to: "robot", of: cluster).quit()
                try await run("robot", "send", "bob", "who am I?").exits(64)
                let first = try await run(
                    "robot", "send", "bob", "hi", "--user", "robot", "--register", "--node", cluster.urls)
                #expect(try await first.exits(0) == "")
                #expect(try await run("robot", "send", "bobb", "typo").exits(1).contains("there is no user bobb"))
                try await run("robot", "send", "bob").exits(1)
                try await run("robot", "send", "bob", "no file", "--file", "/missing").exits(1)
                let piped = try await run("robot", "send", "bob")
                try piped.enter("two\nlines \u{9B}🦉")
                try await piped.exits(0)
                // Bob's own command receives both messages. They must stay for his listener.
                try await run("bob", "send", "robot", "thanks").exits(0)
                let heard = try await run("bob", "listen", "--json", "--count", "2").exits(0)
                #expect(try lines(in: heard).map(\.text) == ["hi", "two\nlines \u{9B}🦉"] && !heard.contains("\u{9B}"))

                let inbox = cluster.directory.appending(path: "inbox").path
                let listener = try await run("bob", "listen", "--json", "--count", "4", "--save", inbox)
                try await listener.prints("connected to")
                try await run("bob", "send", "robot", "through the listener").exits(0)
                var senders: [ChatProcess] = []
                for text in ["1", "2", "3"] { senders.append(try await run("robot", "send", "bob", text)) }
                for sender in senders { try await sender.exits(0) }
                let report = cluster.directory.appending(path: "report.txt")
                try Data("all is well".utf8).write(to: report)
                try await run("robot", "send", "bob", "--file", report.path).exits(0)
                let all = try lines(in: await listener.exits(0))
                #expect(all.filter { $0.event == "message" }.map(\.text).sorted() == ["1", "2", "3", "report.txt"])
                #expect(try String(contentsOfFile: all.last?.path ?? "", encoding: .utf8) == "all is well")

                try await cluster.killAll()
                #expect(try await run("robot", "send", "bob", "late", "--timeout", "10").exits(75).contains("reach"))
                try await cluster.start()
                try await cluster.ready(cluster.nodes)
                try await run("robot", "send", "bob", "later").exits(0)
                let late = try await run("bob", "listen", "--json", "--count", "2").exits(0)
                #expect(try lines(in: late).map(\.text) == ["late", "later"])
                #expect(try await run("robot", "listen", "--count", "2").exits(0).contains("bob> through the listener"))
            }
        }
    }
}
