import OrderedCollections
import RoostConsensus
import RoostCore
import RoostMailbox
import RoostMessages
import RoostRing
import RoostServerCore

/// Unread counts: messages that a person can open and did not write.
extension ReplicaMachine {
    /// Updates the unread count for a new message. Reactions, edits and the like do not count, nor do the user's own
    /// group messages. A deletion also removes the deleted message from the count.
    mutating func noteUnread(
        _ header: MessageHeader, _ key: StreamKey, number: StreamNumber, from sender: Address, to user: Address,
        at index: Int
    ) {
        switch header.kind {
        case .plain:
            guard let author = header.origin?.author, author == user else { return }
        case .deletion:
            if let about = header.about, entries.values[index].mailbox.streams[about.key]?.sender == sender {
                entries.values[index].mailbox.doNotCount(about.key, number: about.number)
            }
        case .edit, .reaction, .lifetimeChange, .erasure, .control, .groupEvent, .expired: break
        case .unknown: return
        }
        entries.values[index].mailbox.doNotCount(key, number: number)
    }

    /// Answers how far each stream goes and how far the person has seen it. Leaves out copies of the user's own
    /// messages, groups that the user has left, and earlier memberships of a group.
    func sendUnread(of user: Address, token: GatewayToken, to gateway: NodeID, into actions: inout [ShardAction]) {
        var reported: [GatewayReply.Unread] = []
        let streams = entries[user]?.mailbox.streams ?? DenseTable()
        let groups = joinedGroups(of: user)
        var memberships: [DeviceID: StreamID] = [:]
        // A restore continues a membership on a second stream.
        let restored = ring?.restoration.map { StreamID(memberSince: $0.groupVersion) }
        for key in streams.keys where streams[key]?.sender.isGroup == true && key.stream != restored {
            memberships[key.device] = max(memberships[key.device] ?? 0, key.stream)
        }
        for key in streams.keys.sorted() where !key.isCopy {
            guard reported.count < Limits.unreadStreamsMax, let stream = streams[key], !stream.isHeldBack else {
                continue
            }
            if let group = stream.sender.group {
                guard groups?.contains(group) ?? true, key.stream >= memberships[key.device] ?? 0 else { continue }
            }
            reported.append(
                .init(
                    key: key, sender: stream.sender, top: stream.top, seenUpTo: stream.seenUpTo,
                    uncounted: stream.uncounted))
        }
        reply(.unread(reported), token: token, to: gateway, into: &actions)
    }

    /// The groups that a user may be in; `nil` if none were recorded or this version cannot read them.
    private func joinedGroups(of user: Address) -> JoinedGroups? {
        guard let value = registers[user.part(JoinedGroups.part)]?.durable.value, !value.isEmpty else { return nil }
        do throws(ByteReaderError) {
            return try JoinedGroups(decoding: value)
        } catch {
            return nil
        }
    }
}
