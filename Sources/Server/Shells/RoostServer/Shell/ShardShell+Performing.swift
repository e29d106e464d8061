import RoostNode

extension ShardShell {
    /// Passes an event to the machine in its turn, and returns the machine's answer. Safe to call on any thread.
    func perform<Answer: Sendable>(
        _ event: @escaping @Sendable (inout ShardMachine, inout [ShardAction]) -> Answer
    ) async -> Answer {
        await loop.answer { [self] reply in stepInTurn { machine, actions in reply(event(&machine, &actions)) } }
    }
}
