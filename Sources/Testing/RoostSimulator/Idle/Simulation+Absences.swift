import RoostCore

/// People stay away with all their devices, so that their accounts become idle while messages arrive.
extension Simulation {
    mutating func planAbsences() {
        // A scenario decides itself who is away.
        for _ in 0..<options.absences where cast.isEmpty && options.messages > 0 {
            let person: Int = random.below(options.people)
            // Most messages are written early.
            let moments: [Instant] = (0..<4).map { _ in moment() }.sorted()
            eventQueue.add(.fault(.away(person: person, true)), at: moments[0])
            eventQueue.add(.fault(.away(person: person, false)), at: moments[1 + random.below(3)])
        }
    }

    mutating func setAway(_ person: Int, _ isAway: Bool) {
        for device in devices(of: person) {
            people[device].isResting = isAway
            if isAway { breakConnection(device) } else { connect(device) }
        }
    }
}
