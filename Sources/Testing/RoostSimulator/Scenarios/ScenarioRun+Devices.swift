import RoostCore

/// People link devices and lose them.
extension ScenarioRun {
    /// Links another device to a person. Returns when some node has confirmed it; the device is offline.
    ///
    /// A person has only one other device at a time here, because the expected messages of two would not be tracked
    /// separately.
    mutating func link(_ owner: Role) -> Role {
        precondition(
            simulation.people.devices(of: owner.place) == [owner.place], "\(name(owner)) has another device already")
        log("\(name(owner)) links a device")
        simulation.people[owner.place].linking = AccessToken(
            user: simulation.people[owner.place].token.user, random: &random)
        simulation.agenda.add(.link(person: owner.place), at: simulation.now)
        wait(until: .linked(owner))
        return Role(place: simulation.people[owner.place].others.last ?? owner.place)
    }

    /// Removes a device from its account.
    mutating func revoke(_ device: Role) {
        precondition(simulation.people[device.place].first != nil, "the only device of a person cannot be removed")
        log("\(name(device)) will be removed")
        simulation.people[device.place].revocation = .asked
        simulation.agenda.add(.revoke(person: device.place), at: simulation.now)
    }
}
