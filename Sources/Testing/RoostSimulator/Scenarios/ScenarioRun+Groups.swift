import RoostCore
import RoostRegisters

/// Groups, and changes of their members.
extension ScenarioRun {
    /// The first of these people creates a group of all of them. Returns when some node has confirmed it.
    mutating func group(of members: [Role]) -> GroupRole {
        log("\(members.map { name($0) }.joined(separator: ", ")) create a group")
        let place = simulation.groupOrder.groups.count
        simulation.groupOrder.add(Address(group: GroupID(random.next() | 1)), founders: members.map(\.place))
        for person in simulation.people.indices where simulation.people[person].first == nil {
            simulation.people[person].groupOutbox.append(.init(to: place))
        }
        let users = members.map { simulation.people[$0.place].user }
        switch Group.create(
            by: users[0], name: GroupName(scenario.name) ?? "group", with: Array(users.dropFirst()), id: random.next(),
            at: 1)
        {
        case .success(let group): ask(.create(group), id: 0, of: GroupRole(place: place))
        case .failure(let refusal): preconditionFailure("no group: \(refusal)")
        }
        wait(until: .made(GroupRole(place: place)))
        return GroupRole(place: place)
    }

    /// Removes a member from a group.
    mutating func remove(_ member: Role, from group: GroupRole, by author: Role) -> AskedChange {
        log("\(name(author)) puts \(name(member)) out")
        return change(group, .remove([simulation.people[member.place].user]), by: author)
    }

    /// Adds a person to a group.
    mutating func add(_ member: Role, to group: GroupRole, by author: Role) -> AskedChange {
        log("\(name(author)) takes \(name(member)) in")
        return change(group, .add([simulation.people[member.place].user]), by: author)
    }

    /// Makes a member an admin of a group.
    mutating func promote(_ member: Role, in group: GroupRole, by author: Role) -> AskedChange {
        log("\(name(author)) makes \(name(member)) an admin")
        return change(group, .promote(simulation.people[member.place].user), by: author)
    }

    private mutating func change(_ group: GroupRole, _ edit: Group.Edit, by author: Role) -> AskedChange {
        let id = random.next()
        let user = simulation.people[author.place].user
        return ask(.edit(edit, by: user, id: id, at: 1), id: id, of: group)
    }

    @discardableResult
    private mutating func ask(_ change: GroupChange, id: UInt64, of group: GroupRole) -> AskedChange {
        let asked = AskedChange(place: simulation.groupLoad.plan(change, id: id, of: group.place))
        simulation.agenda.add(.insist(groupChange: asked.place), at: simulation.now)
        return asked
    }
}
