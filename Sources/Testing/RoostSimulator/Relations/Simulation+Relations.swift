import RoostCore
import RoostMessages
import RoostNode
import RoostRegisters
import RoostServerCore

/// People add others as contacts, block them, and erase conversations.
extension Simulation {
    /// The time between two attempts.
    private static let wishTimeout = TimeSpan.seconds(2)

    /// Plans changes in the safety phase. Each block ends before the safety phase does, so that the later messages can
    /// be checked.
    mutating func planRelations() {
        let firsts = people.indices.filter { people[$0].first == nil }
        guard firsts.count > 1 else { return }
        func somePair() -> RelationLoad.Pair {
            let owner = relationRandom.below(firsts.count)
            let other = (owner + 1 + relationRandom.below(firsts.count - 1)) % firsts.count
            return .init(owner: firsts[owner], other: firsts[other])
        }
        for _ in 0..<options.contactChanges {
            let isOn = relationRandom.below(3) > 0
            eventQueue.add(.relationChange(.list(.contacts, isOn: isOn), somePair()), at: relationChangeTime())
        }
        for _ in 0..<options.blocks {
            let pair = somePair()
            let begin = relationChangeTime()
            eventQueue.add(.relationChange(.list(.blocked, isOn: true), pair), at: begin)
            let length = relationRandom.below(options.safetySeconds * 500)
            eventQueue.add(
                .relationChange(.list(.blocked, isOn: false), pair), at: begin + .milliseconds(UInt64(length)))
        }
        planRestrictions(of: firsts)
        for _ in 0..<options.erasures { eventQueue.add(.relationChange(.erase, somePair()), at: relationChangeTime()) }
    }

    mutating func relationChangeTime() -> Instant {
        now + .milliseconds(UInt64(relationRandom.below(options.safetySeconds * 1000)))
    }

    mutating func relationChange(_ relationChange: RelationLoad.RelationChange, _ pair: RelationLoad.Pair) {
        if relations.add(relationChange, pair) { askRelationChange(of: pair.owner) }
    }

    /// Sends the next request of a person.
    mutating func askRelationChange(of person: Int) {
        guard let pending = relations.first(of: person), pending.at == nil else { return }
        let node = relationRandom.below(nodes.count)
        guard nodes[node].isRunning, nodes[node].hasRing, nodes[node].foreignDirectory == nil else {
            return eventQueue.add(.askRelationChange(person: person), at: now + Simulation.wishTimeout)
        }
        beginAttempt(pending)
        let token = relations.ask(person, at: node)
        trace.note(
            now, .account, UInt64(node), token,
            saying: "\(people[person].name) asks n\(node): \(pending.change), \(people[pending.pair.other].name)")
        switch pending.change {
        case .list(let list, let isOn):
            guard let key = people[person].user.people, let other = people[pending.pair.other].user.user else { return }
            let change = isOn ? PeopleChange.add(other, list) : PeopleChange.remove(other, list)
            shard(node) { machine, now, actions in
                machine.registerRequested(.change(key, .people(change)), token: token, now: now, into: &actions)
            }
        case .firstMessages, .accept:
            guard let request = consentRequest(pending) else { return }
            shard(node) { machine, now, actions in
                machine.registerRequested(request, token: token, now: now, into: &actions)
            }
        case .erase, .drop:
            let (user, other) = (people[person].user, people[pending.pair.other].user)
            let request =
                pending.change == .erase
                ? MailboxRequest.erase(user: user, other: other) : .drop(user: user, from: other)
            shard(node) { machine, now, actions in
                machine.mailboxRequested(request, token: token, now: now, into: &actions)
            }
        }
    }

