import RoostCore
import RoostDevice

/// Asks the nodes about the open doubts of ``DeletedReaders``.
struct ReaderCheck {
    fileprivate var task: Task<Void, Never>?
    /// False while the task waits for its next attempt.
    fileprivate var isAsking = false

    fileprivate static let pause = TimeSpan.seconds(30)
    /// How long a report of failures waits for their reasons.
    fileprivate static let patience = TimeSpan.seconds(5)

    func cancel() { task?.cancel() }
}

/// What the nodes say of a person or a group that exists.
private struct Reader: Decodable {
    let releasedAtMs: Int64?
    let returnedAtMs: Int64?

    var answer: DeletedReaders.Answer { .account(releasedAtMs: [releasedAtMs, returnedAtMs].compactMap { $0 }.max()) }
}

extension RoostClient {
    /// Each connection calls it when its receipts are here. An earlier answer would mark messages that have arrived.
    func checkReaders() {
        guard !readerCheck.isAsking, store != nil, login.credentials != nil else { return }
        readerCheck.cancel()
        readerCheck.isAsking = true
        readerCheck.task = Task {
            let isDone = await askAboutReaders()
            readerCheck.isAsking = false
            if !isDone, await RoostClient.sleep(ReaderCheck.pause), connection.isConnected { checkReaders() }
        }
    }

    /// ``failedSends()`` for those who tell each failure only once. It waits for reasons that are on their way.
    package func explainedFailures() async throws(Failure) -> [FailedSend] {
        let end = now.instant + ReaderCheck.patience
        while now.instant < end, try expectsReasons() {
            guard await RoostClient.sleep(.milliseconds(20)) else { throw .cancelled }
        }
        return try failedSends()
    }

    private func expectsReasons() throws(Failure) -> Bool {
        if case .stopped = connection { return false }
        guard readerCheck.isAsking || machine?.holdsReceipts == true else { return false }
        let doubted: [String] = try read { try DeletedReaders($0).doubts().map(\.reader) }
        guard !doubted.isEmpty else { return false }
        return try failedSends().contains { doubted.contains($0.conversation) }
    }

    /// Returns false if it must be tried again. A reader whose owners are away does not hold up the others.
    private func askAboutReaders() async -> Bool {
        var unanswered: Set<String> = []
        do {
            while machine?.holdsReceipts == false {
                let doubts = try read { try DeletedReaders($0).doubts() }
                guard let doubt = doubts.first(where: { !unanswered.contains($0.reader) }) else {
                    return doubts.isEmpty
                }
                if let answer = await lookUp(reader: doubt.reader) {
                    guard machine?.holdsReceipts == false else { break }
                    try step { try DeletedReaders($0.history).take(answer, to: doubt) }
                } else {
                    unanswered.insert(doubt.reader)
                }
            }
            return true
        } catch {
            report(Failure(error))
            return false
        }
    }

    /// `nil` if the nodes have not said it.
    private func lookUp(reader: String) async -> DeletedReaders.Answer? {
        do throws(Failure) {
            let (path, code) = reader.hasPrefix("~") ? ("groups", "UNKNOWN_GROUP") : ("users", "UNKNOWN_USER")
            let person = try await find("/v1/\(path)/\(Self.address(reader).text)", Reader.self, missing: code)
            return person?.answer ?? .noAccount
        } catch {
            return nil
        }
    }
}
