import NIOCore
import RoostAPI
import RoostControl
import RoostCore
import RoostRegisters
import RoostRing
import RoostTransport

/// Links and unlinks regions. It stores nothing: after an interruption, the same request does the rest.
struct RegionLinker: Sendable {
    private struct Link {
        let list: [Region]
        let new: Region
        /// Whether the new region comes from a region's backup, and waits for this link.
        var isRestored: Bool = false
        /// Whether the new region knows no other yet.
        var isApart: Bool = false
        /// Whether it replaces a region that was not unlinked, so that none of its names was free without a release.
        var isSeamless: Bool = false
        /// Whether an earlier request has changed a region already.
        let hasBegun: Bool
        /// Whether the new region comes from a backup, even if an earlier request has opened it.
        var isSuccessor: Bool { new.origin != new.id }
    }

    let desk: RegionDesk

    private var calls: RegionCalls { desk.calls }
    private var loss: RegionLoss { desk.restoration.loss }

    func list(asking: Bool) async throws -> RegionsAnswer {
        let list: [Region] = try await desk.control.ring().regions
        var answer = RegionsAnswer(list, own: calls.own)
        let results = RegionCalls.each(asking ? list.active : []) { region in
            let facts: RegionFacts = try await calls.ask(region, RegionDesk.describe, ())
            let theirs: [Region] = facts.regions.entries
            guard theirs.continues(list), list.continues(theirs) else {
                throw Denial.retry("region \(region.name) lists other regions: repeat the last link or unlink")
            }
            return Int(facts.versions.upperBound)
        }
        for await (region, result) in results {
            guard let place = list.firstIndex(of: region) else { continue }
            switch result {
            case .success(let version): answer.regions[place].highestVersion = version
            case .failure(let refusal): answer.regions[place].problem = refusal.text
            }
        }
        guard asking, list.active.count > 1 else { return answer }
        do {
            let closings: Closings = try await Closings(in: desk.registers)
            for place in list.indices { answer.regions[place].closing = closings[list[place].id] }
        } catch {
            // The list must also work without a majority.
        }
        return answer
    }

    func plan(_ request: RegionLinkRequest) async throws -> RegionsAnswer {
        try await compare(try await prepare(request), for: request)
    }

    /// The answer has the conflicts that sign-ups have caused during the link.
    func link(_ request: RegionLinkRequest) async throws -> RegionsAnswer {
        let link: Link = try await prepare(request)
        let conflicts = try await compare(link, for: request).conflicts ?? []
        guard conflicts.allSatisfy(\.dropped) else {
            throw Denial(
                .conflict, "NAMES_IN_BOTH", "some names or addresses exist in two regions: the plan lists them")
        }
        var (lost, undone): ([String]?, [String]) = (nil, [])
        if link.isSuccessor {
            let bringsBack: Bool = await loss.isUnfinished || link.isRestored
            lost = try await loss.cover(link.list, bringsBack: bringsBack) { holders in
                undone = try await join(link, dropping: conflicts, settling: link.isApart ? holders : nil)
            }
        } else {
            _ = try await join(link, dropping: conflicts, settling: nil)
            try await loss.alignRestored(among: link.list)
        }
        let done = Link(list: link.list, new: link.new, hasBegun: true)
        var answer: RegionsAnswer = try await compare(done, for: nil)
        (answer.lostNames, answer.undoneReleases) = (lost, undone.isEmpty ? nil : undone)
        return answer
    }

    func unlink(_ names: [String]) async throws -> RegionsAnswer {
        let record: EpochRecord = try await desk.control.ring()
        var list: [Region] = record.regions
        for name in names {
            guard let place = list.lastIndex(where: { $0.name == name }) else {
                throw Denial.noRegion(name, in: record)
            }
            list[place].isRetired = true
        }
        guard list.active.contains(where: { $0.id == calls.own }) else {
            throw Denial.badAdminRequest("a region cannot unlink itself: stop it, and run the command in another one")
        }
        list = try await merged(list)
        try await checkReach(in: list, after: record.regions)
        var answer = RegionsAnswer(list, own: calls.own)
        answer.lostNames = try await loss.cover(list, bringsBack: false) { _ in try await spread(list, pushKeys: []) }
        return answer
    }

    // MARK: Checks

