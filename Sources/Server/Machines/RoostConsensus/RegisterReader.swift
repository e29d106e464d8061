import RoostCore

/// Reads a register in one round trip and without a write, if that is safe.
///
/// If a quorum reports the same accepted ballot b, its value is decided, because that is the definition of deciding.
/// The read is linearizable. A value decided under a ballot above b needs a quorum that shares an acceptor with this
/// one. That acceptor had not accepted it when it answered, so it was decided after the read began, and the read may be
/// ordered before it. A value decided under a ballot below b is a predecessor of b's value, and the read is ordered
/// after it. This only holds for what acceptors have on disk: an acceptance that a crash can undo decides nothing.
///
/// An acceptor that has promised a higher ballot than it accepted does not count. Copies of a register are merged, so
/// an acceptor may hold a value that another one accepted under a ballot that it has itself promised to refuse. That is
/// not an acceptance, and the higher ballot may be about to decide something else.
///
/// If the acceptors disagree, a value is only partly accepted. Then a full round with a change that keeps the value is
/// needed. Returning the value with the highest ballot would be wrong: a later read might miss it and return an older
/// one.
public struct RegisterReader: Equatable, Sendable {
    /// The result of the read.
    public enum Outcome: Equatable, Sendable {
        /// The decided value; empty when the register was never written.
        case value([UInt8])
        /// Run a ``RegisterProposer`` with a change that keeps the value.
        case needsRound
    }

    private struct Answer: Equatable, Sendable {
        let node: NodeID
        let accepted: Ballot
        let isFirm: Bool
    }

    private let quorum: Quorum
    private var answers: [Answer] = []

    /// Starts with no answers.
    public init(quorum: Quorum) {
        self.quorum = quorum
    }

    /// Handles an acceptor's answer, which must be its state on disk. Without `promised`, it has promised nothing above
    /// `accepted`. Returns the outcome as soon as it is known.
    public mutating func answered(
        by node: NodeID, promised: Ballot? = nil, accepted: Ballot, value: [UInt8]
    ) -> Outcome? {
        guard !answers.contains(where: { $0.node == node }), quorum.members.contains(node) else { return nil }
        let isFirm = (promised ?? accepted) <= accepted
        answers.append(Answer(node: node, accepted: accepted, isFirm: isFirm))
        let agreeing = answers.filter { $0.accepted == accepted && $0.isFirm }.map(\.node)
        if isFirm, quorum.isReached(by: agreeing) { return .value(value) }
        return answers.count == quorum.members.count ? .needsRound : nil
    }

    /// Ends the wait for more answers. Returns `needsRound` if a quorum has answered but disagrees; `nil` without a
    /// quorum.
    public func gaveUpWaiting() -> Outcome? {
        quorum.isReached(by: answers.map(\.node)) ? .needsRound : nil
    }
}
