import RoostConsensus
import RoostCore
import RoostRegisters
import RoostRing
import RoostServerCore

/// People who restrict who may write first. Messages from others wait, and arrive after the sender is accepted.
extension Simulation {
    /// Plans restrictions. Each one ends before the safety phase does, because all waiting messages must arrive: either
    /// everybody may write again, or every sender is accepted.
    mutating func planRestrictions(of firsts: [Int]) {
        for _ in 0..<options.restrictions {
            let owner = firsts[relationRandom.below(firsts.count)]
            let others = firsts.filter { $0 != owner }
            let audience = relationRandom.below(2) == 0 ? Audience.contacts : .nobody
            let begin = relationChangeTime()
            let end = begin + .milliseconds(UInt64(relationRandom.below(options.safetySeconds * 500)))
            eventQueue.add(.relationChange(.firstMessages(audience), .init(owner: owner, other: others[0])), at: begin)
            // Messages from hostile clients wait as long as the restriction lasts, and in the end no message may wait.
            if relationRandom.below(2) == 0 || options.hostileClients > 0 {
                eventQueue.add(
                    .relationChange(.firstMessages(.everyone), .init(owner: owner, other: others[0])), at: end)
            } else {
                for other in others {
                    eventQueue.add(.relationChange(.accept, .init(owner: owner, other: other)), at: end)
                }
            }
        }
    }

    /// The request to a node.
    func consentRequest(_ pending: RelationLoad.PendingChange) -> RegisterRequest? {
        let user = people[pending.pair.owner].user
        switch pending.change {
        case .firstMessages(let audience):
            var edit = ProfileEdit()
            edit.firstMessages = audience
            return .change(user, .account(.edit(edit)))
        case .accept:
            guard let key = user.people, let other = people[pending.pair.other].user.user else { return nil }
            return .change(key, .people(.accept(other, at: WallTime(clamping: now.nanoseconds / 1_000_000))))
        case .list, .erase, .drop:
            return nil
        }
    }

    /// A person writes a message: its recipient may answer from now on. If the author has to ask the reader first, and
    /// all owners of the reader know it, the message must not arrive.
    mutating func noteHeld(_ stream: RunRecord.Stream, _ number: StreamNumber) {
        let author = first(of: stream.sender)
        let pair = RelationLoad.Pair(owner: stream.reader, other: author)
        relations.everAccepted.insert(.init(owner: author, other: stream.reader))
        endHolding(of: stream.reader, by: author)
        guard let audience = relations.restricted[stream.reader], author != stream.reader,
            !relations.everAccepted.contains(pair),
            audience == .nobody || !relations.everContacts.contains(pair),
            let ring = homeRing(of: people[stream.reader].user)
        else { return }
        let user = people[stream.reader].user
        let slot = ring.slot(of: user)
        // A confirmed value was accepted by a majority. If all owners have accepted the same value, it is this one.
        let accepted = ring.owners(of: slot).map { owner in
            places[owner].map { nodes[$0].disk.index.register(user).accepted } ?? .zero
        }
        guard Set(accepted).count == 1, accepted.first != .zero else { return }
        relations.held[stream, default: [:]][number] = ring.version(of: slot)
    }

    /// A sender, or everybody for `nil`, may be accepted from now on: earlier messages may arrive.
    mutating func endHolding(of author: Int?, by reader: Int) {
        for stream in Array(relations.held.keys)
        where stream.reader == reader && (author == nil || first(of: stream.sender) == author) {
            relations.held[stream] = nil
        }
    }

    /// Whether an arriving message should still wait as a request.
    func isHeld(_ stream: RunRecord.Stream, _ number: StreamNumber) -> Bool {
        guard let version = relations.held[stream]?[number], let ring = homeRing(of: people[stream.reader].user) else {
            return false
        }
        return ring.version(of: ring.slot(of: people[stream.reader].user)) == version
    }
}
