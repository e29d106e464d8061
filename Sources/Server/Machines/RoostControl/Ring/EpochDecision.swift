import RoostConsensus
import RoostRing

/// The decision on an epoch's record. A proposer that finds an accepted record proposes that one; otherwise it proposes
/// its own. This is single-decree Paxos, run by the proposer for registers.
public struct EpochDecision: RegisterChange {
    /// Larger than for other registers: a record grows with the number of members.
    public static var valueBytesMax: Int { EpochRecord.bytesMax }

    /// The proposed record, encoded.
    public let record: [UInt8]

    /// Proposes a record.
    public init(record: [UInt8]) {
        self.record = record
    }

    /// Keeps a record that was already accepted.
    public func apply(to current: [UInt8]) -> RegisterDecision {
        current.isEmpty ? .write(record) : .keep
    }
}
