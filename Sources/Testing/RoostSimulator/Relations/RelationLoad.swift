import RoostCore
import RoostMessages
import RoostRegisters
import RoostServerCore

/// The changes that people make to their relations: contacts, blocks, settings and erased conversations. Each person
/// requests one change at a time, and repeats the request until a node confirms it.
package final class RelationLoad: Planner {
    /// Two people; the first one wants the change.
    package struct Pair: Hashable, Sendable {
        let owner: Int
        let other: Int

        package init(owner: Int, other: Int) { (self.owner, self.other) = (owner, other) }
    }

    /// One change that a person wants.
    package enum RelationChange: Hashable, Sendable {
        /// Add the other to a list, or remove it.
        case list(People.List, isOn: Bool)
        /// Change who may start a conversation.
        case firstMessages(Audience)
        /// Accept the other as a sender, whatever the setting.
        case accept
        /// Erase the conversation on both sides.
        case erase
        /// Drop the waiting messages from the other person: the second half of a block.
        case drop
    }

    /// A wanted change with its current request.
    struct PendingChange: Sendable {
        let pair: Pair
        let change: RelationChange
        /// The node and the token of the request; `nil` between two attempts.
        var at: (node: Int, token: UInt64)?

        /// Whether this change ends a block of the other person. An attempt without an answer may already have ended
        /// it.
        func ends(_ block: Pair) -> Bool { pair == block && change == .list(.blocked, isOn: false) }
    }

    /// Register and mailbox requests with this token or a higher one belong to relations.
    static let firstToken: UInt64 = 1 << 41
    /// The time between two attempts.
    private static let wishTimeout = TimeSpan.seconds(2)

    let agenda: Agenda
    private let people: Population
    private let nodes: NodeSet
    private let consent: ConsentCheck
    private var relationRandom: SeededRandom
    /// The changes that each person still wants. The first one is being requested.
    private var pending: [Int: [PendingChange]] = [:]
    private var nextToken = RelationLoad.firstToken

    init(agenda: Agenda, people: Population, nodes: NodeSet, consent: ConsentCheck) {
        (self.agenda, self.people, self.nodes, self.consent) = (agenda, people, nodes, consent)
        relationRandom = SeededRandom(seed: agenda.seed ^ 0x8E1A)
    }

    /// Whether any change is not confirmed yet.
    var isWaiting: Bool { pending.values.contains { !$0.isEmpty } }

    /// Plans changes in the safety phase. Each block ends before the safety phase does, so that the later messages can
    /// be checked.
    func planRelations() {
        let firsts = people.indices.filter { people[$0].first == nil }
        guard firsts.count > 1 else { return }
        func somePair() -> Pair {
            let owner = relationRandom.below(firsts.count)
            let other = (owner + 1 + relationRandom.below(firsts.count - 1)) % firsts.count
            return .init(owner: firsts[owner], other: firsts[other])
        }
        for _ in 0..<options.contactChanges {
            let isOn = relationRandom.below(3) > 0
            agenda.add(.relationChange(.list(.contacts, isOn: isOn), somePair()), at: relationChangeTime())
        }
        for _ in 0..<options.blocks {
            let pair = somePair()
            let begin = relationChangeTime()
            agenda.add(.relationChange(.list(.blocked, isOn: true), pair), at: begin)
            let length = relationRandom.below(options.safetySeconds * 500)
            agenda.add(.relationChange(.list(.blocked, isOn: false), pair), at: begin + .milliseconds(UInt64(length)))
        }
        planRestrictions(of: firsts)
        for _ in 0..<options.erasures { agenda.add(.relationChange(.erase, somePair()), at: relationChangeTime()) }
    }

    /// Plans restrictions. Each one ends before the safety phase does, because all waiting messages must arrive: either
    /// everybody may write again, or every sender is accepted.
    private func planRestrictions(of firsts: [Int]) {
        for _ in 0..<options.restrictions {
            let owner = firsts[relationRandom.below(firsts.count)]
            let others = firsts.filter { $0 != owner }
            let audience = relationRandom.below(2) == 0 ? Audience.contacts : .nobody
            let begin = relationChangeTime()
            let end = begin + .milliseconds(UInt64(relationRandom.below(options.safetySeconds * 500)))
            agenda.add(.relationChange(.firstMessages(audience), .init(owner: owner, other: others[0])), at: begin)
            // Messages from hostile clients wait as long as the restriction lasts, and in the end no message may wait.
            if relationRandom.below(2) == 0 || options.hostileClients > 0 {
                agenda.add(.relationChange(.firstMessages(.everyone), .init(owner: owner, other: others[0])), at: end)
            } else {
                for other in others {
                    agenda.add(.relationChange(.accept, .init(owner: owner, other: other)), at: end)
                }
            }
        }
    }

    private func relationChangeTime() -> Instant {
        now + .milliseconds(UInt64(relationRandom.below(options.safetySeconds * 1000)))
    }

    /// A person writes a message for the first time.
    func noteWritten(_ number: StreamNumber, of stream: PersonStream) {
        consent.noteSilenced(stream, number, pending: pending[stream.reader]?.first)
        consent.noteHeld(stream, number)
    }

    // MARK: Requests

    func add(_ change: RelationChange, _ pair: Pair) -> Errand? {
        pending[pair.owner, default: []].append(PendingChange(pair: pair, change: change))
        return pending[pair.owner]?.count == 1 ? ask(for: pair.owner) : nil
    }

    /// The next request of a person.
    func ask(for person: Int) -> Errand? {
        guard let wish = pending[person]?.first, wish.at == nil else { return nil }
        let node = relationRandom.below(nodes.count)
        guard nodes[node].isRunning, nodes[node].hasRing, nodes[node].foreignDirectory == nil else {
            askLater(person)
            return nil
        }
        consent.beginAttempt(wish.change, wish.pair)
        nextToken += 1
        pending[person]?[0].at = (node, nextToken)
        let (owner, other): (Person, Person) = (people[person], people[wish.pair.other])
        journal.note(
            .account, UInt64(node), nextToken, saying: "\(owner.name) asks n\(node): \(wish.change), \(other.name)")
        return Errand(
            node: node, token: nextToken, request: request(wish.change, of: owner.user, about: other.token.user))
    }

    private func request(_ change: RelationChange, of user: Address, about other: UserName) -> Errand.Request {
        let lists: Address = user.part(People.part)
        switch change {
        case .list(let list, let isOn):
            return .register(.change(lists, .people(isOn ? .add(other, list) : .remove(other, list))))
        case .firstMessages(let audience):
            var edit = ProfileEdit()
            edit.firstMessages = audience
            return .register(.change(user, .account(.edit(edit))))
        case .accept:
            return .register(
                .change(lists, .people(.accept(other, at: WallTime(clamping: now.nanoseconds / 1_000_000)))))
        case .erase: return .mailbox(.erase(user: user, other: Address(other)))
        case .drop: return .mailbox(.drop(user: user, from: Address(other)))
        }
    }

    func answered(_ token: UInt64, isSo: Bool) {
        guard let wish = pending.values.compactMap(\.first).first(where: { $0.at?.token == token }) else { return }
        let person: Int = wish.pair.owner
        journal.note(.registerAnswer, token, isSo ? 1 : 0, saying: "relation change of \(people[person].name): \(isSo)")
        endAttempt(wish)
        guard isSo else { return }
        consent.confirm(wish.change, wish.pair)
        pending[person]?.removeFirst()
        guard wish.change == .list(.blocked, isOn: true) else { return }
        pending[person]?.insert(PendingChange(pair: wish.pair, change: .drop), at: 0)
    }

    /// A node died with its requests.
    func nodeDied(_ node: Int) {
        for person in pending.keys.sorted() {
            if let wish = pending[person]?.first, wish.at?.node == node { endAttempt(wish) }
        }
    }

    private func endAttempt(_ wish: PendingChange) {
        pending[wish.pair.owner]?[0].at = nil
        consent.endAttempt(wish.change, wish.pair)
        askLater(wish.pair.owner)
    }

    private func askLater(_ person: Int) { agenda.add(.askRelationChange(person: person), at: now + Self.wishTimeout) }
}
