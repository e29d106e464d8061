import RoostConsensus
import RoostCore
import RoostMailbox
import RoostMessages
import RoostServerCore

/// The users who wait for a deletion check.
///
/// Messages that all devices of an account have stored are deleted only after a majority of owners has confirmed the
/// account's device list. A decided list is known to a majority, so at least one of them would know of a device that
/// this replica has missed.
package struct DeletionQueue: Sendable {
    private var uncheckedUsers: [Slot: [Address]] = [:]

    package init() {}

    package var isEmpty: Bool { uncheckedUsers.isEmpty }

    var slots: [Slot] { uncheckedUsers.keys.sorted() }

    mutating func forget(_ slot: Slot) { uncheckedUsers[slot] = nil }

    /// Queues a user for a deletion check.
    package mutating func noteFullyAcked(_ entry: inout AccountEntry) {
        guard entry.mailbox.hasUncheckedStreams, !entry.isUnchecked else { return }
        entry.isUnchecked = true
        uncheckedUsers[entry.slot, default: []].append(entry.address)
    }

    /// Takes queued users of a slot for the next check. Returns accounts with a firm ballot here, for the question to
    /// the other owners, and users without one.
    package mutating func take(
        of slot: Slot, atMost count: Int, _ accounts: inout AccountTable, where isWanted: (Address) -> Bool
    ) -> (accounts: [ReplicaRequest.AccountCheck.Account], unsure: [Address]) {
        guard let users = uncheckedUsers.removeValue(forKey: slot) else { return ([], []) }
        var firm: [ReplicaRequest.AccountCheck.Account] = []
        var unsure: [Address] = []
        var left: [Address] = []
        for user in users {
            guard let index = accounts.index(of: user) else { continue }
            if accounts.hasLeft(user) {
                accounts[index].isUnchecked = false
                continue
            }
            // Behind a fence, the owners of this region do not decide on the devices.
            guard firm.count < count, isWanted(user), !accounts.isFenced(user) else {
                left.append(user)
                continue
            }
            guard let ballot = accounts.firmBallot(of: user) else {
                left.append(user)
                unsure.append(user)
                continue
            }
            accounts[index].isUnchecked = false
            accounts[index].mailbox.beginDeletionCheck()
            firm.append(.init(user: user, ballot: ballot))
        }
        if !left.isEmpty { uncheckedUsers[slot] = left }
        return (firm, unsure)
    }
}
