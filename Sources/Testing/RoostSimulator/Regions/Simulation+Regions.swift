import RoostCore
import RoostRing

/// Several clusters that form one service. The machines belong to the regions in turn.
extension Simulation {
    /// The machine to which a person connects: often one at home, and otherwise any.
    mutating func host(for person: Int) -> Int {
        guard let home = nodes.homes.region(of: people[person].user), staysAtHome || random.below(3) == 0 else {
            return random.below(options.machines)
        }
        let hosts: [Int] = options.hosts(in: home, of: options.machines)
        return hosts[random.below(hosts.count)]
    }

    /// Gives each cluster the list of all, and waits for the links.
    mutating func linkRegions() {
        guard options.hasRegions else { return }
        let list: [Region] = nodes.epochs.compactMap(\.record).enumerated().map { Region($1, name: "region-\($0)") }
        for region in nodes.epochs.indices { ask(.regions(list), at: region) }
        if !wait(seconds: 60, until: \.nodes.areRegionsLinked) { violate(.liveness, "the regions did not link") }
    }

    /// Lets time pass until a condition holds or a rule is broken. Returns false if the time runs out first.
    mutating func wait(seconds: Int, until condition: (Simulation) -> Bool) -> Bool {
        let (begin, end): (Instant, Instant) = (now, now + .seconds(UInt64(seconds)))
        while violations.isEmpty, !condition(self) {
            guard now < end else { return false }
            // With many nodes, the checks would cost more than a long wait itself.
            let pause = TimeSpan(nanoseconds: options.hasRegions ? now.since(begin).nanoseconds / 16 : 0)
            step(until: min(end, now + max(pause, .milliseconds(500))))
        }
        return true
    }

    // MARK: Cuts

    mutating func setCut(_ regions: Route, _ isCut: Bool) {
        journal.note(
            isCut ? .cut : .heal, UInt64(regions.from), UInt64(regions.to), 1,
            saying: "regions \(regions.from) and \(regions.to) are \(isCut ? "cut" : "healed")")
        if isCut { return far.cuts.append(regions) }
        if let place = far.cuts.firstIndex(of: regions) { far.cuts.remove(at: place) }
        flowFar()
    }
}
