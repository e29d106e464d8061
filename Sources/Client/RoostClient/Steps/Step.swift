/// One transaction, and the work that must wait until it is on disk.
final class Step {
    let history: History
    private(set) var followUps: [() -> Void] = []

    init(_ history: History) {
        self.history = history
    }

    /// `work` may begin another step.
    func afterCommit(_ work: @escaping () -> Void) { followUps.append(work) }
}
