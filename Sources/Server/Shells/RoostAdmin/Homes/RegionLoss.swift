import NIOCore
import RoostAPI
import RoostControl
import RoostCore
import RoostOverview
import RoostRing
import RoostTransport

/// Keeps the service whole when a region is given up, or comes back from a backup. Groups and contacts still list the
/// people who went with it, so their names become an open loss, and no stranger can take them.
struct RegionLoss: Sendable {
    private struct Alignment: Codable, Sendable {
        /// Whether the asked region is the restored one.
        let isRestored: Bool
        let cursor: Int
    }

    private static let topic = Topic<Alignment, Int?>("align", .json, .json, timeout: .seconds(120))
    /// Whether all nodes of a region record losses.
    private static let ability = Topic<Void, Bool>("holds-names", .emptyObject, .json, timeout: .seconds(15))
    /// New links between regions take some seconds.
    private static let pauses: [Duration] = [250, 250, 500, 1000, 1000, 2000, 5000, 10_000].map { .milliseconds($0) }

    private let accounts: LostAccounts
    private let exchange: LossExchange

    private var calls: RegionCalls { exchange.control.regionCalls }

    /// Whether a link or an unlink was interrupted.
    var isUnfinished: Bool {
        get async { await exchange.openLosses().contains { $0.cause == Loss.uncheckedRegion } }
    }

    init(accounts: LostAccounts, exchange: LossExchange) {
        (self.accounts, self.exchange) = (accounts, exchange)
        calls.answer(Self.topic) { [self] in try await align($0) }
        calls.answer(Self.ability) { _ in
            await exchange.compare(with: await exchange.control.statuses().filter(\.isAnswer).map(\.id)).outdated
                .isEmpty
        }
    }

    /// Makes the `change` that puts `list` into effect. Returns the names that stay closed, or `nil` if a region's
    /// release cannot look for them.
    func cover(_ list: [Region], restored: Region?, _ change: () async throws -> Void) async throws -> [String]? {
        for region in list.active where try await !isAble(region) {
            try await change()
            if await isUnfinished { try await withdraw(Loss.uncheckedRegion) }
            return nil
        }
        var all = LostData()
        all.holdsAllNames = true
        try await exchange.record(all, cause: Loss.uncheckedRegion)
        try await change()
        var lost = LostData()
        lost.accounts = try await patiently {
            try await align(list, with: restored)
            return try await accounts.listedNames().map(\.text).sorted()
        }
        // A restore brings back people whom an unlink has listed.
        if restored != nil { try await withdraw(Loss.lostRegion) }
        if !lost.accounts.isEmpty { try await exchange.record(lost, cause: Loss.lostRegion) }
        try await withdraw(Loss.uncheckedRegion)
        return lost.accounts
    }

    /// Closes the losses with this cause, whichever node has recorded them. It releases no name.
    private func withdraw(_ cause: String) async throws {
        let ids: [String] = await exchange.openLosses().filter { $0.cause == cause }.map(\.id)
        exchange.ledger.edit { $0.accept(ids, at: WallClock.now) }
        try await exchange.publish()
    }

    private func align(_ list: [Region], with restored: Region?) async throws {
        for region in list.active {
            var next: Int? = 0
            while let cursor = next {
                next = try await calls.ask(
                    region, Self.topic, Alignment(isRestored: region.id == restored?.id, cursor: cursor))
            }
        }
    }

    private func align(_ request: Alignment) async throws -> Int? {
        let record: EpochRecord = try await exchange.control.ring()
        let (wholes, next): ([Address], Int?) = try await accounts.walk().page(at: request.cursor)
        var successors: [ClusterID: ClusterID] = [:]
        for old in record.regions where old.isRetired {
            successors[old.id] = record.regions.active.first { $0.origin == old.origin }?.id
        }
        if !record.otherRegions.isEmpty {
            try await StaleHomes(registers: exchange.control.registers, successors: successors).correct(wholes)
        }
        if let backupAt = record.restoration?.backupAt {
            let holders = FormerHolders(since: backupAt, admission: accounts.admission)
            try await holders.remove(fromGroupsIn: wholes)
            if request.isRestored { try await holders.remove(fromContactsIn: wholes) }
        }
        return next
    }

    private func isAble(_ region: Region) async throws -> Bool {
        guard try await calls.ask(region, RegionDesk.describe, ()).findsLostNames == true else { return false }
        return try await calls.ask(region, Self.ability, ())
    }

    private func patiently(_ work: () async throws -> [String]) async throws -> [String] {
        var pauses: ArraySlice<Duration> = Self.pauses[...]
        while true {
            do {
                return try await work()
            } catch {
                guard let pause = pauses.popFirst() else {
                    throw Denial.retry(
                        "the regions are changed, but the search for lost names has failed (\(Denial(any: error).text))."
                            + " Nobody can sign up until it is complete: run this command again, in this region")
                }
                try await Task.sleep(for: pause)
            }
        }
    }
}
