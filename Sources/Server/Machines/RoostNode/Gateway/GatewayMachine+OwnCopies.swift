import OrderedCollections
import RoostCore
import RoostMessages
import RoostRing
import RoostServerCore
import RoostSession

/// Copies of sent messages for the sender's other devices. Each batch also goes to the user's own mailbox, on a
/// separate stream (``StreamKey/copy(of:to:stream:)``) with the same numbers. It counts as `sent` when both mailboxes
/// have it.
///
/// Copying starts with the first batch after another device has joined the account, so the copy's stream may begin in
/// the middle. The batch then says which numbers were never part of it. To know that, the session asks the owners once
/// how far the copy is.
extension GatewayMachine {
    /// Whether this session's messages are copied to other devices. Messages to oneself are not.
    func wantsCopies(_ key: OutboundKey, _ session: GatewayToken) -> Bool {
        // Fields one by one: a copy of the session would retain all that it holds, for every batch.
        guard let index = sessions.index(forKey: session) else { return false }
        return sessions.values[index].hasOtherDevices && key.to != sessions.values[index].machine.user
    }

    /// Sends a batch to the user's own mailbox. First asks the owners how far the copy of its stream is, if that is not
    /// known yet.
    mutating func replicateCopy(
        _ key: OutboundKey, _ batch: [OutboundMessage], session: GatewayToken, user: Address, device: DeviceID,
        now: Instant, into actions: inout [ShardAction]
    ) {
        guard let first = batch.first, let last = batch.last else { return }
        let copyKey = StreamKey.copy(of: device, to: key.to, stream: key.stream)
        guard let copied = sessions[session]?.copiedUpTo[key] else {
            return ask(.copyTop(key, batch), of: session, now: now, into: &actions)
        }
        if sessions[session]?.copiedUpTo.count ?? 0 > Limits.openStreamsMax { sessions[session]?.copiedUpTo = [:] }
        sessions[session]?.copiedUpTo[key] = max(copied, last.number)
        let streamKey = StreamKey(device: device, stream: key.stream)
        let messages = batch.map { $0.withOrigin(from: user, to: key.to, on: streamKey) }
        replicate(
            messages, of: key, to: user, on: copyKey, floor: copied.next < first.number ? first.number.previous : 0,
            session: session, user: user, now: now, into: &actions)
    }

    /// Handles a report that the account's devices have changed. The change may not have been decided. A device wrongly
    /// added only causes unused copies; a removal of the last other device is ignored until the session reconnects.
    mutating func devicesChanged(_ session: GatewayToken, count: Int) {
        if count > 1 { sessions[session]?.hasOtherDevices = true }
    }

    /// Handles a report of a new length of the account's device chain.
    mutating func keysChanged(_ session: GatewayToken, length: UInt32) {
        sessions[session]?.machine.ownKeysChanged(to: length)
    }
}

extension OutboundMessage {
    /// The same message with its author, recipient and stream in the header. Needed when readers get it on another
    /// stream than the author's.
    func withOrigin(from author: Address, to recipient: Address, on key: StreamKey) -> OutboundMessage {
        var (header, body) = MessageContent(bytes: self.body).parts
        header.origin = MessageOrigin(author: author, to: recipient, key: key, number: number)
        return OutboundMessage(
            number: number, body: MessageContent(header, body: body).bytes, isRetry: isRetry,
            sentAt: sentAt)
    }
}
