import OrderedCollections
import RoostCore
import RoostMailbox
import RoostMessages
import RoostServerCore

/// Erasing a conversation: the messages that wait for the user, the receipts of the user's own messages, and the copies
/// of those. A mark per stream stays behind, so that a late copy brings nothing back.
extension ReplicaMachine {
    /// Erases one side of a conversation up to the given positions, and answers with the positions of the other side's
    /// streams. Always logged, even if it was erased before: the answer must hold for what is on disk.
    mutating func erase(
        _ erase: ReplicaRequest.Erase, _ request: ReplicaRequest, from gateway: NodeID,
        into actions: inout [ShardAction]
    ) {
        guard let index = entries.index(forKey: erase.user), !entries.values[index].accountState.isDeleted else {
            return reply(.erased([]), token: erase.token, to: gateway, into: &actions)
        }
        let streams = entries.values[index].mailbox.streams
        let sent = streams.keys.filter { !$0.isCopy && streams[$0]?.sender == erase.other }.sorted()
        var places: [StreamPlace] = []
        for key in sent.prefix(Limits.erasedStreamsMax) {
            guard let top = streams[key]?.top, top > 0 else { continue }
            places.append(StreamPlace(key: key, upTo: top))
        }
        var records: [ReplicaRecord] = []
        // Includes streams that this owner does not know: other owners' copies of them may still arrive.
        for place in erase.inbound.prefix(Limits.erasedStreamsMax)
        where !place.key.isCopy && streams[place.key].map({ $0.sender == erase.other }) ?? true {
            withholdDropped(place.key, upTo: place.upTo, at: index)
            records.append(pass(over: place.key, from: erase.other, upTo: place.upTo, at: index))
        }
        for place in erase.own.prefix(Limits.erasedStreamsMax) {
            let receipt = ReplicaRequest.Receipt(
                user: erase.user, key: place.key, reader: erase.other, ReceiptProgress(erasedUpTo: place.upTo))
            _ = merge(receipt, of: request.slot, into: &actions)
            if let latest = logged(receipt) { records.append(.receipt(latest)) }
            let copy = StreamKey.copy(of: place.key.device, to: erase.other, stream: place.key.stream)
            records.append(pass(over: copy, from: erase.user, upTo: place.upTo, at: index))
        }
        let token = newToken()
        appends[token] = .erased(
            records, places, slot: request.slot, version: request.version, gateway: gateway, token: erase.token)
        actions.append(.append(records.map { $0.logRecord(slot: request.slot) }, isDurable: true, token: token))
    }

    /// Skips a stream's messages up to this number.
    private mutating func pass(
        over key: StreamKey, from sender: Address, upTo: StreamNumber, at index: Int
    ) -> ReplicaRecord {
        _ = entries.values[index].mailbox.acknowledge(
            key, from: sender, by: .skipped, upTo: upTo, freed: &freed)
        let passed = entries.values[index].mailbox.streams[key]?.skippedUpTo ?? upTo
        return .watermark(
            .init(
                user: entries.keys[index], by: .skipped, key: key, sender: sender, upTo: passed))
    }
}
