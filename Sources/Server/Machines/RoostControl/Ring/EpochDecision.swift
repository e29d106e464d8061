import RoostConsensus
import RoostRing

/// The decision on an epoch's record. A proposer that finds an accepted record proposes that one; otherwise it proposes
/// its own. This is single-decree Paxos, run by the proposer for registers.
struct EpochDecision: RegisterChange {
    /// Larger than for other registers: a record grows with the number of members.
    static var valueBytesMax: Int { EpochRecord.bytesMax }

    /// The proposed record, encoded.
    let record: [UInt8]

    /// Keeps a record that was already accepted.
    func apply(to current: [UInt8]) -> RegisterDecision {
        current.isEmpty ? .write(record) : .keep
    }
}
