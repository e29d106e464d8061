import Foundation
import RoostNemesis
import Testing

struct ProgramTests {
    @Test func `an exit is noticed while programs that started at the same time still run`() async throws {
        for _ in 1...200 {
            let processes = try await withThrowingTaskGroup { group in
                for _ in 1...3 {
                    group.addTask {
                        usleep(.random(in: 100..<600))
                        return try Program.start(["sleep", "60"], output: FileHandle.nullDevice)
                    }
                }
                return try await group.reduce(into: []) { $0.append($1) }
            }
            for process in processes {
                kill(process.processIdentifier, SIGKILL)
                let end = ContinuousClock.now + .seconds(20)
                while process.isRunning, ContinuousClock.now < end { try await Task.sleep(for: .milliseconds(1)) }
                try #require(!process.isRunning)
            }
        }
    }
}
