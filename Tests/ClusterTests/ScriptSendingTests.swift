import Foundation
import RoostNemesis
import Testing

extension ClusterProcessTests {
    /// What `roost send` has accepted is safe, and its exit code is true.
    @Suite(.serialized) struct ScriptSending {
        @Test func `fifty commands at once each arrive once, with their bytes, while the node stops and starts`()
            async throws
        {
            try await Scripts.run { scripts in
                var expected: [String] = []
                func start(_ numbers: Range<Int>) async throws -> [ChatProcess] {
                    var senders: [ChatProcess] = []
                    for number in numbers {
                        var arguments = ["send", "bob", "--timeout", number % 5 == 0 ? "1" : "100"]
                        if number % 2 == 0 {
                            arguments.append("alarm \(number)")
                            expected.append("alarm \(number)")
                        } else {
                            let content = String(repeating: "\(number) ", count: 100 * number)
                            try Data(content.utf8).write(to: scripts.file("\(number).txt"))
                            arguments += ["--file", scripts.file("\(number).txt").path]
                            expected.append("\(number).txt: \(content)")
                        }
                        senders.append(try await ChatProcess(arguments, on: "robot", of: scripts.cluster))
                    }
                    return senders
                }
                var senders = try await start(0..<25)
                try await wait(for: "the first commands to end") { senders.count { !$0.process.isRunning } > 5 }
                try await scripts.cluster.killAll()
                senders += try await start(25..<50)
                for number in stride(from: 0, to: 50, by: 5) {
                    let code = try await senders[number].process.exitCode()
                    let printed = try senders[number].process.printed()
                    try #require(code == 75 || code == 0 && number < 25, "\(printed)")
                    try Data("changed".utf8).write(to: scripts.file("\(number).txt"))
                }
                try await scripts.startNode()
                for number in senders.indices where number % 5 != 0 { try await senders[number].exits(0) }
                #expect(try await scripts.heard(50) == expected.sorted())
                try await scripts.send("bob last")
                #expect(try await scripts.heard(1) == ["last"])
                #expect(try scripts.entries(of: "spool") + scripts.entries(of: "uploads") == [])
            }
        }

        @Test func `a kept file goes out with the bytes that it had, after a command that does not wait for it`()
            async throws
        {
            try await Scripts.run { scripts in
                try await scripts.register("carol")
                try await scripts.cluster.killAll()
                let long = String(repeating: "monday ", count: 1_500_000)
                try Data(long.utf8).write(to: scripts.file("tmp.csv"))
                try await scripts.shell("printf 'for bob' > slip.txt")
                try await scripts.send("bob --file slip.txt --timeout 0", exits: 75)
                try await scripts.send("bob --file tmp.csv --timeout 0", exits: 75)
                try await scripts.shell("printf 'for carol' > slip.txt; rm tmp.csv")
                try await scripts.startNode()
                #expect(try await scripts.send("carol --file slip.txt") == "")
                #expect(try await scripts.heard(1, by: "carol") == ["slip.txt: for carol"])
                let isUnchanged = try await scripts.heard(2) == ["slip.txt: for bob", "tmp.csv: \(long)"]
                #expect(isUnchanged)
            }
        }

        @Test func `no command waits behind one whose recipient takes nothing`() async throws {
            try await Scripts.run { scripts in
                _ = try await scripts.cluster.register("keyless")
                let stuck = try await ChatProcess(
                    ["send", "keyless", "hello", "--timeout", "900"], on: "robot", of: scripts.cluster)
                // The write-ahead log exists only while the database is open.
                try await wait(for: "the first command to have the keys") {
                    try FileManager.default.subpathsOfDirectory(atPath: scripts.file("state-robot").path)
                        .contains { $0.hasSuffix("-wal") }
                }
                try await scripts.send("bob one")
                let listener = try await ChatProcess(["listen", "--count", "1"], on: "robot", of: scripts.cluster)
                try await listener.prints("connected to")
                try await scripts.send("bob two")
                try await scripts.shell("\"$ROOST\" send robot enough", as: "bob")
                try await listener.exits(0)
                try await scripts.send("bob three")
                #expect(stuck.process.isRunning)
                #expect(try await scripts.heard(3) == ["one", "three", "two"])
            }
        }

        @Test func `what fails after its command has ended is told once, and so is a new identity`() async throws {
            try await Scripts.run(settings: ["--media-file-mib", "1"]) { scripts in
                try await scripts.shell("head -c 1100000 /dev/zero > long.bin")
                #expect(try await scripts.send("bob hi --file long.bin", exits: 1).contains("/long.bin is too large"))
                try await scripts.cluster.killAll()
                try await scripts.send("bob --file long.bin --timeout 0", exits: 75)
                try await scripts.send("bobb typo --timeout 0", exits: 75)
                try await scripts.startNode()
                let chat = try await ChatProcess("bob", to: "robot", on: "new", of: scripts.cluster)
                try await chat.prints("This device is new")
                try await chat.enter("/new-identity\n\(ChatProcess.password)", until: "this device is linked")
                var printed = ""
                let news = [
                    "long.bin has not reached bob", "there is no user bobb", "and so a new safety number",
                    "“hi” has not reached bob: bob has a new identity",
                ]
                try await wait(for: "all warnings in \(printed)") {
                    printed += try await scripts.send("bob next")
                    return news.allSatisfy { printed.contains($0) }
                }
                #expect(news.map { printed.ranges(of: $0).count } == [1, 1, 1, 1], "\(printed)")
                #expect(try await scripts.send("bob next") == "")
                #expect(try await scripts.shell("\"$ROOST\" chat robot").contains("bob has a new identity"))
            }
        }

        @Test func `input is sent as it is meant, or not at all`() async throws {
            try await Scripts.run { scripts in
                for text in [
                    "- the backup has failed", "-high load", "-5 degrees", "-- db", "-h", "--help", "--version",
                ] {
                    #expect(try await scripts.send("bob '\(text)'", exits: 64).contains("Write -- before"))
                }
                #expect(try await scripts.send("--help").contains("USAGE"))
                func pipe(_ input: String, exits code: Int32) async throws -> String {
                    try await scripts.shell("\(input) | \"$ROOST\" send bob", exits: code)
                }
                #expect(try await pipe(#"printf 'Gr\374\337e'"#, exits: 1).contains("not UTF-8"))
                #expect(try await scripts.send(#"bob "$(printf 'Gr\374\337e')""#, exits: 1).contains("not UTF-8"))
                #expect(try await pipe("yes a | head -20000", exits: 1).contains("line break"))
                #expect(try await scripts.send("bob 'see attachment' --file .", exits: 1).contains("nothing was sent"))
                _ = try await pipe(#"printf '\377\376G\0r\0\374\0n\0\r\0\n\0'"#, exits: 0)
                _ = try await pipe(#"printf '\357\273\277marked\r\n'"#, exits: 0)
                try await scripts.send("bob -- '-high load'")
                try await scripts.send("bob --file /proc/sys/kernel/ostype")
                try await scripts.shell(
                    #"f=$(printf 'M\344rz'); echo 3 > $f; "$ROOST" send bob --file $f; s=$?; rm $f; exit $s"#)
                #expect(try await scripts.heard(5) == ["-high load", "Grün", "März: 3\n", "marked", "ostype: Linux\n"])
            }
        }
    }
}
