import RoostCore

/// A proposal number. Compared by round, then by proposer, so that no two proposers ever use the same one.
public struct Ballot: Hashable, Comparable, Sendable {
    /// The round, which increases with each attempt.
    public let round: UInt64
    /// Identifies the proposing operation: 122 random bits.
    public let proposer: UniqueID

    /// The highest accepted round. No honest proposer comes near it, and a hostile one cannot use up the numbers above.
    public static let roundMax: UInt64 = 1 << 62

    /// Makes a ballot.
    public init(round: UInt64, proposer: UniqueID) {
        self.round = round
        self.proposer = proposer
    }

    /// Lower than every proposer's ballot. Means that nothing was promised or accepted.
    public static let zero = Ballot(round: 0, proposer: UniqueID(high: 0, low: 0))

    /// Whether a proposer may use it: the round must be 1 to ``roundMax``.
    public var isUsable: Bool { (1...Ballot.roundMax).contains(round) }

    /// The smallest ballot above this one. No other operation uses it, because proposers are random.
    var successor: Ballot? {
        proposer.low == .max
            ? nil : Ballot(round: round, proposer: UniqueID(high: proposer.high, low: proposer.low + 1))
    }

    /// Compares by round, then by proposer.
    public static func < (left: Ballot, right: Ballot) -> Bool {
        (left.round, left.proposer) < (right.round, right.proposer)
    }
}

extension ByteWriter {
    /// Writes the round as a varint and the proposer.
    public mutating func write(_ ballot: Ballot) {
        writeNumber(ballot.round, upTo: Ballot.roundMax)
        write(ballot.proposer)
    }
}

extension ByteReader {
    /// Reads a usable ballot or `Ballot.zero`.
    public mutating func readBallot() throws(ByteReaderError) -> Ballot {
        Ballot(round: try readNumber(upTo: Ballot.roundMax), proposer: try readUniqueID())
    }
}
