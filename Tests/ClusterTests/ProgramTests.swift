import Foundation
import RoostNemesis
import RoostPrograms
import Testing

extension ClusterProcessTests {
    /// How the tests, the nemesis and the benchmarks start other programs.
    @Suite(.serialized) struct Programs {
        @Test func `an exit is noticed while programs that started at the same time still run`() async throws {
            for _ in 1...size(20, long: 200) {
                let programs = try await withThrowingTaskGroup { group in
                    for _ in 1...3 {
                        group.addTask {
                            try await Program(["sleep", "600"], output: .file(URL(filePath: "/dev/null")))
                        }
                    }
                    return try await group.reduce(into: [Program]()) { $0.append($1) }
                }
                for program in programs {
                    #expect(program.isRunning)
                    program.signal(SIGKILL)
                    #expect(try await program.exitCode(of: "sleep") == -SIGKILL)
                }
            }
        }

        @Test func `a script ends before the processes that it leaves behind`() async throws {
            let outcome = try await Command.finish(["sh", "-c", "sleep 600 & echo $!; echo problem >&2; exit 7"])
            let lines = outcome.printed.split(separator: "\n")
            #expect(outcome.code == 7 && lines.last == "problem")
            #expect(kill(try #require(lines.first.flatMap { Int32($0) }), SIGKILL) == 0)
        }

        @Test func `a program reads a pipe to its end, and its lines arrive in order`() async throws {
            let input = Pipe()
            let (lines, output) = AsyncStream<String>.makeStream()
            let program = try await Program(["cat"], input: input, output: .lines(output))
            try input.fileHandleForWriting.write(contentsOf: Data("one\ntwo\n".utf8))
            try input.fileHandleForWriting.close()
            #expect(await lines.reduce(into: []) { $0.append($1) } == ["one", "two"])
            #expect(try await program.exitCode() == 0)
        }

        @Test func `a missing program is an error that names it`() async throws {
            let error = await #expect(throws: (any Error).self) { try await Program.finish(["no-such-program"]) }
            #expect("\(String(describing: error))".contains("no-such-program"))
        }
    }
}
