extension SafeToStopAnswer {
    /// Refuses the stop of the last member that takes clients. `running` names the members that are not away.
    func considering(drained: [String], running: [String]) -> SafeToStopAnswer {
        guard safe, let first = drained.min(), Set(running).subtracting(drained) == [node] else { return self }
        var answer: SafeToStopAnswer = self
        answer.safe = false
        answer.reason = "no other node takes clients. First run: roost node undrain \(first)"
        return answer
    }
}
