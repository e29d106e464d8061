import RoostCore
import RoostRegisters
import RoostRing
import Synchronization

/// Keeps a node from changing registers and from pushing while the cluster is being restored. An early push would
/// need the VAPID key, which may not be back yet.
final class RestorationGate: Sendable {
    private struct State {
        var isClosed: Bool = false
        var openChanges: Int = 0
        /// The push machine limits their number.
        var waiting: [CheckedContinuation<Void, Never>] = []
    }

    private let state = Mutex(State())

    var isClosed: Bool { state.withLock { $0.isClosed } }

    /// Whether the gate is closed, and every change that passed it before has ended.
    var isQuiet: Bool { state.withLock { $0.isClosed && $0.openChanges == 0 } }

    func follow(_ restoration: Restoration?) {
        let released: [CheckedContinuation<Void, Never>] = state.withLock { state in
            state.isClosed = restoration?.isUnderWay == true
            guard !state.isClosed else { return [] }
            return exchange(&state.waiting, with: [])
        }
        for waiter in released { waiter.resume() }
    }

    /// Returns when no restore is under way.
    func opened() async {
        await withCheckedContinuation { (waiter: CheckedContinuation<Void, Never>) in
            let waits: Bool = state.withLock { state in
                if state.isClosed { state.waiting.append(waiter) }
                return state.isClosed
            }
            if !waits { waiter.resume() }
        }
    }

    /// Runs `work` unless the request changes what a restore is about to replace.
    func pass(_ request: RegisterRequest, _ work: () async -> RegisterAnswer) async -> RegisterAnswer {
        guard case .change(let address, _) = request else { return await work() }
        let isCounted: Bool = state.withLock { state in
            if !state.isClosed { state.openChanges += 1 }
            return !state.isClosed
        }
        guard isCounted || address.belongsToHosts else { return .unavailable }
        let answer: RegisterAnswer = await work()
        if isCounted { state.withLock { $0.openChanges -= 1 } }
        return answer
    }
}
