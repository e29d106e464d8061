import RoostConsensus
import RoostCore
import RoostMailbox
import RoostServerCore

/// A register and the location of its state in the log.
package struct StoredRegister: Sendable {
    package var state = RegisterState()
    /// The part that is on disk. Readers get this state, because a crash can undo the rest.
    private(set) var durable = RegisterState()
    /// The segment of the durable state. That record stays live until a newer one is on disk, because the log may
    /// refuse it.
    private(set) var segment: UInt32?
    /// The size of that record in the log's count.
    private(set) var bytes: UInt32 = 0

    package init() {}

    /// The ballot of the accepted value, if it is on disk and no higher ballot is promised or pending.
    package var firmBallot: Ballot? {
        guard durable.accepted != .zero, state.promised == durable.promised, state.accepted == durable.accepted,
            durable.promised <= durable.accepted
        else { return nil }
        return durable.accepted
    }

    /// Notes a record that is on disk. Either it or the former one becomes dead.
    package mutating func setLogged(_ logged: RegisterState, in segment: UInt32, bytes: UInt32, freed: inout FreedSpace)
    {
        guard durable.merged(with: logged) == logged else { return freed.add(segment: segment, bytes: bytes) }
        freed.add(segment: self.segment, bytes: self.bytes)
        (durable, self.segment, self.bytes) = (logged, segment, bytes)
    }
}
