import RoostCore
import RoostFrames
import RoostRing

/// People watch each other and type. Forbidden states are errors at once; missing or wrong ones are errors only after
/// all faults have healed.
extension Simulation {
    private static let typingMillisecondsMax = 4000
    /// The maximum latency of a frame between a client and its node.
    private static let clientLatencyMax = TimeSpan.milliseconds(20)

    /// The privacy settings of a person: every third one hides its presence.
    static func privacy(of index: Int) -> Privacy {
        let sharesReads = sharesReads(index)
        guard index % 3 == 2 else { return Privacy(readReceipts: sharesReads) }
        return Privacy(presence: index % 2 == 0 ? .nobody : .contacts, readReceipts: sharesReads)
    }

    /// Whether a person currently shows its presence to another. While the setting is changing, either answer may be
    /// right.
    func isShown(_ person: Int, to watcher: Int) -> Bool {
        let standing = relations.standings[.init(owner: person, other: first(of: watcher))] ?? .init()
        guard !standing.isBlocked else { return false }
        switch Simulation.privacy(of: person).presence {
        case .everyone: return true
        case .contacts: return standing.isContact
        case .nobody: return false
        }
    }

    /// Whether a person has never shown its presence to another.
    func isNeverShown(_ person: Int, to watcher: Int) -> Bool {
        switch Simulation.privacy(of: person).presence {
        case .everyone: false
        case .contacts: !relations.everContacts.contains(.init(owner: person, other: first(of: watcher)))
        case .nobody: true
        }
    }

    /// Whether a person has always shown its presence to another.
    func isAlwaysShown(_ person: Int, to watcher: Int) -> Bool {
        Simulation.privacy(of: person).presence == .everyone
            && !relations.everBlocked.contains(.init(owner: person, other: first(of: watcher)))
    }

    /// Everybody watches some people, and types to those to whom it writes.
    mutating func planPresence() {
        for index in people.indices {
            people[index].watches = (0...2).map { _ in presenceRandom.below(people.count) }.filter { $0 != index }
            typeLater(index)
        }
    }

    private mutating func typeLater(_ index: Int) {
        let pause = 200 + presenceRandom.below(Simulation.typingMillisecondsMax)
        eventQueue.add(.type(person: index), at: now + .milliseconds(UInt64(pause)))
    }

    mutating func type(_ index: Int) {
        guard isFaulty || people[index].left > 0 else { return }
        typeLater(index)
        guard case .online(_, let connection) = people[index].link,
            let stream = people[index].outbox.randomElement(using: &presenceRandom)
        else { return }
        let isRecording = presenceRandom.below(4) == 0
        send(
            .typing(to: people[stream.to].name, isRecording: isRecording), person: index, connection: connection)
    }

    /// A node has received a typing notice.
    mutating func noteTyping(_ frame: ClientFrame, by person: Int) {
        guard case .typing(let to, _) = frame, let reader = people.firstIndex(where: { $0.name == to }) else { return }
        record.typings[.init(sender: person, reader: reader)] = now
    }

    mutating func beginWatching(_ index: Int, connection: Int) {
        people[index].shown = [:]
        people[index].shownGroups = [:]
        let names = people[index].watches.map { people[$0].name }
        let groups = groupLoad.groups.map(\.address.text)
        send(.watch(names + groups), person: index, connection: connection)
    }

    // MARK: Checks at any time

    mutating func hearPresence(of user: Address, _ state: PresenceState, person: Int) {
        if let group = groupLoad.place(of: user) {
            if state != .unknown {
                violate(.presence, "\(people[person].name) is shown \(user) as if it were a person")
            }
            people[person].shownGroups[group] = .some(nil)
            return
        }
        guard let other = people.firstIndex(where: { $0.user == user }), people[person].watches.contains(other) else {
            return violate(.presence, "\(people[person].name) is shown \(user), whom it does not watch")
        }
        if isNeverShown(other, to: person), state != .unknown {
            violate(.presence, "\(people[person].name) is shown \(user), who does not show it: \(state)")
        }
        people[person].shown[other] = state
    }

    /// Checks a group receipt: it must not count more members than there are, or report messages that nobody wrote.
    mutating func hearGroupReceipt(of address: Address, _ progress: GroupProgress, person: Int) {
        guard let group = groupLoad.place(of: address) else {
            return violate(.presence, "\(people[person].name) is shown \(address), which it does not watch")
        }
        let counts = (progress.delivered + progress.read).map(\.members)
        let persons = people.count { $0.first == nil }
        if counts.contains(where: { $0 > progress.members }) || Int(progress.members) > persons {
            violate(.presence, "\(people[person].name) is shown \(progress) of group \(group), of \(persons) people")
        }
        people[person].shownGroups[group] = progress
    }

