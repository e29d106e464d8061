import HTTPTypes
import Hummingbird
import RoostControl
import RoostCore
import RoostOverview
import RoostTransport

/// The answer of `GET /admin/v1/losses`.
package struct LossesAnswer: Codable, Sendable {
    /// Those that nobody has accepted, the oldest first.
    package let losses: [Loss]
    package let accepted: [Loss]
    /// Whether `unreached` and `repairing` are empty.
    package let isComplete: Bool
    /// Members that may know of more.
    package let unreached: [String]
    /// Nodes that cannot tell yet whether their damage is a loss.
    package let repairing: [String]
}

/// The answer of `POST /admin/v1/losses/accept`.
package struct AcceptedLossesAnswer: Codable, Sendable {
    /// The losses as they were before.
    package let losses: [Loss]
    /// Members that learn of it later.
    package let unreached: [String]
}

/// The admin resources that list and accept losses.
struct LossResources: Sendable {
    private struct Acceptance: Decodable {
        let ids: [String]
    }

    let exchange: LossExchange

    func add(to router: Router<ResourceContext>) {
        router.get("/admin/v1/losses") { _, _ in AdminResources.json(await list()) }
        router.post("/admin/v1/losses/accept") { request, context in
            try await AdminResources.refusing {
                let body: Acceptance = try await AdminResources.body(Acceptance.self, of: request, context)
                return AdminResources.json(try await accept(body.ids))
            }
        }
    }

    private func list() async -> LossesAnswer {
        // First, because a repair records its loss before it ends.
        let statuses: [NodeStatus] = await exchange.control.statuses()
        let failed: [NodeID] = await exchange.compare(with: statuses.filter(\.isAnswer).map(\.id))
        let members: [NodeStatus] = statuses.filter { $0.standing != .none && $0.standing != .removed }
        let unreached: [String] = members.filter { !$0.isAnswer || failed.contains($0.id) }.map(\.name)
        let repairing: [String] = members.filter { $0.slotsQuarantined > 0 }.map(\.name)
        let book: LossBook = exchange.ledger.book
        return LossesAnswer(
            losses: book.open, accepted: book.accepted, isComplete: unreached.isEmpty && repairing.isEmpty,
            unreached: unreached, repairing: repairing)
    }

    private func accept(_ ids: [String]) async throws -> AcceptedLossesAnswer {
        let open: [String] = await list().losses.map(\.id)
        if let unknown = ids.first(where: { !open.contains($0) }) {
            throw AdminRefusal(
                .notFound, "NO_SUCH_LOSS",
                "no open loss has the id \(unknown.excerpt(bytesMax: 40)), so nothing was accepted. A loss gets a new "
                    + "id when it grows: see roost losses")
        }
        let accepted: [Loss] = exchange.ledger.edit { $0.accept(ids, at: Clock.wallTime) }
        guard await exchange.ledger.save() else {
            throw AdminRefusal(
                .serviceUnavailable, "OUTCOME_UNKNOWN",
                "this node cannot store the acceptance, and keeps trying: check its disk, or the loss may show again")
        }
        return AcceptedLossesAnswer(losses: accepted, unreached: await list().unreached)
    }
}
