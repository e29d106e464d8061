import Hummingbird
import NIOCore
import RoostAPI
import RoostControl
import RoostCore
import RoostMembership
import RoostMessages
import RoostPushSender
import RoostRegisters
import RoostRing
import ServiceLifecycle

/// This cluster's part when regions are linked and unlinked. Each answer may be asked for again.
struct RegionDesk: AdminFeature, Service {
    struct Adoption: Codable, Sendable {
        let regions: RegionList
        /// The VAPID keys of all regions.
        let pushKeys: [[UInt8]]
        /// Those of all regions.
        let known: KnownClusters?
    }

    struct Readiness: Codable, Sendable {
        /// `nil` in release 0.7.
        let findsLostNames: Bool?
        /// The names that its open losses keep closed.
        let closed: LostNameSearch.Scope?
        let known: KnownClusters?
    }

    struct Forgetting: Codable, Sendable {
        let user: String
        let cursor: Int
    }

    struct Forgotten: Codable, Sendable {
        var count: Int = 0
        var next: Int?
    }

    static let describe = Topic<Void, RegionFacts>("describe", .emptyObject, .json, timeout: .seconds(3))
    /// Throws unless the cluster may be linked now.
    static let check = Topic<Void, Readiness>("check", .emptyObject, .json, timeout: .seconds(15))
    /// Why each of these regions cannot be reached, by its id.
    static let reach = Topic<RegionList, [String: String]>("reach", .json, .json, timeout: .seconds(10))
    static let users = Topic<Int, AccountDirectory.Page>("users", .json, .json, timeout: .seconds(60))
    /// The version of a user's mark, or 0.
    static let moves: Topic<String, UInt64> = Topic("moves", .json, .json, timeout: .seconds(15))
    static let drop = Topic<RegionsAnswer.Conflict, Void>("drop", .json, .emptyObject, timeout: .seconds(30))
    static let pushKeys = Topic<Void, [[UInt8]]>("push-keys", .emptyObject, .json, timeout: .seconds(15))
    static let adopt = Topic<Adoption, Void>("adopt", .json, .emptyObject, timeout: .seconds(90))
    /// Two regions tell each other their own entries.
    static let seeds = Topic<RegionList, RegionList>("seeds", .json, .json, timeout: .seconds(5))
    static let forget = Topic<Forgetting, Forgotten>("forget", .json, .json, timeout: .seconds(120))

    private static let seedsInterval: Duration = .seconds(30)

    let restoration: RestorationResources

    var control: any NodeControl { restoration.control }
    var calls: RegionCalls { control.regionCalls }
    /// A restored region is prepared for its link while it is still closed.
    var registers: any RegisterService { control.registers(isGated: false) }

    func add(to router: Router<ResourceContext>) {
        calls.answer(Self.describe) { _ in try await facts() }
        calls.answer(Self.check) { _ in
            try await check()
            return Readiness(
                findsLostNames: await restoration.loss.isAble, closed: try await restoration.loss.closedScope(),
                known: try await KnownClusters(in: registers))
        }
        calls.answer(Self.reach) { await failures(among: $0.entries) }
        calls.answer(Self.users) { try await restoration.accounts.page(at: $0) }
        calls.answer(Self.moves) { try await moves(of: $0) }
        calls.answer(Self.drop) { try await drop($0) }
        calls.answer(Self.pushKeys) { _ in try await control.pushKeys.all() }
        calls.answer(Self.adopt) { try await adopt($0) }
        calls.answer(Self.forget) { try await forget($0) }
        calls.answer(Self.seeds) { theirs in
            try await note(seedsOf: theirs.entries)
            return try await facts().own
        }
    }

    /// Keeps the seeds up to date.
    func run() async throws {
        let exchanging = Task {
            while true {
                try await Task.sleep(for: Self.seedsInterval)
                await exchangeSeeds()
            }
        }
        try await keep([exchanging])
    }

    func facts() async throws -> RegionFacts {
        let record: EpochRecord = try await control.ring()
        let (nodes, offer) = await control.read { ($0.members.map(\.description), $0.versions.own) }
        // The ring has the address with which a member joined.
        let seeds: [String] = record.members.filter { $0.standing != .leaving }.prefix(Region.seedsMax).map { member in
            nodes.first { $0.id == member.id }?.address ?? member.address
        }
        var own = Region(record, name: record.region?.name ?? "new")
        own.seeds = seeds
        return RegionFacts(
            own: RegionList([own]), regions: RegionList(record.regions), clusterVersion: record.clusterVersion,
            versions: offer.versions, restoredAt: record.restoration?.restoredAt,
            isRestoring: record.restoration?.isUnderWay == true, isRewind: record.restoration?.isRewind,
            groupGeneration: record.restoration.flatMap { $0.isRewind ? $0.groupGeneration : nil })
    }

