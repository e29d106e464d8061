import NIOCore
import RoostAPI
import RoostCore
import RoostOverview
import RoostRing
import RoostTransport

/// Tells whether a free name may have belonged to a lost account, in this region or in another.
package struct LostNames: Sendable {
    private static let topic = Topic<String, Bool>("lost-name", .json, .json, timeout: .seconds(4))

    private let exchange: LossExchange

    package init(_ exchange: LossExchange) {
        self.exchange = exchange
        exchange.control.regionCalls.answer(Self.topic) { [self] text in
            guard let name = UserName(text) else { return false }
            if await isLostHere(name) { return true }
            guard await exchange.hasAsked else { throw Denial.retry("its node has not reached the others yet") }
            return false
        }
    }

    /// Throws if a region cannot say. Release 0.7 records no losses, so its refusal is a no.
    package func contains(_ name: UserName) async throws(Denial) -> Bool {
        if await isLostHere(name) { return true }
        let calls: RegionCalls = exchange.control.regionCalls
        let answers = RegionCalls.each(calls.others) { try await calls.ask($0, Self.topic, name.text) }
        for await (region, answer) in answers {
            switch answer {
            case .success(let isLost): if isLost { return true }
            case .failure(let refusal) where RegionCalls.isUnknownToOldRelease(refusal): continue
            case .failure:
                // The refusal has addresses of nodes, which are not for strangers.
                throw Denial(
                    .unavailable, .unavailable,
                    "region \(region.name) cannot say whether the name is free: retry in 2 s",
                    retryS: 2)
            }
        }
        return false
    }

    private func isLostHere(_ name: UserName) async -> Bool {
        let losses: [Loss] = await exchange.openLosses()
        guard !losses.isEmpty, let slots = await exchange.control.record()?.slotCount else { return false }
        return losses.contains { $0.lost.holds(name, in: slots.slot(of: Address(name))) }
    }
}
