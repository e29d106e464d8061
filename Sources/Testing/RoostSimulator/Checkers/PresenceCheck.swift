import RoostCore
import RoostFrames

/// What people are shown of each other. Forbidden states are errors at once; missing or wrong ones are errors only
/// after all faults have healed.
package final class PresenceCheck: Checker {
    /// What a device has got on its connection.
    private struct View {
        var people: [Int: PresenceState] = [:]
        /// `nil` for a group that it may not see.
        var groups: [Int: GroupProgress?] = [:]
    }

    /// The maximum latency of a frame between a client and its node.
    private static let clientLatencyMax = TimeSpan.milliseconds(20)

    let scene: Scene
    private let groupOrder: GroupOrderCheck
    private var views: [Int: View] = [:]
    /// When a node last received a typing notice of one person to another.
    private var typings: [PersonStream: Instant] = [:]

    package init(scene: Scene, groupOrder: GroupOrderCheck) { (self.scene, self.groupOrder) = (scene, groupOrder) }

    func beginWatching(_ person: Int) { views[person] = nil }

    /// A node has received a typing notice.
    package func noteTyping(_ frame: ClientFrame, by person: Int) {
        guard case .typing(let to, _) = frame, let reader = people.firstIndex(where: { $0.name == to }) else { return }
        typings[.init(sender: person, reader: reader)] = now
    }

    package func hearPresence(of user: Address, _ state: PresenceState, person: Int) {
        if let group = groupOrder.place(of: user) {
            if state != .unknown {
                violate(.presence, "\(people[person].name) is shown \(user) as if it were a person")
            }
            views[person, default: View()].groups[group] = .some(nil)
            return
        }
        guard let other = people.firstIndex(where: { $0.user == user }), people[person].watches.contains(other) else {
            return violate(.presence, "\(people[person].name) is shown \(user), whom it does not watch")
        }
        if visibility.isNeverShown(other, to: person), state != .unknown {
            violate(.presence, "\(people[person].name) is shown \(user), who does not show it: \(state)")
        }
        views[person, default: View()].people[other] = state
    }

    /// Checks a group receipt: it must not count more members than there are, or report messages that nobody wrote.
    func hearGroupReceipt(of address: Address, _ progress: GroupProgress, person: Int) {
        guard let group = groupOrder.place(of: address) else {
            return violate(.presence, "\(people[person].name) is shown \(address), which it does not watch")
        }
        let counts = (progress.delivered + progress.read).map(\.members)
        let persons = people.count { $0.first == nil }
        if counts.contains(where: { $0 > progress.members }) || Int(progress.members) > persons {
            violate(.presence, "\(people[person].name) is shown \(progress) of group \(group), of \(persons) people")
        }
        views[person, default: View()].groups[group] = progress
    }

    package func hearTyping(_ typing: ServerFrame.Typing, person: Int) {
        guard !people.isHostile(typing.from) else { return }
        guard let sender = people.firstIndex(where: { $0.user == typing.from }),
            let typedAt = typings[.init(sender: sender, reader: people.first(of: person))]
        else { return violate(.presence, "\(people[person].name) is told of somebody who never typed to it") }
        // After a clock jump the age of a notice is unknown.
        guard options.clockJumps == 0 else { return }
        let end = typedAt + Limits.typingLifetime + Self.clientLatencyMax
        if now + .milliseconds(UInt64(typing.milliseconds)) > end {
            violate(
                .presence,
                "\(people[person].name) is told that \(typing.from) types, \(now.since(typedAt)) after it did")
        }
    }

    // MARK: The end

    /// The first wrong presence that somebody sees; `nil` if all are correct.
    var wrongView: String? {
        for person in people where !person.isResting {
            guard case .online = person.link else { return "\(person.name) is not online again" }
            for other in person.watches {
                guard let shown = views[person.index]?.people[other] else {
                    return "\(person.name) is not shown \(people[other].name)"
                }
                guard !isRight(shown, of: other, by: person.index) else { continue }
                let links = people.devices(of: other).map { people[$0].link }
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
        for index in groupOrder.groups.indices {
            guard let shown = views[person.index]?.groups[index] else {
                return "\(person.name) is not shown group \(index)"
            }
            let members = groupOrder.membersInTheEnd(of: index)
            let top = GroupProgress.Step(upTo: groupOrder.groups[index].top, members: UInt32(members.count))
            let isMember = members.contains(people.first(of: person.index))
            let open = members.filter { Person.privacy(of: $0).presence == .everyone }
            let readers = members.filter { Person.privacy(of: $0).readReceipts }
            let counted = shown?.deliveredCount(of: top.upTo) ?? 0
            let isExact =
                shown?.deliveredCount(of: top.upTo.next) == 0 && counted <= UInt32(open.union(readers).count)
                && (options.hasLosses || counted >= UInt32(open.count))
            if isMember ? isExact && shown?.members == top.members : shown == nil { continue }
            let standing = isMember ? "a member" : "not a member"
            return
                "\(person.name), \(standing), is shown \(String(describing: shown)) of group \(index), all have \(top)"
        }
        return nil
    }

    private func isRight(_ shown: PresenceState, of index: Int, by watcher: Int) -> Bool {
        guard visibility.isShown(index, to: watcher) else { return shown == .unknown }
        let links = people.devices(of: index).map { people[$0].link }
        let isOnline = links.contains { if case .online = $0 { true } else { false } }
        switch shown {
        case .online: return isOnline
        case .offline(let lastSeen): return links.allSatisfy { $0 == .offline } && lastSeen > 0
        case .unknown: return false
        }
    }
}
