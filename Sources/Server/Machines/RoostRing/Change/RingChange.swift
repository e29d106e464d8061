import RoostCore

/// An operator's change to the ring. It is decided as an epoch of its own, which moves no slot yet. The moves follow in
/// later epochs, a few slots at a time.
public enum RingChange: Equatable, Sendable {
    /// Adds a waiting node as a member, which then receives its share of the slots.
    case add(Member)
    /// Adds waiting nodes and keeps leaving members, all or none.
    case addAll([Member], keeping: [NodeID])
    /// Keeps a member that is leaving. A node that has already left cannot return: its process has ended.
    case keep(NodeID)
    /// Removes a member after moving its slots away. A dead member need not take part.
    case remove(NodeID)
    /// Replaces a member, alive or dead, with a waiting node.
    case replace(NodeID, with: Member)
    /// Stops starting new moves.
    case pause
    /// Resumes moving.
    case resume
    /// Limits how many bytes per second a node receives as copies from other nodes; 0 for no limit.
    case limit(bytesPerSecond: UInt64)
    /// Divides the members into this many ``Islands``.
    case islands(Int)
    /// Aborts the last change: joining members leave again, and leaving members stay.
    case abort
    /// Gives up the disks of these members for good. Slots that lost a majority of their owners continue with the
    /// remaining data, and data that only those disks had is lost. That includes a ``Rewind`` at this time.
    case acceptLoss([NodeID], at: WallTime)
    /// Tells of lost time, unless somebody else has changed the restoration.
    case rewind(Rewind, from: Restoration?)
    /// Raises the cluster's version. Programs that do not support it cannot be members from then on.
    case raiseVersion(ClusterVersion)
    /// Replaces the restoration, unless somebody else has changed it.
    case restore(from: Restoration?, to: Restoration?)
    /// Replaces the list of regions by one that continues it.
    case regions([Region])
}

extension RingChange {
    /// The members whose disks the change gives up.
    public var lost: [NodeID] {
        if case .acceptLoss(let lost, _) = self { lost } else { [] }
    }

    /// The nodes that the change adds.
    public var joiningNodes: [NodeID] {
        switch self {
        case .add(let member), .replace(_, with: let member): [member.id]
        case .addAll(let members, _): members.map(\.id)
        case .keep, .remove, .pause, .resume, .limit, .islands, .abort, .acceptLoss, .rewind, .raiseVersion,
            .restore, .regions:
            []
        }
    }
}

/// Why the ring cannot be changed.
public enum RingChangeError: Error, Equatable, Sendable {
    /// The node is already a member.
    case alreadyMember(String)
    /// Another member has this name.
    case nameTaken(String)
    /// No member has this id.
    case notAMember(NodeID)
    /// The member is already leaving.
    case alreadyLeaving(String)
    /// No member would remain.
    case wouldBeEmpty
    /// No member is joining or leaving.
    case nothingToAbort
    /// The change would have no effect.
    case nothingToChange
    /// The node was removed while the change was waiting. Its process ends, and its data directory cannot be used
    /// again.
    case removedMeanwhile(String)
    /// No slot would lose its majority without these members.
    case nothingLost
    /// The restoration is no longer the expected one.
    case restoredMeanwhile
    /// The list of regions does not continue the ring's.
    case regionsDiffer
    /// The members that stay cannot form these islands. They are enough for this many.
    case tooManyIslands(most: Int)
    /// The change needs this cluster version.
    case needsVersion(ClusterVersion)
    /// The resulting record would break a rule.
    case invalid(RingError)
}