    mutating func hearTyping(_ typing: ServerFrame.Typing, person: Int) {
        guard !isHostile(typing.from) else { return }
        guard let sender = people.firstIndex(where: { $0.user == typing.from }),
            let typedAt = record.typings[.init(sender: sender, reader: first(of: person))]
        else { return violate(.presence, "\(people[person].name) is told of somebody who never typed to it") }
        // After a clock jump the age of a notice is unknown.
        guard options.clockJumps == 0 else { return }
        let end = typedAt + Limits.typingLifetime + Simulation.clientLatencyMax
        if now + .milliseconds(UInt64(typing.milliseconds)) > end {
            violate(
                .presence,
                "\(people[person].name) is told that \(typing.from) types, \(now.since(typedAt)) after it did")
        }
    }

    // MARK: Checks at the end

    /// After all work is done, some people disconnect and a node with sessions dies. The others must see that.
    mutating func checkPresence() {
        guard record.withoutMajority.isEmpty else { return }
        step(until: now + .seconds(1))
        let doomed = doomedNode
        for index in people.indices {
            guard case .online(let node, _) = people[index].link, index % 3 == 0 || node == doomed else { continue }
            people[index].isResting = true
            if node != doomed { breakConnection(index) }
        }
        if let doomed { crash(doomed, millisecondsDown: 120_000) }
        // People who lost their node may try several that are down. The time counts from when all are back.
        var end = now + .seconds(60)
        let last = now + .seconds(240)
        while now < min(end, last), wrongView != nil, violations.isEmpty {
            step(until: now + .milliseconds(500))
            let isAnyAway = people.contains { !$0.isResting && $0.link == .offline }
            if isAnyAway { end = now + .seconds(60) }
        }
        if let wrongView { violate(.presence, wrongView) }
    }

    /// A node with sessions whose death the cluster survives.
    private var doomedNode: Int? {
        for person in people where person.index % 3 == 1 {
            guard case .online(let node, _) = person.link else { continue }
            if epochs[region(of: node)].ring?.owners(of: Slot(0)).currentCount ?? 0 >= 3 { return node }
        }
        return nil
    }

    /// The first wrong presence that somebody sees; `nil` if all are correct.
    private var wrongView: String? {
        for person in people where !person.isResting {
            guard case .online = person.link else { return "\(person.name) is not online again" }
            for other in person.watches {
                guard let shown = person.shown[other] else {
                    return "\(person.name) is not shown \(people[other].name)"
                }
                guard !isRight(shown, of: other, by: person.index) else { continue }
                let links = devices(of: other).map { people[$0].link }
                return "\(person.name) is shown \(people[other].name): \(shown), its links are \(links)"
            }
            if let wrong = wrongView(ofGroupsBy: person) { return wrong }
        }
        return nil
    }

    /// Checks the group receipts after everybody has everything. Members must see that all are at the end of the
    /// sequence, unless a node died before it could report that. Others must see nothing. A member who hides its
    /// presence counts only by its read receipts.
    private func wrongView(ofGroupsBy person: Person) -> String? {
        for index in groupLoad.groups.indices {
            guard let shown = person.shownGroups[index] else { return "\(person.name) is not shown group \(index)" }
            let members = membersInTheEnd(of: index)
            let top = GroupProgress.Step(upTo: groupLoad.groups[index].top, members: UInt32(members.count))
            let isMember = members.contains(first(of: person.index))
            let open = members.filter { Simulation.privacy(of: $0).presence == .everyone }
            let readers = members.filter { Simulation.privacy(of: $0).readReceipts }
            let counted = shown?.deliveredCount(of: top.upTo) ?? 0
            let isExact =
                shown?.deliveredCount(of: top.upTo.next) == 0 && counted <= UInt32(open.union(readers).count)
                && (hasLosses || counted >= UInt32(open.count))
            if isMember ? isExact && shown?.members == top.members : shown == nil { continue }
            let standing = isMember ? "a member" : "not a member"
            return
                "\(person.name), \(standing), is shown \(String(describing: shown)) of group \(index), all have \(top)"
        }
        return nil
    }

    private func isRight(_ shown: PresenceState, of index: Int, by watcher: Int) -> Bool {
        guard isShown(index, to: watcher) else { return shown == .unknown }
        let links = devices(of: index).map { people[$0].link }
        let isOnline = links.contains { if case .online = $0 { true } else { false } }
        switch shown {
        case .online: return isOnline
        case .offline(let lastSeen): return links.allSatisfy { $0 == .offline } && lastSeen > 0
        case .unknown: return false
        }
    }
}
