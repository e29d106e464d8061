import OrderedCollections
import RoostConsensus
import RoostCore
import RoostMailbox
import RoostMessages
import RoostServerCore

/// Deletion checks. Messages that all devices of an account have stored are deleted only after a majority of owners has
/// confirmed the account's device list. A decided list is known to a majority, so at least one of them would know of a
/// device that this replica has missed.
extension ReplicaMachine {
    /// Whether a user waits for a deletion check.
    var hasUncheckedUsers: Bool { !uncheckedUsers.isEmpty }

    /// The slots of these users. A damaged slot is left out: the lost part may contain a newer device list.
    var slotsToCheck: [Slot] { uncheckedUsers.keys.filter { !isQuarantined($0) } }

    /// Queues a user for a deletion check.
    mutating func noteFullyAcked(at index: Int) {
        guard entries.values[index].mailbox.hasUncheckedStreams, !entries.values[index].isUnchecked else { return }
        entries.values[index].isUnchecked = true
        uncheckedUsers[entries.values[index].slot, default: []].append(entries.keys[index])
    }

    /// The ballot under which this replica has accepted the account, if it is on disk and no higher ballot is promised
    /// or pending. Otherwise `nil`. With this ballot, the replica counts as an acceptor of this value.
    func firmBallot(of user: Address) -> Ballot? {
        guard !isFenced(user), let register = registers[user], register.durable.accepted != .zero,
            register.state.promised == register.durable.promised, register.state.accepted == register.durable.accepted,
            register.durable.promised <= register.durable.accepted
        else { return nil }
        return register.durable.accepted
    }

    /// Takes queued users of a slot for the next check. Returns accounts with a firm ballot here, for the question to
    /// the other owners, and users without one.
    mutating func takeUncheckedUsers(
        of slot: Slot, atMost count: Int, where isWanted: (Address) -> Bool
    ) -> (accounts: [ReplicaRequest.AccountCheck.Account], unsure: [Address]) {
        guard let users = uncheckedUsers.removeValue(forKey: slot) else { return ([], []) }
        var accounts: [ReplicaRequest.AccountCheck.Account] = []
        var unsure: [Address] = []
        var left: [Address] = []
        for user in users {
            guard let index = entries.index(forKey: user) else { continue }
            if hasLeft(user) {
                entries.values[index].isUnchecked = false
                continue
            }
            // Behind a fence, the owners of this region do not decide on the devices.
            guard accounts.count < count, isWanted(user), !isFenced(user) else {
                left.append(user)
                continue
            }
            guard let ballot = firmBallot(of: user) else {
                left.append(user)
                unsure.append(user)
                continue
            }
            entries.values[index].isUnchecked = false
            entries.values[index].mailbox.beginDeletionCheck()
            accounts.append(.init(user: user, ballot: ballot))
        }
        if !left.isEmpty { uncheckedUsers[slot] = left }
        return (accounts, unsure)
    }

    /// Deletes the messages of a confirmed account that were fully acked when the question was asked, provided that the
    /// account is unchanged here.
    mutating func confirmed(_ account: ReplicaRequest.AccountCheck.Account, into actions: inout [ShardAction]) {
        guard let index = entries.index(forKey: account.user) else { return }
        guard firmBallot(of: account.user) == account.ballot else { return notConfirmed(account.user) }
        let floors = entries.values[index].mailbox.confirmed(freed: &freed)
        logFloors(floors, of: account.user, slot: entries.values[index].slot, into: &actions)
        noteFullyAcked(at: index)
        flushFreed(into: &actions)
    }

    /// Queues the user again, because other owners have a different account or did not answer.
    mutating func notConfirmed(_ user: Address) {
        guard let index = entries.index(forKey: user) else { return }
        entries.values[index].mailbox.repeatDeletionCheck()
        noteFullyAcked(at: index)
    }

    /// Answers with the accounts that differ here, including their state if it is newer.
    func answerAccountCheck(
        _ accountCheck: ReplicaRequest.AccountCheck, for owner: NodeID, into actions: inout [ShardAction]
    ) {
        var mismatches: [GatewayReply.AccountMismatch] = []
        var bytes = 0
        for account in accountCheck.accounts where firmBallot(of: account.user) != account.ballot {
            let known = registers[account.user]?.durable
            let newer = known.flatMap { $0.accepted > account.ballot && bytes < CopyPage.bytesMax ? $0 : nil }
            bytes += newer?.value.count ?? 0
            mismatches.append(.init(user: account.user, newer: newer))
        }
        reply(.accountsChecked(mismatches), token: accountCheck.token, to: owner, into: &actions)
    }
}
