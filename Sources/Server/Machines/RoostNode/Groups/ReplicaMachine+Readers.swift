import RoostCore
import RoostMailbox
import RoostMessages
import RoostRing
import RoostServerCore

extension ReplicaMachine {
    /// The progress of all present members, according to the member list and the receipts known here. Members who
    /// joined later have missed nothing from before.
    func progress(ofMembersOf group: Address) -> GroupProgress {
        let known = entries[group]?.mailbox.receipts.entries ?? [:]
        var delivered: [StreamNumber] = []
        var read: [StreamNumber] = []
        var lost: [NumberRuns] = []
        for member in list(of: group)?.presentMembers ?? [] where member.firstNumber > 0 {
            let key = ReceiptTable.Key(stream: .ofGroup(group, since: member.since), reader: member.address)
            let progress = known[key]?.progress
            // A membership from a backup goes on, so its earlier messages may still wait.
            let floor = member.since == ring?.restoration?.groupVersion ? 0 : member.firstNumber.previous
            delivered.append(max(progress?.deliveredUpTo ?? 0, floor))
            read.append(max(progress?.readUpTo ?? 0, floor))
            lost.append(progress?.expired ?? NumberRuns())
        }
        return GroupProgress(delivered: delivered, read: read, lost: lost)
    }

    /// Answers with the progress of each member, according to the member list known here.
    func sendReaders(of group: Address, token: GatewayToken, to gateway: NodeID, into actions: inout [ShardAction]) {
        let known = entries[group]?.mailbox.receipts.entries ?? [:]
        let members = list(of: group)?.presentMembers ?? []
        let readers = members.compactMap { member in
            known[.init(stream: .ofGroup(group, since: member.since), reader: member.address)].map { entry in
                GroupReader(
                    user: member.address, since: member.since, progress: entry.progress.known(toNoneBut: []))
            }
        }
        reply(.readers(readers), token: token, to: gateway, into: &actions)
    }
}
