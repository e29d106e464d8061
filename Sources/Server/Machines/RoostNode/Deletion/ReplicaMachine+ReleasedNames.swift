import RoostConsensus
import RoostCore
import RoostMailbox
import RoostRegisters
import RoostServerCore

/// Keeps the mailbox of a deleted account from the next holder of its name. The log and outdated copies still have that
/// mailbox, and the account no longer says that it was deleted.
extension ReplicaMachine {
    /// When the user's name was last given out again; 0 if never.
    func releaseTime(of user: Address) -> WallTime {
        guard user.kind == .user, let register = registers[user.part(ReleaseMark.part)] else { return 0 }
        return ReleaseMark(stored: register.state.value)?.time ?? 0
    }

    /// Drops what former holders have left, if a register is about to get a new `ReleaseMark`. What comes after the
    /// mark, now or in the log, stays whatever its time is: a clock may be wrong.
    mutating func takeRelease(_ key: Address, _ value: [UInt8]) {
        guard let user = key.user(ofPart: .released), let time: WallTime = ReleaseMark(stored: value)?.time,
            time != releaseTime(of: user), let index = entries.index(forKey: user)
        else { return }
        entries.values[index].mailbox.forgetAll(before: time, freed: &freed)
        guard entries.values[index].lastSeen.time < time else { return }
        freed.add(segment: entries.values[index].lastSeen.segment, bytes: PendingMessage.headBytesEstimate)
        entries.values[index].lastSeen = LastSeen()
    }
}
