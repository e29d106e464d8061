import NIOCore
import RoostNode

extension ShardShell {
    /// Passes an event to the machine in its turn, and returns the machine's answer. Safe to call on any thread.
    func perform<Answer: Sendable>(
        _ event: @escaping @Sendable (inout ShardMachine, inout [ShardAction]) -> Answer
    ) async throws -> Answer {
        let answer: EventLoopPromise<Answer> = loop.makePromise()
        loop.execute { [self] in stepInTurn { machine, actions in answer.succeed(event(&machine, &actions)) } }
        return try await answer.futureResult.get()
    }
}