    private func check() async throws {
        guard try await facts().isRestoring, try await registers.record(FilledMark.self) == nil else { return }
        // A backup from before the first link waits only with `--closed`, and `roost reopen` would let people in.
        guard await RestoreHold.allowsChanges(in: registers) else { throw Denial.restoreUnfinished }
    }

    private func failures(among regions: [Region]) async -> [String: String] {
        var failures: [String: String] = [:]
        let results = RegionCalls.each(regions) { try await calls.ask($0, Self.describe, ()) }
        for await case (let region, .failure(let refusal)) in results { failures["\(region.id)"] = refusal.text }
        return failures
    }

    private func adopt(_ adoption: Adoption) async throws {
        try await check()
        // First, because the nodes read the closed regions when their ring changes.
        try await KnownClusters.change(in: registers) { known in
            known.add(KnownClusters(adoption.regions.entries.map(\.origin)))
            known.add(adoption.known)
        }
        try await change(to: adoption.regions.entries)
        let record: EpochRecord = try await restoration.adopted()
        try await control.pushKeys.accept(adoption.pushKeys)
        let note: RegionNote? = record.otherRegions.isEmpty ? nil : record.region.map { RegionNote(name: $0.name) }
        try await registers.update(RegionNote.self) { $0 = note }
        if record.restoration?.isUnderWay == true { _ = try await restoration.finish(alone: false) }
    }

    private func change(to list: [Region]) async throws(Denial) {
        do throws(Denial) {
            try await control.decide(.regions(list))
        } catch {
            guard error == Denial(.nothingToChange) else { throw error }
        }
    }

    // MARK: Accounts

    private func moves(of user: String) async throws -> UInt64 {
        guard let name = UserName(user),
            case .value(let mark) = await registers.perform(.read(Address(name).part(.home)))
        else { throw Denial.retry("the home of an account cannot be read now: see roost status") }
        return HomeMark(stored: mark)?.version ?? 0
    }

    private func drop(_ conflict: RegionsAnswer.Conflict) async throws {
        guard let name = UserName(conflict.new.user), let home = ClusterID(conflict.existing.cluster) else {
            throw Denial.badAdminRequest("the conflict names no user or no region")
        }
        let user = Address(name)
        if conflict.kind == NameComparison.nameKind {
            let own: RegionFacts = try await facts()
            guard own.isRestoring || own.restoredAt != nil && own.regions.entries.isEmpty else {
                throw Denial.noRestoreBegun
            }
            // As after a move. A deletion would take the user out of groups.
            _ = try await registers.update(user.part(.home)) {
                HomeMark(version: HomeMark(stored: $0)?.version ?? 0, region: home, stage: .gone).encode()
            }
            return
        }
        let failure = Denial.retry("the account \(name) cannot be changed now: see roost status")
        guard case .account(let account) = AccountAnswer(await registers.perform(.read(user))) else { throw failure }
        for claim in account?.taken ?? [] where claim.handle.text == conflict.value {
            // The handle's register goes first, because a repeated link finds the conflict by the account.
            for request in [HandleReservation.release(claim, of: name), .change(user, .account(.dropClaim(claim)))] {
                let answer: RegisterAnswer = await registers.carryOut(request)
                guard answer != .unavailable, answer != .outcomeUnknown else { throw failure }
            }
        }
    }

    private func forget(_ request: Forgetting) async throws -> Forgotten {
        // If this region has the name too, its people know their own holder.
        guard let name = UserName(request.user), try await registers.foreignRegion(of: Address(name)) != nil else {
            return Forgotten()
        }
        let page: AccountDirectory.Page = try await restoration.accounts.page(at: request.cursor)
        return Forgotten(count: try await registers.forget(name, among: page.names), next: page.next)
    }

    // MARK: Seeds

    private func note(seedsOf entries: [Region]) async throws {
        let known: [Region] = try await control.ring().regions
        var list: [Region] = known
        for entry in entries {
            if let place = list.firstIndex(where: { $0.id == entry.id }) { list[place].seeds = entry.seeds }
        }
        if list != known { try await change(to: list) }
    }

    /// One member does it for all. What fails is tried again next time.
    private func exchangeSeeds() async {
        guard !calls.others.isEmpty else { return }
        let (members, dead): ([Member], [NodeID]) = await control.read { ($0.record?.members ?? [], $0.deadMembers) }
        guard members.first(where: { !dead.contains($0.id) })?.id == control.local.id else { return }
        let results = RegionCalls.each(calls.others) { region in
            let own: RegionList = try await facts().own
            try await note(seedsOf: own.entries + calls.ask(region, Self.seeds, own).entries)
        }
        for await _ in results {}
    }
}

extension RegionCalls {
    /// Whether a region's nodes are newer than release 0.7.
    func isUpgraded(_ region: Region) async throws -> Bool {
        try await ask(region, RegionDesk.check, ()).findsLostNames == true
    }

    func keepsBacklogs(_ region: Region) async throws -> Bool {
        try await ask(region, RegionDesk.describe, ()).clusterVersion >= EpochRecord.backlogVersion
    }
}