    private func prepare(_ request: RegionLinkRequest) async throws -> Link {
        guard HostPort.split(request.address) != nil, request.address.utf8.count <= Member.textBytesMax else {
            throw Denial.badAdminRequest("the address must be a node's peer port, as \(HostPort.rule)")
        }
        guard UserName(request.name) != nil, UserName(request.ownName ?? request.name) != nil else {
            throw Denial.badAdminRequest("a region's name is 1 to \(UserName.lengthMax) characters of a-z 0-9 . _ -")
        }
        let (own, theirs): (RegionFacts, RegionFacts) = (try await desk.facts(), try await facts(at: request.address))
        guard !own.isRestoring else {
            throw Denial(.conflict, "RESTORING", "this cluster is being restored: link it from another region")
        }
        try Self.checkVersion(of: own, called: "this cluster", with: theirs)
        try Self.checkVersion(of: theirs, called: "the cluster at \(request.address)", with: own)
        guard let ownName = request.ownName ?? own.regions.entries.first(where: { $0.id == calls.own })?.name else {
            throw Denial(.invalid, "NAME_MISSING", "this cluster needs a name too: add --own-name NAME")
        }
        let (here, new): (Region, Region) = (try own.entry(named: ownName), try theirs.entry(named: request.name))
        guard new.origin != here.origin else {
            throw Denial.badAdminRequest("\(request.address) belongs to this cluster, or to a restored copy of it")
        }
        let known: [Region] = try RegionPlan.merging(
            try RegionPlan.adding(here, to: own.regions.entries), theirs.regions.entries)
        let list: [Region] = try await merged(try RegionPlan.adding(new, to: known), fitting: theirs)
        try await calls.ask(new, RegionDesk.check, ())
        try await checkReach(in: list, after: known)
        let predecessor: Region? = known.last { $0.origin == new.origin && $0.id != new.id }
        let isApart: Bool = theirs.regions.entries.isEmpty
        return Link(
            list: list, new: new, isRestored: theirs.isRestoring || isApart && predecessor != nil, isApart: isApart,
            isSeamless: predecessor?.isRetired == false, hasBegun: known.count == list.count)
    }

    private func facts(at address: String) async throws -> RegionFacts {
        do {
            return try await calls.ask(
                node: address, of: RegionCalls.anyCluster, RegionDesk.describe, (), within: .seconds(5))
        } catch let refusal as Denial {
            throw Denial(refusal.kind, refusal.codeName, "\(address) says: \(refusal.text)")
        } catch let failure as RegionCallFailure {
            throw try await explain(failure, at: address)
        }
    }

    private func explain(_ failure: RegionCallFailure, at address: String) async throws -> Denial {
        let port: String = "it is the peer port of a running node, 7401 by default"
        guard failure.kind == .closed || failure.kind == .distrusted else {
            return .retry("\(address) \(failure.text): check that \(port), and that no firewall is in between")
        }
        // Every release answers a hello.
        if let offer = try await desk.control.offer(at: address), offer.versions.upperBound < EpochRecord.regionsVersion
        {
            return Denial(
                .conflict, "UNSUPPORTED_VERSION", "\(address) runs release \(offer.release): upgrade it to 0.7 or later"
            )
        }
        return Denial(
            .conflict, "WRONG_KEY",
            "\(address) \(failure.text). Check that both clusters have the same cluster key, and that \(port)."
                + " See roost region link --help")
    }

    private static func checkVersion(of facts: RegionFacts, called name: String, with other: RegionFacts) throws {
        let text: String
        if facts.clusterVersion < EpochRecord.regionsVersion {
            text = "and regions need \(EpochRecord.regionsVersion): see roost upgrade status there"
        } else if other.clusterVersion >= EpochRecord.regionsVersion,
            facts.clusterVersion > other.versions.upperBound || facts.versions.lowerBound > other.versions.upperBound
        {
            text = "and a release that is too new for the other cluster: upgrade that one first"
        } else {
            return
        }
        throw Denial(.conflict, "UNSUPPORTED_VERSION", "\(name) has version \(facts.clusterVersion), \(text)")
    }

