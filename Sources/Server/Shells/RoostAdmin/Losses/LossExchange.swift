import RoostAPI
import RoostControl
import RoostCore
import RoostMembership
import RoostOverview
import RoostRing
import RoostTransport
import ServiceLifecycle

/// Keeps the nodes' records of losses equal. It needs neither the log nor a majority, and no backup contains its data.
package actor LossExchange: Service {
    /// A question and its answer. Each carries one entry that the other side lacks.
    private struct Offer: Codable, Sendable {
        let versions: LossBook.Versions
        let news: Loss?
    }

    /// The nodes that have not told their losses.
    struct Untold: Sendable {
        var silent: [NodeID] = []
        /// Their release records no losses, so they cannot tell whether they have any.
        var outdated: [NodeID] = []
    }

    private enum Outcome {
        case shared, silent, outdated
    }

    private static let topic = Topic<Offer, Offer>("losses", .json, .json)
    private static let roundsMax: Int = 256
    /// A node that joins must have the losses before the one that it replaces has left.
    private static let pause: Duration = .milliseconds(200)

    let ledger: LossLedger

    /// When a loss of registers was last found or accepted, as far as this node knows; 0 for never.
    package var registersLostAt: WallTime {
        // An accepted loss no longer says what it has taken.
        ledger.book.losses.filter { $0.reach != .otherRegions }
            .compactMap { $0.acceptedAtMs ?? ($0.lost.mayUndoChanges ? $0.lastFoundAtMs : nil) }.max() ?? 0
    }

    let control: any NodeControl
    /// This node's versions at the end of its last exchange with each node.
    private var shared: [NodeID: LossBook.Versions] = [:]
    /// Whether most members have told their losses since the start.
    private(set) var hasAsked: Bool = false

    package init(ledger: LossLedger, control: any NodeControl) {
        (self.ledger, self.control) = (ledger, control)
        control.questions.answer(Self.topic) { theirs in
            if let news = theirs.news {
                ledger.edit { $0.take(news) }
                await ledger.save()
            }
            let book: LossBook = ledger.book
            return Offer(versions: book.versions, news: book.news(for: theirs.versions))
        }
    }

    /// Spreads and stores changes, and spreads them once more at the end.
    package nonisolated func run() async throws {
        let saving = Task {
            while true {
                await ledger.save()
                await spread()
                try await Task.sleep(for: ledger.book.open.isEmpty ? .seconds(2) : Self.pause)
            }
        }
        try await keep([saving, Task { for await _ in ledger.changes { await spread() } }])
        await spread()
    }

    /// Records a loss that an operator's request has found, and tells the other members.
    @discardableResult
    func record(_ lost: LostData, cause: String) async throws(Denial) -> Loss {
        let new = Loss(
            key: LossLedger.newKey(), cause: cause, node: control.local.name, nodeID: control.local.id.description,
            at: WallClock.now)
        let loss: Loss = ledger.edit { $0.record(lost, in: new) }
        try await publish()
        return loss
    }

    /// Stores the record, and tells the other members.
    func publish() async throws(Denial) {
        guard await ledger.save() else { throw .retry("this node cannot store the loss: check its disk") }
        await spread()
    }

    /// Gives the book to the nodes that may lack a part of it, also to those that wait to join.
    func spread() async {
        let versions: LossBook.Versions = ledger.book.versions
        guard !versions.isEmpty else { return }
        let nodes: [NodeID] = await control.read { $0.members.filter(\.status.isPresent).map(\.description.id) }
        shared = shared.filter { nodes.contains($0.key) }
        await compare(with: nodes.filter { shared[$0] != versions })
    }

    /// The open losses. After a start it first asks the members, who may have found some meanwhile.
    package func openLosses() async -> [Loss] {
        if !hasAsked, let members = await control.record()?.members {
            hasAsked = await 2 * compare(with: members.map(\.id)).silent.count < members.count
        }
        return ledger.book.open
    }

    /// Exchanges entries with these nodes.
    @discardableResult
    func compare(with nodes: [NodeID]) async -> Untold {
        let tasks: [(NodeID, Task<Outcome, Never>)] = nodes.filter { $0 != control.local.id }.map { node in
            (node, Task { await exchange(with: node) })
        }
        var untold = Untold()
        for (node, task) in tasks {
            switch await task.value {
            case .shared: break
            case .outdated: untold.outdated.append(node)
            case .silent: untold.silent.append(node)
            }
        }
        return untold
    }

    private func exchange(with node: NodeID) async -> Outcome {
        var news: Loss?
        for _ in 0..<Self.roundsMax {
            let ours = Offer(versions: ledger.book.versions, news: news)
            switch await control.questions.ask(node, Self.topic, ours) {
            case .silent, .unreadable: return .silent
            case .unsupported:
                // It is asked again by each survey, and gets the book that way after its upgrade.
                shared[node] = ours.versions
                return .outdated
            case .answered(let theirs):
                if let found = theirs.news { ledger.edit { $0.take(found) } }
                let book: LossBook = ledger.book
                news = book.news(for: theirs.versions)
                guard news == nil, theirs.news == nil else { continue }
                shared[node] = book.versions
                return .shared
            }
        }
        return .silent
    }
}
