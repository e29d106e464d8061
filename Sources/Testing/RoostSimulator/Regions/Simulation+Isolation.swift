import RoostCore

/// After the faults, one person moves, and then all regions are cut off from each other. Each must go on for its own
/// people, and what they write to the others must arrive after the cut.
extension Simulation {
    private static let isolationSecondsMax: Int = 60

    mutating func checkIsolation() {
        // Blocks and restrictions may end this long after the faults.
        step(until: now + .seconds(UInt64(options.safetySeconds / 2)))
        _ = wait(seconds: options.livenessSeconds) { $0.areRegionsLinked && $0.isDone }
        staysAtHome = true
        defer { staysAtHome = false }
        let (mover, moves): (Address, Int) = (people[0].user, homes.moves)
        moveHome(of: mover)
        guard wait(seconds: Simulation.isolationSecondsMax, until: { $0.homes.moves > moves && !$0.isMoving }) else {
            return violate(.homes, "\(mover) does not move, although nothing is broken")
        }
        for one in epochs.indices { for other in 0..<one { setCut(Route(one, other), true) } }
        for index in people.indices { breakConnection(index) }
        for index in 0..<options.people { writeToEverybody(index) }
        if !wait(seconds: Simulation.isolationSecondsMax, until: { $0.stalledAtHome == nil }), let stalledAtHome {
            return violate(.isolation, stalledAtHome)
        }
        for regions in far.cuts { setCut(regions, false) }
        settle()
    }

    private func areNeighbours(_ person: Int, _ other: Address) -> Bool {
        homes.region(of: people[person].user) == homes.region(of: other)
    }

    private mutating func writeToEverybody(_ index: Int) {
        for other in 0..<options.people
        where areNeighbours(index, people[other].user) && outbox(index, to: people[other].user) == nil {
            people[index].outbox.append(Person.Outbox(to: other))
        }
        for place in people[index].outbox.indices {
            people[index].outbox[place].produced = people[index].outbox[place].produced.next
        }
        for group in groupLoad.groups.indices where membersInTheEnd(of: group).contains(index) {
            people[index].groupOutbox[group].produced = people[index].groupOutbox[group].produced.next
        }
    }

    /// The first message within one region that is not `sent` and delivered; `nil` if there is none.
    private var stalledAtHome: String? {
        for person in people.prefix(options.people) {
            for stream in person.outbox where areNeighbours(person.index, people[stream.to].user) {
                if stream.sentUpTo == stream.produced, isDone(person.streamKey, stream.produced, device: stream.to) {
                    continue
                }
                return
                    "\(stream.produced) of \(person.name) does not reach \(people[stream.to].name) in the same region"
            }
            for stream in person.groupOutbox {
                let group: GroupLoad.SimulatedGroup = groupLoad.groups[stream.group]
                let locals: Set<Int> = membersInTheEnd(of: stream.group).filter { areNeighbours($0, group.address) }
                guard locals.contains(person.index) else { continue }
                let last = GroupLoad.Message(author: person.index, stream: stream.stream, number: stream.produced)
                let isStored: Bool = locals.allSatisfy { member in
                    guard let place = group.places[last] else { return false }
                    return group.received[member]?.contains(place) == true
                        || place <= missedInGroup(stream.group, by: member)
                }
                if !isStored { return "\(last) does not reach the members of group \(stream.group) in its region" }
            }
        }
        return nil
    }
}
