import Foundation
import RoostCore
import RoostNemesis
import Testing

struct ProgramTests {
    @Test func `an exit is noticed while programs that started at the same time still run`() async throws {
        var random = SeededRandom(seed: 1)
        for _ in 1...(ProcessInfo.processInfo.environment["ROOST_LONG"] == nil ? 40 : 200) {
            let delays = (1...3).map { _ in UInt32(100 + random.below(500)) }
            let processes = try await withThrowingTaskGroup { group in
                for delay in delays {
                    group.addTask {
                        usleep(delay)
                        return try Program.start(["sleep", "600"], output: FileHandle.nullDevice)
                    }
                }
                return try await group.reduce(into: []) { $0.append($1) }
            }
            var unnoticed = 0
            for process in processes {
                kill(process.processIdentifier, SIGKILL)
                let end = ContinuousClock.now + .seconds(60)
                while process.isRunning, ContinuousClock.now < end { try await Task.sleep(for: .milliseconds(1)) }
                if process.isRunning { unnoticed += 1 }
            }
            try #require(unnoticed == 0)
        }
    }
}
