import RoostCore
import RoostRegionLinks
import RoostRing

/// Several clusters that form one service. The machines belong to the regions in turn.
extension Simulation {
    func region(of node: Int) -> Int { nodes[node].host % options.regions }

    func region(_ id: ClusterID) -> Int? { epochs.firstIndex { $0.ring?.clusterID == id } }

    func nodes(in region: Int) -> [SimulatedNode] { nodes.filter { self.region(of: $0.index) == region } }

    /// The first complaint that a check has about any region.
    func firstOfRegions(_ check: (Int) -> String?) -> String? {
        for region in epochs.indices {
            if let text = check(region) { return text }
        }
        return nil
    }

    /// The current ring of the region in which a user is at home.
    func homeRing(of user: Address) -> RingTable? { epochs[homes.region(of: user) ?? 0].ring }

    /// A random region. A single cluster draws no number.
    mutating func anyRegion() -> Int { options.hasRegions ? random.below(options.regions) : 0 }

    /// A random machine of a region; before the faults, one with an initial node.
    mutating func anyNode(in region: Int) -> Int {
        let hosts: [Int] = options.hosts(in: region, of: isFaulty ? occupants.count : options.nodes)
        return hosts[random.below(hosts.count)]
    }

    /// The machine to which a person connects: often one at home, and otherwise any.
    mutating func host(for person: Int) -> Int {
        guard let home = homes.region(of: people[person].user), staysAtHome || random.below(3) == 0 else {
            return random.below(occupants.count)
        }
        let hosts: [Int] = options.hosts(in: home, of: occupants.count)
        return hosts[random.below(hosts.count)]
    }

    /// Gives each cluster the list of all, and waits for the links.
    mutating func linkRegions() {
        guard options.hasRegions else { return }
        let list: [Region] = epochs.compactMap(\.record).enumerated().map { Region($1, name: "region-\($0)") }
        for region in epochs.indices { ask(.regions(list), at: region) }
        if !wait(seconds: 60, until: \.areRegionsLinked) { violate(.liveness, "the regions did not link") }
    }

    /// Lists new seeds for a region whose known ones have all left. A real node does it earlier, in its shell.
    mutating func renewSeeds(in ring: EpochRecord, at index: Int) {
        let list: [Region] = zip(ring.regions, epochs.compactMap(\.record)).map { entry, current in
            current.members.contains { entry.seeds.contains($0.address) } ? entry : Region(current, name: entry.name)
        }
        if list != ring.regions { ask(.regions(list), at: index) }
    }

    /// Whether each member reaches all members of the other regions.
    var areRegionsLinked: Bool {
        nodes.allSatisfy { node in
            guard node.isUp, node.hasRing, !node.isRemoved else { return true }
            return node.regionLinks.states.count { $0.members > 0 && $0.reached == $0.members } == options.regions - 1
        }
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

    /// A cut separates two regions, or one from all others.
    mutating func planRegionCuts() {
        for _ in 0..<options.regionCuts where options.hasRegions {
            let (region, begin): (Int, Instant) = (anyRegion(), moment())
            let end: Instant = begin + .milliseconds(UInt64(random.below(options.safetySeconds * 1000)))
            let others: [Int] = epochs.indices.filter { $0 != region }.shuffled(using: &random)
            for other in others.prefix(1 + random.below(others.count)) {
                eventQueue.add(.fault(.regionsCut(Route(region, other), true)), at: begin)
                eventQueue.add(.fault(.regionsCut(Route(region, other), false)), at: end)
            }
        }
    }

    mutating func setCut(_ regions: Route, _ isCut: Bool) {
        trace.note(
            now, isCut ? .cut : .heal, UInt64(regions.from), UInt64(regions.to), 1,
            saying: "regions \(regions.from) and \(regions.to) are \(isCut ? "cut" : "healed")")
        if isCut { return far.cuts.append(regions) }
        if let place = far.cuts.firstIndex(of: regions) { far.cuts.remove(at: place) }
        flowFar()
    }
}