    /// Adds what the other regions list. All of them must answer.
    private func merged(_ wanted: [Region], fitting new: RegionFacts? = nil) async throws -> [Region] {
        var list: [Region] = wanted
        for region in wanted.active {
            let facts: RegionFacts = try await calls.ask(region, RegionDesk.describe, ())
            if let new {
                try Self.checkVersion(of: facts, called: "region \(region.name)", with: new)
                try Self.checkVersion(of: new, called: "the new region", with: facts)
            }
            do {
                list = try RegionPlan.merging(list, facts.regions.entries)
            } catch {
                throw Denial(.regionsDiffer)
            }
        }
        return list
    }

    /// Each region must reach all others, and none of those that retire.
    private func checkReach(in list: [Region], after former: [Region]) async throws {
        let retiring: [Region] = former.active.filter { old in !list.active.contains { $0.id == old.id } }
        for region in list.active {
            let failures = try await calls.ask(region, RegionDesk.reach, RegionList(list.active + retiring))
            if let text = list.active.compactMap({ failures["\($0.id)"] }).first {
                throw Denial.retry("region \(region.name) cannot reach \(text)")
            }
            if let alive = retiring.first(where: { failures["\($0.id)"] == nil }) {
                throw Denial(
                    .conflict, "REGION_ALIVE",
                    "region \(alive.name) still answers, and would be unlinked for good: stop its nodes first")
            }
        }
    }

    private func compare(_ link: Link, for request: RegionLinkRequest?) async throws -> RegionsAnswer {
        var answer = RegionsAnswer(link.list, own: calls.own)
        if link.isRestored { answer.restored = true }
        // The other regions have gone on since the backup, so their handles count.
        var comparison = NameComparison(
            dropsNames: link.isRestored && request?.dropNames == true,
            dropsHandles: link.isRestored || request?.dropHandles == true)
        for region in [link.new] + link.list.active.filter({ $0.id != link.new.id }) {
            var (next, count): (Int?, Int) = (0, 0)
            let closed: [(region: Region, names: LostNameSearch.Scope)] = try await closedNames(
                facing: region, in: link)
            while let cursor = next {
                let page: AccountDirectory.Page = try await calls.ask(region, RegionDesk.users, cursor)
                for account in page.users { comparison.add(account, of: region, isNew: region.id == link.new.id) }
                for (other, names) in closed {
                    if let name = page.names.first(where: names.contains) {
                        throw Denial.lost(name, of: region, in: other)
                    }
                }
                (next, count) = (page.next, count + page.users.count)
            }
            if let place = link.list.firstIndex(where: { $0.id == region.id }) {
                answer.regions[place].accounts = count
            }
        }
        let rivals: [Region] = link.isRestored ? try await self.rivals(in: link) : []
        var conflicts: [RegionsAnswer.Conflict] = []
        for var conflict in comparison.conflicts where await !isMove(conflict, in: link) {
            if link.isRestored, !conflict.dropped, try await isOutdatedCopy(conflict, in: link) {
                if try await hasMovedLater(conflict, to: link.new, from: rivals) { conflict.newIsLater = true }
                conflict.dropped = conflict.newIsLater == nil
            }
            conflicts.append(conflict)
        }
        if link.isApart, !rivals.isEmpty {
            conflicts += try await MovedCopySearch(control: desk.control).laterGroups(
                in: link.new, than: rivals, areDropped: request?.dropNames == true)
        }
        answer.conflicts = conflicts
        if !comparison.signOns.isEmpty { answer.doubleSignOns = comparison.signOns.sorted { $0.value < $1.value } }
        return answer
    }

    /// The names that losses keep closed on the other side of a new region's link. A restored one brings them back.
    private func closedNames(facing region: Region, in link: Link) async throws -> [(Region, LostNameSearch.Scope)] {
        guard link.isApart, !link.isRestored, !link.hasBegun else { return [] }
        var closed: [(Region, LostNameSearch.Scope)] = []
        for other in link.list.active where (other.id == link.new.id) != (region.id == link.new.id) {
            if let names = try await calls.ask(other, RegionDesk.check, ()).closed { closed.append((other, names)) }
        }
        return closed
    }

    /// A user who moves between linked regions can be in both lists. Both then have a mark.
    private func isMove(_ conflict: RegionsAnswer.Conflict, in link: Link) async -> Bool {
        guard link.hasBegun, !link.isRestored, conflict.kind == NameComparison.nameKind else { return false }
        return await hasMoved(conflict.new)
    }

