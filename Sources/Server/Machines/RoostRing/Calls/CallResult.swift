import RoostCore

/// Identifies one attempt of a call. A restarted call gets a new one, so that late answers are not counted.
public struct CallID: Hashable, Comparable, Sendable {
    /// Rises with each attempt.
    public let number: UInt64

    /// Wraps a number that a peer has sent back.
    @inlinable public init(number: UInt64) {
        self.number = number
    }

    /// Compares the numbers.
    @inlinable public static func == (left: CallID, right: CallID) -> Bool { left.number == right.number }

    /// Sorts by age.
    public static func < (left: CallID, right: CallID) -> Bool {
        left.number < right.number
    }
}

/// The answers that a call needs.
public enum CallGoal: Equatable, Sendable {
    /// One owner accepts. The owners are asked one after the other.
    case one
    /// A quorum of the owners accepts.
    case quorum
    /// All owners accept. Once a quorum has, the others get only this much more time.
    case all(grace: TimeSpan)
    /// A quorum answers, and every other owner that can be reached, whether they accept or refuse. Once a quorum has
    /// accepted, the others get only this much more time.
    case answers(grace: TimeSpan)
}

/// Why a call has ended.
public enum CallEnd: Equatable, Sendable {
    /// Enough owners have accepted.
    case reached
    /// Too many owners have refused.
    case refused
    /// Too few owners have answered in time.
    case timedOut
    /// The node has no ring yet.
    case noRing
    /// Too many calls are open.
    case overloaded
}

/// How a call to the owners of a slot has ended.
public struct CallResult<Answer: Sendable>: Sendable {
    /// An owner and its answer.
    public typealias Vote = (owner: NodeID, answer: Answer)

    /// Why the call has ended.
    public let end: CallEnd
    /// The owners that have accepted, in the order of their answers.
    public let accepted: [Vote]
    /// The owners that have refused, in the order of their answers.
    public let refused: [Vote]
    /// The owners that were not asked.
    public let excluded: [NodeID]
    /// The owners of the slot; `nil` without a ring.
    public let owners: Owners?

    /// Creates a result.
    @inlinable
    public init(
        _ end: CallEnd, of owners: Owners? = nil, accepted: [Vote] = [], refused: [Vote] = [], excluded: [NodeID] = []
    ) {
        self.end = end
        self.owners = owners
        self.accepted = accepted
        self.refused = refused
        self.excluded = excluded
    }

    /// The owners that were asked and have not answered.
    public var silent: [NodeID] {
        let others = excluded + (accepted + refused).map(\.owner)
        return owners?.filter { !others.contains($0) } ?? []
    }

    /// Whether the owners whose acceptance meets a condition form a quorum.
    @inlinable
    public func isQuorum(_ condition: (Answer) -> Bool) -> Bool {
        guard let owners else { return false }
        var places: UInt8 = 0
        for vote in accepted where condition(vote.answer) {
            if let place = owners.firstIndex(of: vote.owner) { places |= 1 << UInt8(place) }
        }
        return owners.isQuorum(places)
    }
}
