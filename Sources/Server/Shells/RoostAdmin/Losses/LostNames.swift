import NIOCore
import RoostCore
import RoostOverview
import RoostRing

/// Tells whether a free name may have belonged to a lost account, in this region or in another.
package struct LostNames: Sendable {
    private static let topic = Topic<String, Bool>("lost-name", .json, .json, timeout: .seconds(2))

    private let exchange: LossExchange

    package init(_ exchange: LossExchange) {
        self.exchange = exchange
        exchange.control.regionCalls.answer(Self.topic) { [self] text in
            guard let name = UserName(text) else { return false }
            return await isLostHere(name)
        }
    }

    package func contains(_ name: UserName) async -> Bool {
        if await isLostHere(name) { return true }
        let calls: RegionCalls = exchange.control.regionCalls
        let answers = RegionCalls.each(calls.others) { try await calls.ask($0, Self.topic, name.text) }
        // A region with an older release refuses the question. One that is cut off stops the sign-up anyway.
        for await case (_, .success(true)) in answers { return true }
        return false
    }

    private func isLostHere(_ name: UserName) async -> Bool {
        let losses: [Loss] = await exchange.openLosses()
        guard !losses.isEmpty, let slots = await exchange.control.record()?.slotCount else { return false }
        return losses.contains { $0.lost.holds(name, in: slots.slot(of: Address(name))) }
    }
}
