import RoostCore

/// Derives the next record from an operator's change.
extension EpochRecord {
    /// Returns the next record with the change applied: members, settings and aborted moves, but never a new move.
    public func changed(_ change: RingChange) throws(RingChangeError) -> EpochRecord {
        var draft = RecordDraft(self)
        switch change {
        case .add(let member):
            try draft.join(member)
        case .addAll(let members, let kept):
            for member in members { try draft.join(member) }
            for node in kept { try draft.stay(node) }
        case .keep(let node):
            try draft.stay(node)
        case .remove(let node):
            try draft.leave(node)
        case .replace(let old, let member):
            draft.freeName(of: old, for: member)
            try draft.join(member, inPlaceOf: old)
            try draft.leave(old)
        case .pause, .resume:
            let isPaused = change == .pause
            guard draft.handoff.isPaused != isPaused else { throw .nothingToChange }
            draft.handoff.isPaused = isPaused
        case .limit(let bytesPerSecond):
            guard draft.handoff.bytesPerSecondMax != bytesPerSecond else { throw .nothingToChange }
            draft.handoff.bytesPerSecondMax = bytesPerSecond
        case .islands(let count):
            try draft.divide(into: count)
        case .abort:
            try draft.abort()
        case .acceptLoss(let lost, let time):
            try draft.goOn(without: lost, at: time)
        case .rewind(let rewind, let old):
            guard restoration == old else { throw .restoredMeanwhile }
            guard draft.rewind(rewind) else { throw .nothingToChange }
        case .raiseVersion(let version):
            guard version > clusterVersion else { throw .nothingToChange }
            draft.clusterVersion = version
        case .restore(let old, let new):
            guard restoration == old else { throw .restoredMeanwhile }
            draft.restoration = new
        case .regions(let list):
            try draft.setRegions(list)
        }
        let record = draft.record
        do throws(RingError) {
            try record.check()
        } catch {
            throw .invalid(error)
        }
        guard change.movesReplicas else { return record }
        draft.handoff.planned = UInt32(record.movesLeft)
        return draft.record
    }
}

extension RingChange {
    /// Whether the change affects which replicas still have to move.
    fileprivate var movesReplicas: Bool {
        switch self {
        case .add, .addAll, .keep, .remove, .replace, .islands, .abort, .acceptLoss: true
        case .pause, .resume, .limit, .rewind, .raiseVersion, .restore, .regions: false
        }
    }
}
