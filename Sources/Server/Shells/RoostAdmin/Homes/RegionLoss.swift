import NIOCore
import RoostAPI
import RoostControl
import RoostCore
import RoostMessages
import RoostOverview
import RoostRing
import RoostTransport

/// Keeps the service whole when a region is given up, or comes back from a backup. Groups and contacts still list the
/// people who went with it, so their names become an open loss, and no stranger can take them.
struct RegionLoss: Sendable {
    private struct Movers: Codable, Sendable {
        let names: [String]
        let next: Int?
    }

    private static let movers: Topic<Int, Movers> = Topic("lost-movers", .json, .json, timeout: .seconds(120))
    private static let topic = Topic<Int, Int?>("align", .json, .json, timeout: .seconds(120))
    /// New links between regions take some seconds.
    private static let pauses: [Duration] = [250, 250, 500, 1000, 1000, 2000, 5000, 10_000].map { .milliseconds($0) }

    private let holders: HolderSettlement
    private let accounts: LostAccounts
    private let exchange: LossExchange

    private var calls: RegionCalls { exchange.control.regionCalls }

    /// Whether a link or an unlink was interrupted.
    var isUnfinished: Bool {
        get async { await exchange.openLosses().contains { $0.cause == Loss.uncheckedRegion } }
    }

    /// The names that went with a region, and are still closed.
    var closedNames: [String] {
        get async { await exchange.openLosses().filter { $0.cause == Loss.lostRegion }.flatMap(\.lost.accounts) }
    }

    /// Whether all nodes of this region record losses.
    var isAble: Bool {
        get async {
            await exchange.compare(with: await exchange.control.statuses().filter(\.isAnswer).map(\.id)).outdated
                .isEmpty
        }
    }

    init(accounts: LostAccounts, exchange: LossExchange) {
        (self.accounts, self.exchange) = (accounts, exchange)
        holders = HolderSettlement(accounts: accounts, control: exchange.control)
        calls.answer(Self.topic) { [self] in try await align(pageAt: $0) }
        calls.answer(Self.movers) { [self] in try await lostMovers(pageAt: $0) }
    }

    /// Makes the `change` that puts `list` into effect. Returns the names that stay closed. If a region's release
    /// cannot look for them, it returns `nil`, and `change` gets no settlement.
    func cover(_ list: [Region], bringsBack: Bool, _ change: (HolderSettlement?) async throws -> Void) async throws
        -> [String]?
    {
        for region in list.active where try await !calls.isUpgraded(region) {
            try await change(nil)
            if await isUnfinished { try await withdraw(Loss.uncheckedRegion) }
            return nil
        }
        var all = LostData()
        all.holdsAllNames = true
        try await exchange.record(all, cause: Loss.uncheckedRegion)
        try await change(holders)
        let remedy: String = list.isEmpty ? "roost reopen --alone" : "this command again"
        let lost: [String] = try await patiently(
            "Nobody can sign up until it is complete: run \(remedy), in this region"
        ) {
            if bringsBack { try await close(try await lostMovers(in: list)) }
            try await align(list)
            if list.isEmpty { try await mendTiesAlone() }
            return try await accounts.listedNames(known: bringsBack ? await closedNames : []).map(\.text).sorted()
        }
        // A restore brings back people whom an unlink has listed.
        if bringsBack, await !Set(lost).isSuperset(of: closedNames) { try await withdraw(Loss.lostRegion) }
        try await close(lost)
        try await withdraw(Loss.uncheckedRegion)
        return lost
    }

    /// After the link of a new region. One that was restored alone still has the claims of regions that no list has.
    func alignRestored(among list: [Region]) async throws {
        for region in list.active where region.origin != region.id {
            try await patiently("Sign-ups with such names can fail: run this command again") {
                if try await calls.isUpgraded(region) { try await align([region]) }
            }
        }
    }

    /// The names that this region's losses keep closed, apart from the one of an interrupted link.
    func closedScope() async throws -> LostNameSearch.Scope? {
        try await accounts.scope(of: await exchange.openLosses().filter { $0.cause != Loss.uncheckedRegion })
    }

    private func close(_ names: [String]) async throws {
        var lost: LostData = LostData()
        lost.accounts = Set(names).subtracting(await closedNames).sorted()
        if !lost.accounts.isEmpty { try await exchange.record(lost, cause: Loss.lostRegion) }
    }

    /// Closes the losses with this cause, whichever node has recorded them. It releases no name.
    private func withdraw(_ cause: String) async throws {
        let ids: [String] = await exchange.openLosses().filter { $0.cause == cause }.map(\.id)
        exchange.ledger.edit { $0.accept(ids, at: WallClock.now) }
        try await exchange.publish()
    }

    private func lostMovers(in list: [Region]) async throws -> [String] {
        var names: [String] = []
        for region in list.active {
            var next: Int? = 0
            while let cursor = next {
                let page: Movers = try await calls.ask(region, Self.movers, cursor)
                (names, next) = (names + page.names, page.next)
            }
        }
        return names
    }

    private func lostMovers(pageAt cursor: Int) async throws -> Movers {
        let (wholes, next): ([Address], Int?) = try await accounts.walk().page(at: cursor)
        let homes: StaleHomes = staleHomes(in: try await exchange.control.ring())
        return Movers(names: try await homes.lostMovers(in: wholes).map(\.text), next: next)
    }

    private func staleHomes(in record: EpochRecord) -> StaleHomes {
        var successors: [ClusterID: ClusterID] = [:]
        for old in record.regions where old.isRetired {
            successors[old.id] = record.regions.active.first { $0.origin == old.origin }?.id
        }
        return StaleHomes(registers: exchange.control.registers, successors: successors)
    }

    private func align(_ list: [Region]) async throws {
        for region in list.active {
            var next: Int? = 0
            while let cursor = next { next = try await calls.ask(region, Self.topic, cursor) }
        }
    }

    private func align(pageAt cursor: Int) async throws -> Int? {
        let record: EpochRecord = try await exchange.control.ring()
        let (wholes, next): ([Address], Int?) = try await accounts.walk().page(at: cursor)
        if !record.otherRegions.isEmpty { try await staleHomes(in: record).correct(wholes) }
        try await LostTies(registers: exchange.control.registers).mend(wholes)
        if let restoration = record.restoration, !restoration.isRewind {
            try await FormerHolders(registers: exchange.control.registers, random: accounts.admission.random)
                .freeSeats(in: wholes, since: restoration.groupVersion, backupAt: restoration.backupAt)
        }
        return next
    }

    private func mendTiesAlone() async throws {
        var next: Int? = 0
        while let cursor = next {
            let page: (wholes: [Address], next: Int?) = try await accounts.walk().page(at: cursor)
            try await LostTies(registers: exchange.control.registers).mend(page.wholes)
            next = page.next
        }
    }

    private func patiently<Value>(_ advice: String, _ work: () async throws -> Value) async throws -> Value {
        var pauses: ArraySlice<Duration> = Self.pauses[...]
        while true {
            do {
                return try await work()
            } catch {
                guard let pause = pauses.popFirst() else {
                    throw Denial.retry(
                        "the regions are changed, but the search for lost names has failed (\(Denial(any: error).text))."
                            + " \(advice)")
                }
                try await Task.sleep(for: pause)
            }
        }
    }
}
