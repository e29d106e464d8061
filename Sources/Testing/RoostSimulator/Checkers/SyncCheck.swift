import RoostConsensus
import RoostCore
import RoostMessages

/// I9: a node confirms only records that are on stable storage.
package final class SyncCheck: Checker {
    let scene: Scene
    /// The number up to which the streams in the groups' mailboxes are finished, as a sequencer reported.
    private var finished: [StreamKey: StreamNumber] = [:]
    /// The content of each fan-out, by its token and the region of its recipients.
    private var fanOuts: [GatewayToken: [Int: FanOut]] = [:]
    /// The accounts of guests. The simulation does not know what their devices have stored.
    private var guests: Set<Address> = []

    package init(scene: Scene) { self.scene = scene }

    func noteGuest(_ user: Address) { guests.insert(user) }

    func isFanOut(_ token: GatewayToken) -> Bool { fanOuts[token] != nil }

    /// Notes a request that a node sends.
    func sent(_ request: ReplicaRequest) {
        guard case .finish(let finish) = request.kind else { return }
        for stream in finish.streams { finished[stream.key] = max(finished[stream.key] ?? 0, stream.upTo) }
    }

    /// Checks an answer that leaves a replica.
    package func checkSynced(_ reply: GatewayReply, to request: ReplicaRequest?, by index: Int) {
        if case .fanOutStored(let slots) = reply.kind { return checkFanOutStored(slots, token: reply.token, by: index) }
        guard let request else { return }
        let disk = nodes[index].disk.index
        switch (reply.kind, request.kind) {
        case (.replicated, .replicate(let batch)), (.replicatedNewStream, .replicate(let batch)):
            for message in batch.messages {
                let held = DiskIndex.Message(recipient: batch.recipient, key: batch.key, number: message.number)
                guard !disk.holds(held, hash: message.bodyHash), !isStored(held) else { continue }
                // A sender that goes on above a number without `sent` gives that message up. Honest ones never do.
                if people.isHostile(batch.sender), disk.hasSkipped(held) { continue }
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
    func noteFanOut(_ fanOut: FanOut, in region: Int) {
        var known = fanOuts[fanOut.token]?[region] ?? fanOut
        // A repetition leaves out the members whose regions are cut off.
        if options.hasRegions {
            known.recipients.removeAll { old in fanOut.recipients.contains { $0.slot == old.slot } }
        }
        known.recipients += fanOut.recipients.filter { !known.recipients.contains($0) }
        fanOuts[fanOut.token, default: [:]][region] = known
    }

    private func checkFanOutStored(_ slots: [Slot], token: GatewayToken, by index: Int) {
        guard let fanOut = fanOuts[token]?[nodes.region(of: index)] else { return }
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
        if message.recipient.isGroup { return message.number <= finished[message.key] ?? 0 }
        guard let reader = people.firstIndex(where: { $0.user == message.recipient }) else {
            return guests.contains(message.recipient)
        }
        return people.devices(of: reader).allSatisfy { people.isDone(message.key, message.number, device: $0) }
    }
}