    /// Whether the restored region can drop its account of a name without dropping a person for a namesake.
    private func isOutdatedCopy(_ conflict: RegionsAnswer.Conflict, in link: Link) async throws -> Bool {
        if conflict.new.state == "deleted" { return true }
        let (saved, present): (WallTime?, WallTime?) = (conflict.new.createdAtMs, conflict.existing.createdAtMs)
        // A move takes the time along. Only a deletion removes it.
        guard present == nil else { return saved == present }
        guard link.isSeamless, await hasMoved(conflict.existing), let name = UserName(conflict.value) else {
            return false
        }
        return try await desk.registers.releaseTime(at: Address(name).part(.released)) ?? 0 <= saved ?? 0
    }

    /// The other regions that come from a backup too, perhaps from an earlier one. Release 0.7 cannot count moves.
    private func rivals(in link: Link) async throws -> [Region] {
        guard try await calls.isUpgraded(link.new) else { return [] }
        var rivals: [Region] = []
        for other in link.list.active where other.id != link.new.id && other.origin != other.id {
            if try await calls.isUpgraded(other) { rivals.append(other) }
        }
        return rivals
    }

    private func hasMovedLater(
        _ conflict: RegionsAnswer.Conflict, to new: Region, from rivals: [Region]
    ) async throws -> Bool {
        guard let other = rivals.first(where: { "\($0.id)" == conflict.existing.cluster }) else { return false }
        let theirs: UInt64 = try await calls.ask(other, RegionDesk.moves, conflict.value)
        // The link of a third region can have raised the earlier copy's mark to the same version.
        return try await calls.ask(new, RegionDesk.moves, conflict.value) >= max(theirs, 1)
    }

    /// A release would end the seats and the waiting messages that such an account has got from the lost one.
    private func isGivenBack(_ name: UserName) async throws -> Bool {
        try await desk.registers.releaseTime(at: Address(name).part(.returned)) != nil
    }

    private func hasMoved(_ holder: RegionsAnswer.Holder) async -> Bool {
        guard let mark = UserName(holder.user).map({ Address($0).part(.home) }), let region = ClusterID(holder.cluster),
            case .value(let value) = await desk.registers.perform(.inRegion(region, mark, nil))
        else { return false }
        return !value.isEmpty
    }

    // MARK: Changes

    /// Returns the names whose release a restore has undone.
    private func join(_ link: Link, dropping conflicts: [RegionsAnswer.Conflict], settling holders: HolderSettlement?)
        async throws -> [String]
    {
        var namesakes: [NameHolders.Former] = []
        for conflict in conflicts where conflict.kind == NameComparison.nameKind {
            guard try await !isOutdatedCopy(conflict, in: link), let name = UserName(conflict.value) else { continue }
            namesakes.append(NameHolders.Former(name: name.text))
            // The namesake holds the name after somebody else, as if it had been released.
            guard let time = conflict.existing.createdAtMs, try await !isGivenBack(name) else { continue }
            try await desk.registers.raiseReleaseTime(at: Address(name).part(.released), to: time)
        }
        if holders != nil {
            try await MovedCopySearch(control: desk.control).run(in: link.new, among: link.list.active)
        }
        // First, because a repeated link finds them by their accounts.
        try await holders?.remove(namesakes, from: link.new)
        for conflict in conflicts where conflict.kind != MovedCopySearch.groupKind {
            try await calls.ask(link.new, RegionDesk.drop, conflict)
        }
        let undone: [String] = try await holders?.settle(link.new, among: link.list.active) ?? []
        var (keys, known): ([[UInt8]], KnownClusters) = ([], KnownClusters())
        for region in link.list.active {
            keys += try await calls.ask(region, RegionDesk.pushKeys, ())
            known.add(try await calls.ask(region, RegionDesk.check, ()).known)
        }
        try await spread(link.list, pushKeys: keys, known: known)
        return undone
    }

    private func spread(_ list: [Region], pushKeys: [[UInt8]], known: KnownClusters? = nil) async throws {
        let adoption = RegionDesk.Adoption(regions: RegionList(list), pushKeys: pushKeys, known: known)
        do {
            for region in RegionPlan.order(of: list) { try await calls.ask(region, RegionDesk.adopt, adoption) }
        } catch let refusal as Denial where refusal.isTemporary {
            throw Denial.retry("\(refusal.text). Sign-ups may fail until the change is complete: run it again")
        }
    }
}
