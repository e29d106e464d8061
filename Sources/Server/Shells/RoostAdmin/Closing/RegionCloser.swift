import NIOCore
import RoostAPI
import RoostCore
import RoostRing

/// The answer of `POST /admin/v1/regions/close`, and of its plan.
package struct ClosingAnswer: Codable, Sendable {
    /// What only the closing region had when the pass came to it.
    package var found: RegionStock
    /// Whether the region can be switched off.
    package let closed: Bool
}

/// Empties a region in passes. It keeps no position: each pass looks at everything, so an empty one is the check.
struct RegionCloser: Sendable {
    struct Request: Decodable, Sendable {
        let name: String
        let into: String
    }

    private struct Order: Codable, Sendable {
        let region: String
        /// `nil` opens the region again.
        let entry: Closings.Entry?
    }

    /// Throws unless all nodes obey a closing. The question is whether this region is the one to close.
    private static let check = Topic<Bool, Void>("closing-check", .json, .emptyObject, timeout: .seconds(60))
    private static let note = Topic<Order, Void>("closing-note", .json, .emptyObject, timeout: .seconds(60))
    /// Between the nodes of a region.
    private static let settle = Topic<Void, Void>("closing", .nothing, .nothing, timeout: .seconds(30))
    private static let cancelled: Denial = .badAdminRequest("somebody has cancelled the closing")

    private let control: any NodeControl

    private var calls: RegionCalls { control.regionCalls }

    init(accounts: LostAccounts, losses: LossExchange) {
        control = losses.control
        control.questions.answer(Self.settle) { [self] in try await control.closingGate.settle() }
        calls.answer(Self.note) { [self] in try await take($0) }
        calls.answer(ClosingPage.registers) { [self] in try await page($0, of: try await accounts.walk()) }
        calls.answer(ClosingPage.arrivals) { [self] question in
            let (wholes, next): ([Address], Int?) = try await accounts.walk().page(at: question.cursor)
            let closing: ClusterID = try question.partner(in: calls).id
            return ClosingPage(found: try await .moving(wholes, from: control.registers, to: closing), next: next)
        }
        calls.answer(Self.check) { [self] isClosing in
            try await settleMembers()
            guard isClosing, await !losses.openLosses().isEmpty else { return }
            throw Denial(.conflict, "OPEN_LOSS", "its open losses would be forgotten: see roost losses there")
        }
        MovedCopySearch(control: control).answer(with: accounts)
    }

    func plan(_ request: Request) async throws -> ClosingAnswer {
        let (source, target): (Region, Region) = try await prepare(request)
        return ClosingAnswer(found: try await pass(from: source, to: target, moves: false), closed: false)
    }

    /// Makes one pass.
    func close(_ request: Request) async throws -> ClosingAnswer {
        let (source, target): (Region, Region) = try await prepare(request)
        do {
            try await spread(Closings.Entry(into: target.name, isEmpty: false), of: source)
            var found = RegionStock()
            // Before the pass, which then finds each move that has ended.
            for other in try await control.ring().regions.active where other.id != source.id {
                found = try await found + sum(ClosingPage.arrivals, of: other, partner: source, moves: false)
            }
            found = try await found + pass(from: source, to: target, moves: true)
            let isClosed: Bool = found == RegionStock()
            if isClosed { try await spread(Closings.Entry(into: target.name, isEmpty: true), of: source) }
            return ClosingAnswer(found: found, closed: isClosed)
        } catch let refusal as Denial where refusal.isTemporary {
            throw Denial.retry("\(refusal.text). Keep region \(source.name) running, and run this command again")
        }
    }

    func cancel(_ name: String) async throws { try await spread(nil, of: try await region(name)) }

    /// What the unlink of a region that answers would lose, as a sentence.
    func warning(about name: String) async -> String? {
        do {
            let source: Region = try await region(name)
            guard try await calls.isUpgraded(source),
                let own = try await control.ring().region
            else { return nil }
            let into: String = try await Closings(in: control.registers)[source.id]?.into ?? own.name
            let found: RegionStock = try await pass(from: source, to: try await region(into), moves: false)
            guard !found.isEmpty else { return nil }
            return "Region \(name) would take \(found.text) with it. To keep them: "
                + "roost region close \(name) --into \(into)"
        } catch {
            // The unlink is refused anyway.
            return nil
        }
    }

    // MARK: Asking

    private func region(_ name: String) async throws -> Region {
        let record: EpochRecord = try await control.ring()
        guard let region = record.regions.active.first(where: { $0.name == name }) else {
            throw Denial.noRegion(name, in: record)
        }
        return region
    }

