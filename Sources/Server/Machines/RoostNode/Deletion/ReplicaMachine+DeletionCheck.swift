import RoostConsensus
import RoostCore
import RoostMailbox
import RoostMessages
import RoostServerCore

/// A replica's side of a ``DeletionCheck``.
extension ReplicaMachine {
    /// Whether a user waits for a deletion check.
    var hasUncheckedUsers: Bool { !deletions.isEmpty }

    var slotsToCheck: [Slot] { deletions.slots }

    /// Deletes the messages of a confirmed account that were fully acked when the question was asked, provided that the
    /// account is unchanged here.
    mutating func confirmed(_ account: ReplicaRequest.AccountCheck.Account, into actions: inout [ShardAction]) {
        guard let index = accounts.index(of: account.user) else { return }
        guard accounts.firmBallot(of: account.user) == account.ballot else { return notConfirmed(account.user) }
        let floors = accounts[index].mailbox.confirmed(freed: &freed)
        // Without these marks, after a restart a new device would wait for messages that no longer exist.
        let marks: [ReplicaRecord] = floors.map {
            accounts[index].record($0.key, from: $0.sender, by: $0.reader, upTo: $0.upTo)
        }
        log.logMarks(marks, of: accounts[index].slot, &accounts, into: &actions)
        deletions.noteFullyAcked(&accounts[index])
        flushFreed(into: &actions)
    }

    /// Queues the user again, because other owners have a different account or did not answer.
    mutating func notConfirmed(_ user: Address) {
        guard let index = accounts.index(of: user) else { return }
        accounts[index].mailbox.repeatDeletionCheck()
        deletions.noteFullyAcked(&accounts[index])
    }

    mutating func takeUncheckedUsers(
        of slot: Slot, atMost count: Int, where isWanted: (Address) -> Bool
    ) -> (accounts: [ReplicaRequest.AccountCheck.Account], unsure: [Address]) {
        deletions.take(of: slot, atMost: count, &accounts, where: isWanted)
    }
}
