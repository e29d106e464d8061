import RoostCore

/// The virtual time, the broken rules, and a running hash of all events. Two runs of a seed must have the same hash, in
/// any process. Otherwise something other than the seed has affected the machines.
package final class Journal {
    /// The kind of event. The raw value goes into the hash.
    enum Kind: UInt64, Sendable {
        case start = 1
        case crash, restart, pause, resume, cut, heal, clog, healAll, disk, clock
        case linkUp, linkDown, gossip, peer, control
        case synced, written, read, refused, cleaned
        case adopted, initialized, status, change, merged, removed
        case connect, disconnect, closed, says, hears
        case account, registerAnswer, violation
        case wiped, rotten, damaged, restored, lost
        case directoryCopied, directoryRestored, directoryRefused, cloned, claimed, setRight
        case linked
        case revoked, story
        case abroad, regionNews, home
        case checked, drain
    }

    package var now = Instant.zero
    package private(set) var violations: [Violation] = []
    private(set) var hash: UInt64 = 0xCBF2_9CE4_8422_2325
    private(set) var events = 0
    let isPrinting: Bool

    package init(isPrinting: Bool = false) { self.isPrinting = isPrinting }

    /// Adds an event to the hash. Its text is only created if it is printed.
    func note(
        _ kind: Kind, _ first: UInt64 = 0, _ second: UInt64 = 0, _ third: UInt64 = 0,
        saying text: @autoclosure () -> String
    ) {
        events += 1
        mix(now.nanoseconds)
        mix(kind.rawValue)
        mix(first)
        mix(second)
        mix(third)
        guard isPrinting else { return }
        let micros = now.nanoseconds / 1000
        print("\(micros / 1_000_000).\(String(micros % 1_000_000 + 1_000_000).dropFirst())  \(text())")
    }

    func violate(_ rule: Invariant, _ text: String) {
        note(.violation, UInt64(violations.count), saying: "VIOLATION \(rule.rawValue): \(text)")
        violations.append(Violation(rule: rule, text: text))
    }

    /// The value, or `nil` and a violation if it cannot be had.
    @discardableResult
    func require<Value>(_ value: @autoclosure () throws -> Value, _ rule: Invariant, _ text: @autoclosure () -> String)
        -> Value?
    {
        do {
            return try value()
        } catch {
            violate(rule, "\(text()): \(error)")
            return nil
        }
    }

    /// The mixing step of SplitMix64's finalizer, chained.
    private func mix(_ value: UInt64) {
        hash = (hash ^ value) &* 0xBF58_476D_1CE4_E5B9
        hash ^= hash >> 29
    }
}

/// A part that reads the time and records violations.
protocol Witness {
    var journal: Journal { get }
}

extension Witness {
    var now: Instant { journal.now }
    var violations: [Violation] { journal.violations }

    func violate(_ rule: Invariant, _ text: String) { journal.violate(rule, text) }

    /// Records a violation, and returns false.
    func reject(_ rule: Invariant, _ text: String) -> Bool {
        violate(rule, text)
        return false
    }

    func violate(_ rule: Invariant, ifAny text: String?) { if let text { journal.violate(rule, text) } }
}
