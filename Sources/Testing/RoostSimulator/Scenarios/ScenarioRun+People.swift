import RoostCore
import RoostServerCore

/// People connect, disconnect and write.
extension ScenarioRun {
    /// The longest time between two messages that a person writes.
    private static let thinkMillisecondsMax = 600

    /// The person of this name.
    subscript(_ name: String) -> Role {
        guard let place = scenario.cast.firstIndex(of: name) else {
            preconditionFailure("\(scenario.name) has no \(name)")
        }
        return Role(place: place)
    }

    /// The name of a device's owner in the text of a violation.
    func name(_ role: Role) -> String {
        let first = simulation.people.first(of: role.place)
        return first == role.place ? scenario.cast[first] : "\(scenario.cast[first])'s device \(role.place)"
    }

    /// Connects a person to a machine, by its number from 1, or to another one if that does not answer.
    mutating func come(_ role: Role, at number: Int? = nil) {
        log("\(name(role)) comes")
        simulation.people[role.place].isResting = false
        simulation.people[role.place].wantedHost = number.map { ($0 - 1) % simulation.options.nodes }
        simulation.agenda.add(.connect(person: role.place), at: simulation.now)
    }

    /// Adds one person to the contacts of another.
    mutating func know(_ other: Role, by owner: Role) {
        log("\(name(owner)) adds \(name(other)) as a contact")
        let pair = RelationLoad.Pair(owner: simulation.people.first(of: owner.place), other: other.place)
        simulation.submit(simulation.relations.add(.list(.contacts, isOn: true), pair))
    }

    /// Disconnects a person, who stays away.
    mutating func leave(_ role: Role) {
        log("\(name(role)) leaves")
        simulation.people[role.place].isResting = true
        simulation.breakConnection(role.place)
    }

    /// Moves a person from one machine to another.
    mutating func travel(_ role: Role, to number: Int) {
        leave(role)
        come(role, at: number)
    }

    /// A person begins to write this many messages to another, one after the other, connected or not.
    mutating func send(_ count: Int, from author: Role, to reader: Role) {
        log("\(name(author)) writes \(count) to \(name(reader))")
        let first = simulation.people.first(of: reader.place)
        if !simulation.people[author.place].outbox.contains(where: { $0.to == first }) {
            simulation.people[author.place].outbox.append(.init(to: first))
        }
        simulation.people[author.place].left += count
        write(count, from: author, to: .person(first))
    }

    /// A person begins to write this many messages to a group, as a member or not.
    mutating func send(_ count: Int, from author: Role, in group: GroupRole) {
        log("\(name(author)) writes \(count) to the group")
        simulation.people[author.place].groupLeft += count
        write(count, from: author, to: .group(group.place))
    }

    private mutating func write(_ count: Int, from author: Role, to recipient: Recipient) {
        var moment = simulation.now
        for _ in 0..<count {
            moment = moment + .milliseconds(UInt64(random.below(ScenarioRun.thinkMillisecondsMax)))
            simulation.agenda.add(.write(person: author.place, to: recipient), at: moment)
        }
    }
}
