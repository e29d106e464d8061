import RoostCore
import RoostFiles

/// The rules of a download: which request comes next after each answer.
///
/// Pure. The shell carries out the ``Step`` and passes its outcome to ``next(after:)``, until the step is `finished` or
/// `failed`.
public struct DownloadMachine: Sendable {
    /// What the shell does next.
    public enum Step: Equatable, Sendable {
        /// Read the encrypted bytes from an offset on, and keep those that arrive.
        case read(NodeAddress, from: Int)
        /// Wait before the next step.
        case wait(TimeSpan)
        /// Hash the bytes, and compare the result with the id in the message.
        case check
        /// The download is complete and verified.
        case finished
        /// The download has ended without success.
        case failed(TransferFailure)
    }

    /// The result of a step.
    public enum Outcome: Equatable, Sendable {
        /// The bytes up to this offset have arrived. The answer may have ended before the file did.
        case received(upTo: Int)
        /// The node refused.
        case refused(TransferAnswer)
        /// The node could not be reached.
        case lost(ClientError)
        /// The wait is over.
        case waited
        /// Whether the hash matches the id.
        case checked(isRight: Bool)
    }

    private var route: TransferRoute
    private let size: Int
    private var offset: Int
    private var wrongCopies = 0

    /// How many wrong copies of a file are loaded before it counts as damaged: each owner may have one.
    private static let wrongCopiesMax = 3

    /// A download of `size` encrypted bytes, of which the first `offset` are there from an earlier attempt.
    public init(size: Int, offset: Int, nodes: [NodeAddress], seed: UInt64) {
        self.size = size
        self.offset = offset > size ? 0 : offset
        route = TransferRoute(nodes, seed: seed)
    }

    /// The first step.
    public var first: Step { resumed() }

    /// The step after this outcome of the previous one.
    public mutating func next(after outcome: Outcome) -> Step {
        switch outcome {
        case .waited: return resumed()
        case .received(let end):
            let hasAdvanced = end > offset
            offset = end
            guard hasAdvanced else {
                return retry(nil, .malformedAnswer(url: route.node.description, reason: "it sent no bytes"))
            }
            route.progressed()
            return resumed()
        case .refused(let answer):
            if answer.isTemporary { return retry(answer.retryAfter, answer.error(of: route.node)) }
            // The node has fewer bytes than this copy, so one of the two is wrong.
            return answer.status == 416 ? wrongCopy() : .failed(answer.failure)
        case .lost(let error): return retry(nil, error)
        case .checked(isRight: true): return .finished
        case .checked(isRight: false): return wrongCopy()
        }
    }

    private mutating func wrongCopy() -> Step {
        offset = 0
        wrongCopies += 1
        guard wrongCopies < DownloadMachine.wrongCopiesMax, let wait = route.failed() else {
            return .failed(.damaged(.wrongID))
        }
        return .wait(wait)
    }

    private func resumed() -> Step {
        offset == size ? .check : .read(route.node, from: offset)
    }

    private mutating func retry(_ retryAfter: TimeSpan?, _ error: ClientError) -> Step {
        route.failed(retryAfter: retryAfter).map { .wait($0) } ?? .failed(.interrupted(error))
    }
}
