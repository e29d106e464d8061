import Foundation
import RoostPrograms

/// A process of `storm`, and its latest status.
actor StormWorker {
    private let program: Program
    /// The process ends when this closes.
    private let input: Pipe
    private(set) var counts = StormMessage()
    private(set) var hasEnded = false

    /// Starts another process of this program with some of the sockets.
    init(_ plan: StormPlan) async throws {
        let input: Pipe = Pipe()
        let (lines, output) = AsyncStream<String>.makeStream()
        program = try await Program([Program.ownPath, "storm-sockets"], input: input, output: .lines(output))
        self.input = input
        try input.fileHandleForWriting.write(contentsOf: JSONEncoder().encode(plan) + Data("\n".utf8))
        Task { await listen(to: lines) }
    }

    func end() {
        program.signal(SIGTERM)
    }

    private func listen(to lines: AsyncStream<String>) async {
        for await line in lines {
            do {
                counts = try JSONDecoder().decode(StormMessage.self, from: Data(line.utf8))
            } catch {
                FileHandle.standardError.write(Data("\(line)\n".utf8))
            }
        }
        hasEnded = true
    }
}
