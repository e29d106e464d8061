import RoostCore
import RoostNode
import RoostRegisters

/// The evaluation and description of conditions.
extension ScenarioRun {
    func holds(_ condition: Condition) -> Bool {
        switch condition {
        case .sent(let author):
            let person = simulation.people[author.place]
            return person.left + person.groupLeft == 0
                && person.outbox.allSatisfy { $0.sentUpTo == $0.produced }
                && person.groupOutbox.allSatisfy { $0.sentUpTo == $0.produced }
        case .received(let reader, let count, let author):
            let key = simulation.people[author.place].streamKey
            return simulation.people[reader.place].watermarks[key] ?? 0 >= StreamNumber(clamping: count)
        case .delivered(let count, let author, let reader):
            return outbox(author, to: reader)?.deliveredUpTo ?? 0 >= StreamNumber(clamping: count)
        case .read(let count, let author, let reader):
            return outbox(author, to: reader)?.readUpTo ?? 0 >= StreamNumber(clamping: count)
        case .informedOfExpiry(let author, let reader):
            guard let outbox = outbox(author, to: reader), outbox.produced > 0 else { return false }
            return (1...outbox.produced).allSatisfy { number in
                simulation.options.lifetime(from: author.place, to: outbox.to, number: number) == 0
                    || outbox.expired.contains(number)
            }
        case .linked(let owner):
            return simulation.people[owner.place].linking == nil
        case .knows(let owner, let other):
            let pair = RelationLoad.Pair(owner: simulation.people.first(of: owner.place), other: other.place)
            return simulation.visibility.standings[pair]?.isContact ?? false
        case .out(let device):
            return isOut(device)
        case .kept(let count):
            return simulation.nodes.contains { $0.isUp && $0.shard.counts.pendingMessages >= count }
        case .keptAtMost(let count):
            return simulation.nodes.allSatisfy { !$0.isUp || $0.shard.counts.pendingMessages <= count }
        case .nothingKept:
            return simulation.nodes.allSatisfy(\.keepsNothing)
        case .made(let group):
            return simulation.groupLoad.made.contains(group.place)
        case .changed(let change):
            if case .value = simulation.groupLoad.changes[change.place].answer { return true }
            return false
        case .answered(let change):
            return simulation.groupLoad.changes[change.place].isAnswered
        case .receivedInGroup(let reader, let count, let author, let group):
            return received(reader, from: author, in: group) >= count
        case .informedOf(let change, let reader):
            return isNotified(reader, of: change)
        case .shutOut(let author, let group):
            return simulation.people[author.place].groupOutbox.contains { $0.to == group.place && $0.refusals > 0 }
        case .oneOf(let one, let other):
            return holds(one) != holds(other)
        }
    }

    private func outbox(_ author: Role, to reader: Role) -> Person.Outbox? {
        let first = simulation.people.first(of: reader.place)
        return simulation.people[author.place].outbox.first { $0.to == first }
    }

    private func isOut(_ device: Role) -> Bool {
        guard case .done = simulation.people[device.place].revocation else { return false }
        return !simulation.nodes.contains { node in
            node.isUp && node.sessions.values.contains { $0.person == device.place }
        }
    }

    /// The number of messages from one member that another has got in a group.
    private func received(_ reader: Role, from author: Role, in group: GroupRole) -> Int {
        let group = simulation.groupOrder.groups[group.place]
        return group.received[reader.place]?.count { place in
            if case .message(let message) = group.order[place] { return message.author == author.place }
            return false
        } ?? 0
    }

    private func isNotified(_ reader: Role, of change: AskedChange) -> Bool {
        let group = simulation.groupOrder.groups[simulation.groupLoad.changes[change.place].group]
        return group.received[reader.place]?.contains { place in
            if case .event(let version, _, _, _) = group.order[place] {
                return group.changes[version]?.place == change.place
            }
            return false
        } ?? false
    }

    // MARK: Text

    func text(_ condition: Condition) -> String {
        switch condition {
        case .sent(let author): "all messages of \(name(author)) are sent"
        case .received(let reader, let count, let author): "\(name(reader)) has \(count) messages from \(name(author))"
        case .delivered(let count, let author, let reader):
            "\(name(author)) was told that \(name(reader)) has \(count)"
        case .read(let count, let author, let reader):
            "\(name(author)) was told that \(name(reader)) has read \(count)"
        case .informedOfExpiry(let author, let reader):
            "\(name(author)) was told that its messages expired before \(name(reader)) had them"
        case .linked(let owner): "\(name(owner)) has linked a device"
        case .knows(let owner, let other): "\(name(owner)) has \(name(other)) as a contact"
        case .out(let device): "\(name(device)) is out"
        case .kept(let count): "some node stores \(count) messages"
        case .keptAtMost(let count): "no node stores more than \(count) messages"
        case .nothingKept: "no node stores any message"
        case .made: "the group exists"
        case .changed(let change): "change \(change.place) was made"
        case .answered(let change): "change \(change.place) was answered"
        case .receivedInGroup(let reader, let count, let author, _):
            "\(name(reader)) has \(count) messages from \(name(author)) in the group"
        case .informedOf(let change, let reader): "\(name(reader)) was told of change \(change.place)"
        case .shutOut(let author, _): "\(name(author)) was told that it is not in the group"
        case .oneOf(let one, let other): "either \(text(one)), or \(text(other))"
        }
    }
}
