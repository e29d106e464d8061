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
        guard let index = accounts.index(of: erase.user), !accounts[index].accountState.isDeleted else {
            return actions.reply(.erased([]), token: erase.token, to: gateway)
        }
        let streams = accounts[index].mailbox.streams
        let places: [StreamPlace] = accounts[index].places(ofStreamsFrom: erase.other)
        var records: [ReplicaRecord] = []
        // Includes streams that this owner does not know: other owners' copies of them may still arrive.
        for place in erase.inbound.prefix(Limits.erasedStreamsMax)
        where !place.key.isCopy && streams[place.key].map({ $0.sender == erase.other }) ?? true {
            losses.withholdDropped(place.key, upTo: place.upTo, of: &accounts[index])
            records.append(
                accounts[index].pass(place.key, from: erase.other, by: .skipped, upTo: place.upTo, freed: &freed))
        }
        for place in erase.own.prefix(Limits.erasedStreamsMax) {
            let receipt = ReplicaRequest.Receipt(
                user: erase.user, key: place.key, reader: erase.other, ReceiptProgress(erasedUpTo: place.upTo))
            _ = merge(receipt, of: request.slot, into: &actions)
            if let latest = log.latest(receipt, &accounts) { records.append(.receipt(latest)) }
            let copy = StreamKey.copy(of: place.key.device, to: erase.other, stream: place.key.stream)
            records.append(accounts[index].pass(copy, from: erase.user, by: .skipped, upTo: place.upTo, freed: &freed))
        }
        let answer = GatewayReply(token: erase.token, kind: .erased(places))
        keep(records, of: request.slot, answer: answer, to: gateway, into: &actions)
    }
}
