import RoostCore
import RoostRing
import RoostServerCore

/// Messages that must not arrive: their author is blocked or has to ask first, or their conversation was erased.
package final class ConsentCheck: Checker {
    /// A conversation whose erasure was confirmed, fully or on one side.
    private struct Erased: Sendable {
        /// Whether the copies for the sender's own devices are erased as well.
        let includesCopies: Bool
        /// The numbers up to which its streams were `sent` when the erasure was requested.
        let sent: [PersonStream: StreamNumber]
        /// The last connection that began before the answer.
        let lastConnection: Int
    }

    let scene: Scene
    private let durability: DurabilityCheck
    /// The waiver of the current attempt, by person.
    private var openWaivers: [Int: Int] = [:]
    /// Numbers that must not arrive: when they were written, their reader had blocked their author, and all owners of
    /// the slot at this version knew it.
    private var silenced: [PersonStream: [StreamNumber: SlotVersion]] = [:]
    /// People with a confirmed restriction of who may write first.
    private var restricted: [Int: Audience] = [:]
    /// Pairs in which the first person may have accepted the second, by a request or by writing to it.
    private var everAccepted: Set<RelationLoad.Pair> = []
    /// Numbers that must not arrive yet: when they were written, their author had to ask the reader first, and all
    /// owners of the slot at this version knew it.
    private var held: [PersonStream: [StreamNumber: SlotVersion]] = [:]
    /// The numbers up to which streams were `sent` when the erasure was first requested, by person.
    private var sentBefore: [Int: [PersonStream: StreamNumber]] = [:]
    private var erased: [Erased] = []

    package init(scene: Scene, durability: DurabilityCheck) { (self.scene, self.durability) = (scene, durability) }

    // MARK: Changes of relations

    /// From here on the change may take effect.
    package func beginAttempt(_ change: RelationLoad.RelationChange, _ pair: RelationLoad.Pair) {
        visibility.beginAttempt(change, pair)
        switch change {
        case .list(.contacts, let isOn):
            if isOn { endHolding(of: pair.other, by: pair.owner) }
        case .firstMessages(let audience):
            if audience == .everyone {
                restricted[pair.owner] = nil
                endHolding(of: nil, by: pair.owner)
            } else if audience == .contacts, restricted[pair.owner] == .nobody {
                restricted[pair.owner] = .contacts
                for contact in visibility.everContacts where contact.owner == pair.owner {
                    endHolding(of: contact.other, by: pair.owner)
                }
            }
        case .accept:
            everAccepted.insert(pair)
            endHolding(of: pair.other, by: pair.owner)
        case .list(.blocked, isOn: true):
            guard openWaivers[pair.owner] == nil else { return }
            openWaivers[pair.owner] = people.waive(from: pair.other, to: pair.owner, includesCopies: false)
        case .list(.blocked, isOn: false):
            endSilence(pair)
        case .drop:
            if sentBefore[pair.owner] == nil {
                sentBefore[pair.owner] = sent(between: pair).filter { $0.key.reader == pair.owner }
            }
        case .erase:
            if sentBefore[pair.owner] == nil { sentBefore[pair.owner] = sent(between: pair) }
            openWaivers[pair.owner] = people.waive(from: pair.other, to: pair.owner, includesCopies: true)
            _ = people.waive(from: pair.owner, to: pair.other, includesCopies: true)
        }
    }

    /// The numbers up to which the streams between two people are `sent`.
    private func sent(between pair: RelationLoad.Pair) -> [PersonStream: StreamNumber] {
        durability.sent.filter { stream, _ in
            let sender = people.first(of: stream.sender)
            return (sender, stream.reader) == (pair.owner, pair.other)
                || (sender, stream.reader) == (pair.other, pair.owner)
        }
    }

    /// If the attempt to erase still takes effect, it can only affect messages that have been written by now.
    func endAttempt(_ change: RelationLoad.RelationChange, _ pair: RelationLoad.Pair) {
        guard change == .erase, let place = openWaivers.removeValue(forKey: pair.owner) else { return }
        for index in place...(place + 1) { people.endWaiver(index) }
    }

    package func confirm(_ change: RelationLoad.RelationChange, _ pair: RelationLoad.Pair) {
        visibility.confirm(change, pair)
        switch change {
        case .list(.blocked, isOn: true):
            openWaivers[pair.owner] = nil
        case .list(.blocked, isOn: false):
            people.endBlockWaivers(from: pair.other, to: pair.owner)
        case .firstMessages(let audience):
            restricted[pair.owner] = audience == .everyone ? nil : audience
        case .list(.contacts, _), .accept:
            break
        case .erase, .drop:
            guard let sent = sentBefore.removeValue(forKey: pair.owner) else { return }
            erased.append(.init(includesCopies: change == .erase, sent: sent, lastConnection: people.lastConnection))
        }
    }

    /// A user has a new home. As after the move of a slot, one of its owners may not know of a block or a restriction
    /// yet.
    func moved(_ user: Address) {
        guard let reader = people.firstIndex(where: { $0.user == user }) else { return }
        silenced = silenced.filter { $0.key.reader != reader }
        endHolding(of: nil, by: reader)
    }

    // MARK: Messages

    /// A person writes a message. If the reader has blocked the author, and all owners of the reader know it, the
    /// message must not arrive. An owner that does not know of the block may deliver it, and so may a node that is
    /// about to become an owner.
    func noteSilenced(_ stream: PersonStream, _ number: StreamNumber, pending: RelationLoad.PendingChange?) {
        let pair = RelationLoad.Pair(owner: stream.reader, other: people.first(of: stream.sender))
        guard visibility.standings[pair]?.isBlocked == true, pending?.ends(pair) != true,
            let key = people[pair.owner].user.people, let version = nodes.agreedVersion(of: key)
        else { return }
        silenced[stream, default: [:]][number] = version
    }

    /// A block is about to end: messages that are not `sent` by then may arrive when they are sent again.
    private func endSilence(_ pair: RelationLoad.Pair) {
        for device in people.everyDevice(of: pair.other) {
            let stream = PersonStream(sender: device, reader: pair.owner)
            let sent = durability.sentUpTo(stream)
            silenced[stream] = silenced[stream]?.filter { $0.key <= sent }
        }
    }

    /// A person writes a message: its recipient may answer from now on. If the author has to ask the reader first, and
    /// all owners of the reader know it, the message must not arrive.
    func noteHeld(_ stream: PersonStream, _ number: StreamNumber) {
        let author = people.first(of: stream.sender)
        let pair = RelationLoad.Pair(owner: stream.reader, other: author)
        everAccepted.insert(.init(owner: author, other: stream.reader))
        endHolding(of: stream.reader, by: author)
        guard let audience = restricted[stream.reader], author != stream.reader,
            !everAccepted.contains(pair),
            audience == .nobody || !visibility.everContacts.contains(pair),
            let version = nodes.agreedVersion(of: people[stream.reader].user)
        else { return }
        held[stream, default: [:]][number] = version
    }

    /// A sender, or everybody for `nil`, may be accepted from now on: earlier messages may arrive.
    private func endHolding(of author: Int?, by reader: Int) {
        for stream in Array(held.keys)
        where stream.reader == reader && (author == nil || people.first(of: stream.sender) == author) {
            held[stream] = nil
        }
    }

    /// Checks a message that is new to a device. It must not have been written while its reader had blocked the author,
    /// or belong to a conversation that was erased before the connection began.
    package func checkUnwanted(_ key: StreamKey, _ number: StreamNumber, to device: Int, connection: Int) {
        guard number > people[device].watermarks[key] ?? 0, let (stream, isCopy) = people.stream(of: key, to: device)
        else { return }
        let sender = people.first(of: stream.sender)
        let name = "\(people[device].name) got \(number) of \(people[sender].name)"
        func isStill(_ version: SlotVersion?) -> Bool {
            guard !isCopy, let version, let ring = nodes.homeRing(of: people[stream.reader].user) else { return false }
            return ring.version(of: ring.slot(of: people[stream.reader].user)) == version
        }
        if isStill(silenced[stream]?[number]) {
            return violate(.blocks, "\(name), whom it had blocked before the message was written")
        }
        if isStill(held[stream]?[number]) { return violate(.consent, "\(name), who has to ask first") }
        let isErased = erased.contains { erased in
            erased.lastConnection < connection && number <= erased.sent[stream] ?? 0
                && (!isCopy || erased.includesCopies)
        }
        if isErased { violate(.erased, "\(name), of a conversation that was erased before it connected") }
    }
}
