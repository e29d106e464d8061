import RoostCore
import RoostRegisters
import Synchronization

/// Keeps a node from creating anything in a region that closes, and from changing what moves without a fence.
///
/// Each such request reads ``Closings``. So no node can miss a closing, and a cluster without regions pays nothing.
package final class ClosingGate: Sendable {
    private struct State {
        var next: UInt64 = 0
        var open: Set<UInt64> = []
    }

    private static let records: Set<StoredKind> = [
        .invitation, .invitations, .reports, .signOn, .signOnUser, .groupSettings,
    ]

    private let state: Mutex<State> = Mutex(State())

    package init() {}

    /// Runs `work`, which performs the request, unless that would write to a closing region.
    package func pass(_ request: RegisterRequest, in registers: any RegisterService, _ work: () async -> RegisterAnswer)
        async -> RegisterAnswer
    {
        guard let own = registers.ownRegion else { return await work() }
        let isRecord: Bool = request.address.storedKind.map(Self.records.contains) == true
        let answer: RegisterAnswer? =
            switch request {
            case .change(let name, .account(.create)): await pass(to: own, orHomeOf: name, in: registers, work)
            case .change(let handle, _) where handle.kind == .claim:
                await pass(to: own, orHomeOf: handle, in: registers, work)
            case .change(_, .group(.create)): await pass(to: own, in: registers, work)
            case .change where isRecord: await pass(to: own, in: registers, work)
            case .inRegion(let region, _, _?) where isRecord: await pass(to: region, in: registers, work)
            case .inRegion(_, _, .home(.leave(let region))?): await pass(to: region, in: registers, work)
            default: await work()
            }
        return answer ?? .unavailable
    }

    /// Runs `work`; `nil` if the region or the address's home closes, or if nobody can tell.
    package func pass<Value>(
        to region: ClusterID, orHomeOf whole: Address? = nil, in registers: any RegisterService,
        _ work: () async -> Value
    ) async -> Value? {
        let ticket: UInt64 = state.withLock { state in
            state.next += 1
            state.open.insert(state.next)
            return state.next
        }
        defer { state.withLock { _ = $0.open.remove(ticket) } }
        do {
            let closings: Closings = try await Closings(in: registers)
            var closing: Closings.Entry? = closings[region]
            for other in registers.otherRegions where closing == nil && closings[other] != nil {
                if let whole, try await registers.leads(whole, to: other) { closing = closings[other] }
            }
            if let closing {
                ClosingRefusal.note(closing)
                return nil
            }
        } catch {
            return nil
        }
        return await work()
    }

    /// Returns when all requests have ended that began before this call.
    package func settle() async throws {
        let earlier: Set<UInt64> = state.withLock { $0.open }
        while state.withLock({ !$0.open.isDisjoint(with: earlier) }) { try await Task.sleep(for: .milliseconds(10)) }
    }
}
