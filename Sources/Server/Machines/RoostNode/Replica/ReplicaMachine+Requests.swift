import RoostConsensus
import RoostCore
import RoostMailbox
import RoostMessages
import RoostRegisters
import RoostServerCore

/// Message requests: messages from senders who need the recipient's permission. They are stored, but go to no device
/// until the recipient accepts the sender.
///
/// Each replica uses its own copy of the recipient's lists and settings. A replica that missed a change may hold
/// messages back for longer; the session then gets them from the others. Or it may deliver messages that the others
/// hold back, until it learns of the change.
extension ReplicaMachine {
    /// Applies new lists and settings, and delivers to the sessions what is no longer held back.
    mutating func setConsent(_ consent: Consent, at index: Int, into actions: inout [ShardAction]) {
        let released = Set(entries.values[index].mailbox.setConsent(consent))
        guard !released.isEmpty else { return }
        noteExpired(released, of: entries.keys[index], at: index)
        for place in entries.values[index].subscriptions.indices {
            let device = entries.values[index].subscriptions[place].device
            let backlog = entries.values[index].mailbox.backlog(of: device).compactMap { key, stream in
                released.contains(key) ? stream.backlog(key, of: device) : nil
            }
            guard !backlog.isEmpty else { continue }
            entries.values[index].subscriptions[place].rewind()
            reply(
                .subscribed(backlog), token: entries.values[index].subscriptions[place].session,
                to: entries.values[index].subscriptions[place].gateway, into: &actions)
            pump(entry: index, subscription: place, into: &actions)
        }
    }

    /// Notes released messages that have expired, for their senders. They are not told earlier, because that would
    /// reveal that their request was not accepted.
    private mutating func noteExpired(_ released: Set<StreamKey>, of user: Address, at index: Int) {
        for key in released.sorted() {
            guard let stream = entries.values[index].mailbox.streams[key] else { continue }
            for message in stream.pending where message.expiry == .expired {
                noteExpired(
                    .init(
                        recipient: user, sender: stream.sender, key: key, number: message.number,
                        bodyHash: message.bodyHash, sentAt: message.sentAt, expiry: .expired))
            }
        }
    }

    /// Handles durable messages from a sender who needs permission. The recipient's devices are told only of the first
    /// one, and only by one replica.
    mutating func announceRequest(
        of batch: ReplicaRequest.Replicate, appended: [Int], at index: Int, into actions: inout [ShardAction]
    ) {
        guard let first = appended.first,
            entries.values[index].mailbox.beginsRequest(batch.key, number: batch.messages[first].number)
        else { return }
        for subscription in entries.values[index].subscriptions where subscription.mode == .full {
            reply(
                .requested(slot: entries.values[index].slot, by: batch.sender, group: nil), token: subscription.session,
                to: subscription.gateway, into: &actions)
        }
    }

    /// Tells the user's devices of each new invitation when their list of groups is about to change. Only one replica
    /// does so.
    func announceInvitations(in value: [UInt8], at key: Address, of slot: Slot, into actions: inout [ShardAction]) {
        guard let user = key.user(ofPart: .groups), let index = entries.index(forKey: user),
            let joined = JoinedGroups(stored: value)
        else { return }
        let known = JoinedGroups(stored: registers[key]?.state.value ?? [])?.invitations ?? []
        for invitation in joined.invitations where !known.contains(invitation) {
            for subscription in entries.values[index].subscriptions where subscription.mode == .full {
                reply(
                    .requested(
                        slot: slot, by: Address(invitation.author), group: Address(group: invitation.group)),
                    token: subscription.session, to: subscription.gateway, into: &actions)
            }
        }
    }

    /// Answers with the waiting message requests.
    func sendRequests(of user: Address, token: GatewayToken, to gateway: NodeID, into actions: inout [ShardAction]) {
        let requests = entries[user]?.mailbox.requests ?? []
        reply(.requests(Array(requests.prefix(Limits.requestsListedMax))), token: token, to: gateway, into: &actions)
    }
}