    /// From here on the change may take effect.
    private mutating func beginAttempt(_ pending: RelationLoad.PendingChange) {
        let pair = pending.pair
        switch pending.change {
        case .list(.contacts, let isOn):
            guard isOn else { return }
            relations.everContacts.insert(pair)
            endHolding(of: pair.other, by: pair.owner)
        case .firstMessages(let audience):
            if audience == .everyone {
                relations.restricted[pair.owner] = nil
                endHolding(of: nil, by: pair.owner)
            } else if audience == .contacts, relations.restricted[pair.owner] == .nobody {
                relations.restricted[pair.owner] = .contacts
                for contact in relations.everContacts where contact.owner == pair.owner {
                    endHolding(of: contact.other, by: pair.owner)
                }
            }
        case .accept:
            relations.everAccepted.insert(pair)
            endHolding(of: pair.other, by: pair.owner)
        case .list(.blocked, isOn: true):
            relations.everBlocked.insert(pair)
            guard relations.openWaivers[pair.owner] == nil else { return }
            relations.openWaivers[pair.owner] = relations.waivers.count
            relations.waivers.append(Waiver(sender: pair.other, reader: pair.owner, includesCopies: false))
        case .list(.blocked, isOn: false):
            endSilence(pair)
        case .drop:
            if relations.sentBefore[pair.owner] == nil {
                relations.sentBefore[pair.owner] = sent(between: pair).filter { $0.key.reader == pair.owner }
            }
        case .erase:
            if relations.sentBefore[pair.owner] == nil { relations.sentBefore[pair.owner] = sent(between: pair) }
            relations.openWaivers[pair.owner] = relations.waivers.count
            relations.waivers.append(Waiver(sender: pair.other, reader: pair.owner, includesCopies: true))
            relations.waivers.append(Waiver(sender: pair.owner, reader: pair.other, includesCopies: true))
        }
    }

    private func isOpen(_ waiver: Waiver, _ pair: RelationLoad.Pair) -> Bool {
        waiver.sender == pair.other && waiver.reader == pair.owner && waiver.upTo == nil
    }

    /// The numbers up to which the streams between two people are `sent`.
    private func sent(between pair: RelationLoad.Pair) -> [RunRecord.Stream: StreamNumber] {
        record.sent.filter { stream, _ in
            let sender = first(of: stream.sender)
            return (sender, stream.reader) == (pair.owner, pair.other)
                || (sender, stream.reader) == (pair.other, pair.owner)
        }
    }

    // MARK: Answers

    mutating func relationAnswered(_ token: UInt64, isSo: Bool) {
        guard let person = relations.answered(token), let pending = relations.first(of: person) else { return }
        trace.note(
            now, .registerAnswer, token, isSo ? 1 : 0, saying: "relation change of \(people[person].name): \(isSo)")
        endAttempt(pending)
        if isSo {
            takeStanding(pending)
            relations.removeFirst(of: person)
        }
        eventQueue.add(.askRelationChange(person: person), at: now + Simulation.wishTimeout)
    }

    /// A node died with its requests.
    mutating func relationsLost(with node: Int) {
        for person in relations.nodeDied(node) {
            if let pending = relations.first(of: person) { endAttempt(pending) }
            eventQueue.add(.askRelationChange(person: person), at: now + Simulation.wishTimeout)
        }
    }

    /// If the attempt to erase still takes effect, it can only affect messages that have been written by now.
    private mutating func endAttempt(_ pending: RelationLoad.PendingChange) {
        guard pending.change == .erase, let place = relations.openWaivers.removeValue(forKey: pending.pair.owner)
        else {
            return
        }
        for index in place...(place + 1) {
            let waiver = relations.waivers[index]
            relations.waivers[index].upTo = written(from: waiver.sender, to: waiver.reader)
        }
    }

    private mutating func takeStanding(_ pending: RelationLoad.PendingChange) {
        let pair = pending.pair
        switch pending.change {
        case .list(.contacts, let isOn):
            relations.standings[pair, default: .init()].isContact = isOn
        case .list(.blocked, isOn: true):
            relations.openWaivers[pair.owner] = nil
            relations.standings[pair, default: .init()].isBlocked = true
            relations.addNext(.drop, pair)
        case .list(.blocked, isOn: false):
            relations.standings[pair, default: .init()].isBlocked = false
            let end = written(from: pair.other, to: pair.owner)
            for place in relations.waivers.indices
            where isOpen(relations.waivers[place], pair) && !relations.waivers[place].includesCopies {
                relations.waivers[place].upTo = end
            }
        case .firstMessages(let audience):
            relations.restricted[pair.owner] = audience == .everyone ? nil : audience
        case .accept:
            break
        case .erase, .drop:
            guard let sent = relations.sentBefore.removeValue(forKey: pair.owner) else { return }
            relations.erased.append(
                .init(includesCopies: pending.change == .erase, sent: sent, lastConnection: nextConnection))
        }
    }
}
