import Hummingbird
import Logging
import RoostAPI
import RoostControl
import RoostCore
import RoostMembership
import RoostOverview
import RoostRing
import RoostServerCore
import RoostTransport
import ServiceLifecycle

/// The answer of `GET /admin/v1/losses`.
package struct LossesAnswer: Codable, Sendable {
    /// Those that nobody has accepted, the oldest first.
    package let losses: [Loss]
    package let accepted: [Loss]
    /// Whether the four lists of members are empty, and no restore is under way.
    package let isComplete: Bool
    /// Members that may know of more.
    package let unreached: [String]
    /// Members that cannot tell yet whether the damage of their log or their files is a loss.
    package let repairing: [String]
    /// Members that cannot read a part of their data.
    package let unreadable: [String]
    /// Members whose release records no losses.
    package let outdated: [String]
    /// When the cluster last rewound, if ever.
    package let rewoundAtMs: WallTime?
    /// Whether the node belongs to a cluster.
    package let hasCluster: Bool?
    /// A restore looks for lost names only when it opens the cluster.
    package let isRestoring: Bool?

    /// Why there may be more losses, in words.
    package var doubts: [String] {
        let lists: [(names: [String], text: String)] = [
            (unreached, "does not answer"), (repairing, "repairs its log or its files"),
            (unreadable, "cannot read a part of its data"), (outdated, "runs a release that records no losses"),
        ]
        return lists.flatMap { list in list.names.map { "\($0) \(list.text)" } }
            + (isRestoring == true ? ["the restore has not opened the cluster yet"] : [])
    }
}

/// The answer of `POST /admin/v1/losses/accept`.
package struct AcceptedLossesAnswer: Codable, Sendable {
    /// The losses as they were before.
    package let losses: [Loss]
    /// Members that learn of it later.
    package let unreached: [String]
    /// Lost names that stay taken, because they cannot leave a damaged group.
    package let closedNames: [String]
}

/// The admin resources that list and accept losses.
struct LossResources: AdminFeature, Service {
    private struct Acceptance: Decodable {
        let ids: [String]
    }

    private static let pauseMin: Duration = .seconds(1)
    private static let pauseMax: Duration = .seconds(60)

    let exchange: LossExchange
    let accounts: LostAccounts
    let logger: Logger

    func add(to router: Router<ResourceContext>) {
        router.answer(get: "/admin/v1/losses") { _ in await list() }
        router.answer(post: "/admin/v1/losses/accept") { (body: Acceptance) in try await accept(body.ids) }
    }

    func run() async throws {
        try await keep([acceptLostOwners()])
    }

    /// Frees the names that `roost forget --accept-loss` has closed, until the task is cancelled. If accounts are
    /// lost, they stay closed: the operator may want to give their names back first.
    private func acceptLostOwners() -> Task<Void, any Error> {
        Task {
            var pause: Duration = Self.pauseMin
            var handled: [Loss] = []
            while true {
                try await Task.sleep(for: pause)
                let own: [Loss] = exchange.ledger.book.open.filter {
                    $0.cause == DataLoss.Cause.lostOwners.rawValue && $0.nodeID == exchange.control.local.id.description
                }
                guard !own.isEmpty, own != handled else { continue }
                do {
                    if try await !accounts.exist(in: own) { exchange.ledger.reduceToDoubt(own.map(\.id)) }
                    handled = own
                    pause = Self.pauseMin
                } catch {
                    pause = min(pause * 2, Self.pauseMax)
                    let reason: String = (error as? Denial)?.text ?? "\(error)"
                    logger.warning(
                        "cannot tell whether accounts went with their owners: trying again",
                        metadata: ["error": "\(reason)"])
                }
            }
        }
    }

    private func list() async -> LossesAnswer {
        // First, because a repair records its loss before it ends.
        let statuses: [NodeStatus] = await exchange.control.statuses()
        let answering: [NodeID] = statuses.filter(\.isAnswer).map(\.id)
        let figures: [NodeID: NodeFigures] = await ClusterSurveyor.figures(
            of: answering, asking: exchange.control.questions)
        let untold: LossExchange.Untold = await exchange.compare(with: answering)
        func members(where isMeant: (NodeStatus) -> Bool) -> [String] {
            statuses.filter { $0.standing != .none && $0.standing != .removed && isMeant($0) }.map(\.name)
        }
        let outdated: [String] = members { untold.outdated.contains($0.id) }
        let unreached: [String] = members {
            untold.silent.contains($0.id) || figures[$0.id] == nil && !untold.outdated.contains($0.id)
        }
        let repairing: [String] = members { $0.slotsQuarantined > 0 || figures[$0.id]?.filesInRepair ?? 0 > 0 }
        let unreadable: [String] = members { figures[$0.id]?.readFailure != nil }
        let book: LossBook = exchange.ledger.book
        let record: EpochRecord? = await exchange.control.record()
        let isRestoring: Bool = record?.restoration?.isUnderWay == true
        // A search for lost names has lost nothing itself.
        return LossesAnswer(
            losses: book.open, accepted: book.accepted.filter { $0.cause != Loss.uncheckedRegion },
            isComplete: (unreached + repairing + unreadable + outdated).isEmpty && !isRestoring, unreached: unreached,
            repairing: repairing, unreadable: unreadable, outdated: outdated,
            rewoundAtMs: record?.restoration.flatMap { $0.isRewind ? $0.restoredAt : nil },
            hasCluster: record != nil, isRestoring: isRestoring)
    }

    private func openLosses() async -> [Loss] {
        await exchange.compare(with: await exchange.control.statuses().filter(\.isAnswer).map(\.id))
        return exchange.ledger.book.open
    }

    private func accept(_ ids: [String]) async throws -> AcceptedLossesAnswer {
        guard await exchange.control.record()?.restoration?.isUnderWay != true else {
            throw Denial(
                .conflict, "RESTORING",
                "nothing was accepted, because the restore may find more: first complete it, or run roost reopen")
        }
        let open: [Loss] = await openLosses()
        if let unknown = ids.first(where: { !open.map(\.id).contains($0) }) {
            throw Denial(
                .missing, "NO_SUCH_LOSS",
                "no open loss has the id \(unknown.excerpt(bytesMax: 40)), so nothing was accepted. A loss gets a new "
                    + "id when it grows: see roost losses")
        }
        guard exchange.control.regionCalls.others.isEmpty || !open.contains(where: { $0.cause == Loss.uncheckedRegion })
        else {
            throw Denial.retry(
                "nothing was accepted: first complete the last roost region link or unlink, in this region")
        }
        let others: [Loss] = open.filter { !ids.contains($0.id) }
        let closed: [UserName] = try await accounts.end(of: open.filter { ids.contains($0.id) }, except: others)
        // Two acceptances at once would each leave a name to the other.
        guard Set(await openLosses().map(\.key)).isSuperset(of: others.map(\.key)) else {
            throw Denial.retry("another loss was accepted meanwhile, so this one is still open: repeat this command")
        }
        let accepted: [Loss] = exchange.ledger.edit { $0.accept(ids, at: WallClock.now) }
        guard await exchange.ledger.save() else {
            throw Denial(
                .unavailable, "OUTCOME_UNKNOWN",
                "this node cannot store the acceptance or delete the damaged files, and keeps trying: see roost status")
        }
        return AcceptedLossesAnswer(
            losses: accepted, unreached: await list().unreached, closedNames: closed.map(\.text))
    }
}
