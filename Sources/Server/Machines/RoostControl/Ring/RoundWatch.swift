import RoostConsensus
import RoostCore
import RoostRing

/// Notices that a voter has accepted a record, and that nobody goes on with its round.
///
/// The record may be decided, and known only to a node that is lost. Without a new round, the others would learn of it
/// only with the next change of the ring.
struct RoundWatch: Sendable {
    /// Longer than a living proposer stays silent: an attempt that times out, or a pause after a conflict.
    private static let patience = TimeSpan.seconds(6)
    /// How much longer each further voter waits, so that they do not compete.
    private static let stagger = TimeSpan.seconds(3)

    let node: NodeID
    /// When to call ``abandonedRecord(in:after:now:)`` next.
    private(set) var nextDeadline = Instant.distantFuture

    /// Begins to wait, or stops. Call it after each change of the vote or of the current record.
    mutating func restart(with vote: EpochVote?, after record: EpochRecord?, now: Instant) {
        nextDeadline = .distantFuture
        guard let vote, let record, vote.epoch == record.number.next, !vote.state.value.isEmpty,
            let rank = record.voters.firstIndex(of: node)
        else { return }
        nextDeadline = now + RoundWatch.patience + RoundWatch.stagger * UInt64(rank)
    }

    /// The accepted record, each time that the wait is over. Never a rescue: only an operator may give members up.
    mutating func abandonedRecord(in vote: EpochVote?, after record: EpochRecord?, now: Instant) -> EpochRecord? {
        guard now >= nextDeadline, let vote, let record else { return nil }
        restart(with: vote, after: record, now: now)
        do throws(RingError) {
            let accepted = try EpochRecord(decoding: vote.state.value)
            return accepted.follows(record) && accepted.rescue == record.rescue ? accepted : nil
        } catch {
            // A later release has accepted it, and this one cannot propose it.
            return nil
        }
    }
}
