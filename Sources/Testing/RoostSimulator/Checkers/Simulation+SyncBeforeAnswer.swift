import RoostConsensus
import RoostCore
import RoostMessages
import RoostRing

/// I9: a node confirms only records that are on stable storage.
extension Simulation {
    /// Checks an answer that leaves a replica.
    mutating func checkSynced(_ reply: GatewayReply, by index: Int) {
        if case .fanOutStored(let slots) = reply.kind { return checkFanOutStored(slots, token: reply.token, by: index) }
        guard let request = fence.request(reply.token) else { return }
        let disk = nodes[index].disk.index
        switch (reply.kind, request.kind) {
        case (.replicated, .replicate(let batch)), (.replicatedNewStream, .replicate(let batch)):
            for message in batch.messages {
                let held = DiskIndex.Message(recipient: batch.recipient, key: batch.key, number: message.number)
                guard !disk.holds(held, hash: message.bodyHash), !isStored(held) else { continue }
                // A sender that goes on above a number without `sent` gives that message up. Honest ones never do.
                if isHostile(batch.sender), disk.hasSkipped(held) { continue }
                return violate(
                    .syncBeforeAnswer, "n\(index) confirms \(batch.recipient) \(message.number); not on disk")
            }
        case (.registerPromised(let ballot, _, _), .prepareRegister(_, let key, _)),
            (.registerPromised(let ballot, _, _), .acceptRegister(_, let key, _, _)):
            if disk.register(key).promised < ballot {
                violate(.syncBeforeAnswer, "n\(index) promises \(ballot.round) of \(key); not on disk")
            }
        case (.registerAccepted(let ballot), .acceptRegister(_, let key, _, _)),
            (.registerAccepted(let ballot), .prepareRegister(_, let key, _)):
            if disk.register(key).accepted < ballot {
                violate(.syncBeforeAnswer, "n\(index) accepts \(ballot.round) of \(key); not on disk")
            }
        case (.registerRead(_, let accepted, _), .readRegister(_, let key)):
            if disk.register(key).accepted < accepted {
                violate(.syncBeforeAnswer, "n\(index) reports \(accepted.round) of \(key); not on disk")
            }
        default:
            break
        }
    }

    /// A sequencer's fan-out starts: the answers to it are checked, with one token for all nodes.
    mutating func noteFanOut(_ fanOut: FanOut, in region: Int) {
        var known = groupLoad.fanOuts[fanOut.token]?[region] ?? fanOut
        // A repetition leaves out the members whose regions are cut off.
        if options.hasRegions {
            known.recipients.removeAll { old in fanOut.recipients.contains { $0.slot == old.slot } }
        }
        known.recipients += fanOut.recipients.filter { !known.recipients.contains($0) }
        groupLoad.fanOuts[fanOut.token, default: [:]][region] = known
    }

    private mutating func checkFanOutStored(_ slots: [Slot], token: GatewayToken, by index: Int) {
        guard let fanOut = groupLoad.fanOuts[token]?[region(of: index)] else { return }
        let disk = nodes[index].disk.index
        for recipient in fanOut.recipients where slots.contains(recipient.slot) {
            let key = StreamKey.ofGroup(fanOut.group, since: recipient.since)
            for message in fanOut.messages {
                let held = DiskIndex.Message(recipient: recipient.member, key: key, number: message.number)
                guard !disk.holds(held), !isStored(held) else { continue }
                return violate(
                    .syncBeforeAnswer,
                    "n\(index) confirms \(message.number) of \(fanOut.group) for \(recipient.member); not on disk"
                )
            }
        }
    }

    /// Whether the reader's devices have the message, or all members for whom it was sent to a group. Then no replica
    /// needs it.
    private func isStored(_ message: DiskIndex.Message) -> Bool {
        if message.recipient.isGroup { return message.number <= groupLoad.finished[message.key] ?? 0 }
        guard let reader = people.firstIndex(where: { $0.user == message.recipient }) else {
            return guests.addresses.contains(message.recipient)
        }
        return devices(of: reader).allSatisfy { isDone(message.key, message.number, device: $0) }
    }

    /// Records were deleted, or superseded by a bundle: none of them may have been the only one of something needed.
    mutating func checkRemoval(lost registers: [Address], on index: Int, _ deed: String) {
        let node = nodes[index]
        let owned = registers.filter { key in
            // A lost bundle may have hidden an older record. The end of the run looks for the report of that loss.
            if losses.isBeyondPromises, bystanders.contains(where: { Address($0) == key }) { return false }
            return node.table.map { $0.owners(of: $0.slot(of: key)).isCurrent(node.id) } ?? false
        }
        if let key = owned.first {
            violate(.syncBeforeAnswer, "n\(index) \(deed), and lost the only record of register \(key)")
        }
        checkKept("n\(index) \(deed)")
    }
}
