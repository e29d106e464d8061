/// Changes the claims of invitations. All requests that wait for one invitation share the next change of its register:
/// otherwise a crowd would keep overtaking each other.
actor ClaimQueue {
    private struct Waiter {
        let claim: Invitation.Claim
        let isWanted: Bool
        let answer: CheckedContinuation<Result<Invitation?, Denial>, Never>
    }

    private static let waitersMax = 2 * Invitation.usesMax
    private static let triesMax = 4

    private let registers: any RegisterService
    /// An invitation has an entry while a task serves it.
    private var waiting: [String: [Waiter]] = [:]

    init(registers: any RegisterService) {
        self.registers = registers
    }

    /// Asks for a place, or gives it back. Returns the invitation afterwards.
    func set(_ claim: Invitation.Claim, isWanted: Bool, in id: String) async -> Result<Invitation?, Denial> {
        guard waiting[id, default: []].count < ClaimQueue.waitersMax else { return .failure(.overloaded) }
        return await withCheckedContinuation { answer in
            if waiting[id] == nil { Task { await self.serve(id) } }
            waiting[id, default: []].append(Waiter(claim: claim, isWanted: isWanted, answer: answer))
        }
    }

    private func serve(_ id: String) async {
        while let batch = waiting.updateValue([], forKey: id), !batch.isEmpty {
            let result = await change(
                id, granting: batch.filter(\.isWanted).map(\.claim),
                returning: batch.filter { !$0.isWanted }.map(\.claim))
            for waiter in batch { waiter.answer.resume(returning: result) }
        }
        waiting[id] = nil
    }

    private nonisolated func change(
        _ id: String, granting wanted: [Invitation.Claim], returning returned: [Invitation.Claim]
    ) async -> Result<Invitation?, Denial> {
        for _ in 0..<ClaimQueue.triesMax {
            do {
                let holder: any RegisterService = try await registers.holder(of: Invitation.self, key: id)
                let changed = try await holder.update(Invitation.self, key: id) { invitation in
                    invitation?.claims.removeAll { returned.contains($0) }
                    invitation?.grant(wanted)
                }
                return .success(changed)
            } catch {
                let failure = error as? Denial ?? .internalError
                guard failure == .outcomeUnknown else { return .failure(failure) }
            }
        }
        return .failure(.unavailable)
    }
}