    private func prepare(_ request: Request) async throws -> (source: Region, target: Region) {
        let (source, target): (Region, Region) = (try await region(request.name), try await region(request.into))
        guard source.id != target.id else {
            throw Denial.badAdminRequest("a region cannot move into itself: name another one with --into")
        }
        let active: [Region] = try await control.ring().regions.active
        try Self.requireNoOther(than: source, among: active, in: try await Closings(in: control.registers))
        for region in active {
            guard try await calls.isUpgraded(region) else {
                throw Self.outdated("a node of region \(region.name)")
            }
            try await calls.ask(region, Self.check, region.id == source.id)
        }
        // Release 0.7 would serve a group that has left, and would not deliver a backlog that has arrived.
        for region in [source, target] where try await !calls.keepsBacklogs(region) {
            throw Denial(
                .conflict, "UNSUPPORTED_VERSION",
                "region \(region.name) has an older cluster version: run roost upgrade finalize there first")
        }
        return (source, target)
    }

    private func spread(_ entry: Closings.Entry?, of source: Region) async throws {
        for region in RegionPlan.order(of: try await control.ring().regions) {
            try await calls.ask(region, Self.note, Order(region: source.name, entry: entry))
        }
    }

    private func pass(from source: Region, to target: Region, moves: Bool) async throws -> RegionStock {
        try await sum(ClosingPage.registers, of: source, partner: target, moves: moves)
            + sum(ClosingPage.files, of: target, partner: source, moves: moves)
    }

    private func sum(_ topic: Topic<ClosingPage.Question, ClosingPage>, of asked: Region, partner: Region, moves: Bool)
        async throws -> RegionStock
    {
        var (found, next): (RegionStock, Int?) = (RegionStock(), 0)
        while let cursor = next {
            let question = ClosingPage.Question(partner: "\(partner.id)", cursor: cursor, moves: moves)
            let page: ClosingPage = try await calls.ask(asked, topic, question)
            (found, next) = (found + page.found, page.next)
        }
        return found
    }

    // MARK: Answering

    private func take(_ order: Order) async throws {
        let source: Region = try await region(order.region)
        let active: [Region] = try await control.ring().regions.active
        try await control.registers.update(Closings.self, key: Closings.key) { stored in
            var closings: Closings = stored ?? Closings()
            // Two closings at once meet in the same first region.
            if order.entry != nil { try Self.requireNoOther(than: source, among: active, in: closings) }
            if order.entry?.isEmpty == true, closings[source.id] == nil { throw Self.cancelled }
            closings[source.id] = order.entry
            stored = closings
        }
        let isClosed: Bool = order.entry?.isEmpty == true
        try await KnownClusters.change(in: control.registers) { $0.set(source.origin, isClosed: isClosed) }
        if order.entry != nil { try await settleMembers() }
    }

    /// Waits for the requests that have passed a member's gate so far.
    private func settleMembers() async throws {
        let members: [Member] = try await control.ring().members
        let replies: [NodeID: NodeQuestions.Reply<Void>] = await control.questions.ask(
            all: members.map(\.id), Self.settle, ())
        for member in members {
            switch replies[member.id] {
            case .answered: continue
            case .unsupported: throw Self.outdated(member.name)
            default: throw Denial.retry("\(member.name) does not answer, and a closing needs all nodes")
            }
        }
    }

    private func page(_ question: ClosingPage.Question, of walk: AccountWalk) async throws -> ClosingPage {
        let (wholes, next): ([Address], Int?) = try await walk.page(at: question.cursor)
        let rewind: Restoration? = RingTable(try await control.ring()).rewind
        if question.moves, try await Closings(in: control.registers)[calls.own] == nil { throw Self.cancelled }
        let target: Region = try question.partner(in: calls)
        let generation: UInt64? = try await calls.ask(target, RegionDesk.describe, ()).groupGeneration
        let evacuation = RegionEvacuation(
            registers: control.registers(isGated: false), from: calls.own, to: target.id, rewind: rewind,
            targetGeneration: generation, movingUntil: question.end(after: .seconds(120)))
        let lists: RegionStock = question.cursor == 0 ? try await evacuation.takeLists() : RegionStock()
        return ClosingPage(found: try await evacuation.take(wholes) + lists, next: next)
    }

    private static func requireNoOther(than source: Region, among active: [Region], in closings: Closings) throws {
        for other in active where other.id != source.id && closings[other.id] != nil {
            throw Denial.closing(other.name)
        }
    }

    private static func outdated(_ node: String) -> Denial {
        Denial(.conflict, "UNSUPPORTED_VERSION", "\(node) runs release 0.7, which cannot move groups: upgrade it first")
    }
}
