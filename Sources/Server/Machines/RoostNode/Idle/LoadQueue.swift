import DequeModule
import RoostCore
import RoostMessages
import RoostServerCore

/// A user, group or claim, with its slot.
package struct Whole: Hashable, Sendable {
    let address: Address
    let slot: Slot

    package init(of address: Address, in slot: Slot) {
        (self.address, self.slot) = (address.whole, slot)
    }
}

/// An event that needs accounts in memory.
package enum HeldEvent: Sendable {
    case message(PeerMessage, from: NodeID)
    case clean(segment: UInt32, [StoredRecord])
    case reportWaiting(Address)
    case expire(Address)
    /// The shell will look at the account in a moment.
    case inspect(Address)
}

/// Events that wait for idle accounts, and the reads that bring these back.
///
/// Events about one account keep their order. An event about several may be overtaken, so that a large group's idle
/// members do not delay its active ones.
package struct LoadQueue: Sendable {
    private static let bytesMax: Int = 64 << 20
    /// The answers to these reads may come between two polls. Events about several accounts get only a part.
    private static let readsMax: Int = 48
    private static let bulkReadsMax: Int = 24
    static let attemptsMax: Int = 8

    private struct Held: Sendable {
        let event: HeldEvent
        let wholes: [Whole]
        let bytes: Int
        var missing: Int
        var hasFailed: Bool = false
    }

    private struct Load: Sendable {
        var events: [UInt64] = []
        var isReading: Bool = false
        var attempts: Int = 0
    }

    private var held: [UInt64: Held] = [:]
    private var lastNumber: UInt64 = 0
    private var bytes: Int = 0
    private var ready: Deque<UInt64> = []
    private var loads: [Whole: Load] = [:]
    private var urgent: Deque<Whole> = []
    private var bulk: Deque<Whole> = []
    private var reads: Int = 0
    /// How many events need each account, and how many of them need no other.
    private var needs: [Address: (all: Int, ordered: Int)] = [:]
    /// Whether the event in progress comes from this queue.
    var isResuming: Bool = false

    package init() {}

    var hasReady: Bool { !ready.isEmpty }

    func isNeeded(_ whole: Address) -> Bool { needs[whole] != nil }

    func isLoading(_ whole: Whole) -> Bool { loads[whole] != nil }

    /// Whether a new event about an account must wait for earlier ones.
    package func hasEarlier(about whole: Address) -> Bool { !isResuming && needs[whole]?.ordered ?? 0 > 0 }

    /// Holds an event until the idle ones among its accounts are loaded. A full queue drops messages like a broken
    /// link: gateways ask again, and the owners compare their copies. The other events have limits at their sources.
    package mutating func hold(_ event: HeldEvent, about wholes: [Whole], idle: [Whole]) {
        var size: Int = 256 + 64 * wholes.count
        if case .message(let message, _) = event {
            guard bytes < LoadQueue.bytesMax else { return }
            size += message.payloadBytes
        }
        lastNumber += 1
        bytes += size
        held[lastNumber] = Held(event: event, wholes: wholes, bytes: size, missing: idle.count)
        count(wholes, times: 1)
        if idle.isEmpty { ready.append(lastNumber) }
        for whole in idle {
            if wholes.count == 1 { urgent.append(whole) } else if loads[whole] == nil { bulk.append(whole) }
            loads[whole, default: Load()].events.append(lastNumber)
        }
    }

    /// The next account that could be read now.
    package mutating func takeWanted() -> Whole? {
        while reads < LoadQueue.readsMax,
            let whole = urgent.popFirst() ?? (reads < LoadQueue.bulkReadsMax ? bulk.popFirst() : nil)
        {
            if loads[whole]?.isReading == false { return whole }
        }
        return nil
    }

    mutating func beganReading(_ whole: Whole) {
        reads += 1
        loads[whole]?.isReading = true
        loads[whole]?.attempts += 1
    }

    mutating func endedReading(_ whole: Whole) {
        reads -= 1
        loads[whole]?.isReading = false
    }

    /// Tries an account again if events wait for it, or gives them up.
    mutating func retry(_ whole: Whole) {
        guard let load = loads[whole], !load.isReading else { return }
        guard load.attempts >= LoadQueue.attemptsMax else { return urgent.append(whole) }
        for number in load.events { held[number]?.hasFailed = true }
        finish(whole)
    }

    /// Ends the wait for an account.
    package mutating func finish(_ whole: Whole) {
        for number in loads.removeValue(forKey: whole)?.events ?? [] {
            held[number]?.missing -= 1
            if held[number]?.missing == 0 { ready.append(number) }
        }
    }

    /// Gives up the messages of a node that has restarted.
    mutating func dropMessages(from peer: NodeID) {
        for (number, one) in held {
            if case .message(_, from: peer) = one.event { held[number]?.hasFailed = true }
        }
    }

    package mutating func takeReady() -> (event: HeldEvent, hasFailed: Bool)? {
        guard let number = ready.popFirst(), let one = held.removeValue(forKey: number) else { return nil }
        bytes -= one.bytes
        count(one.wholes, times: -1)
        return (one.event, one.hasFailed)
    }

    private mutating func count(_ wholes: [Whole], times: Int) {
        for whole in wholes {
            let (all, ordered): (Int, Int) = needs[whole.address] ?? (0, 0)
            needs[whole.address] = all + times == 0 ? nil : (all + times, ordered + (wholes.count == 1 ? times : 0))
        }
    }
}
