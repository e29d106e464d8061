/// A set of message numbers, stored as runs. Merging is a union: order and repetition do not matter.
public struct NumberRuns: Equatable, Sendable {
    /// A run of consecutive numbers.
    public struct Run: Equatable, Sendable {
        /// The first number.
        public let from: StreamNumber
        /// The last number.
        public let upTo: StreamNumber

        /// Creates a run; `nil` if it starts at 0, or ends below its start or above the highest number.
        public init?(from: StreamNumber, upTo: StreamNumber) {
            guard from > 0, from <= upTo, upTo <= .highest else { return nil }
            self.from = from
            self.upTo = upTo
        }
    }

    /// The maximum number of runs. If there are more, the lowest are dropped: they were reported longest ago.
    public static let runsMax = 256

    /// The runs, ascending and with gaps between them.
    public private(set) var runs: [Run] = []

    /// The empty set.
    public init() {}

    /// Creates a set from runs.
    public init(_ runs: some Sequence<Run>) {
        for run in runs { insert(run) }
    }

    /// Whether the set is empty.
    public var isEmpty: Bool { runs.isEmpty }

    /// The count of numbers in the set.
    public var count: UInt64 {
        // The runs do not overlap, so the sum cannot overflow.
        runs.reduce(0) { $0 + $1.upTo.count(after: $1.from.previous) }
    }

    /// The count of numbers in the set above a given one.
    public func remaining(above number: StreamNumber) -> UInt64 {
        var rest = self
        rest.remove(upTo: number)
        return rest.count
    }

    /// Whether the set contains a number.
    public func contains(_ number: StreamNumber) -> Bool {
        runs.contains { $0.from <= number && number <= $0.upTo }
    }

    /// Adds a run. Returns `false` if the set has not changed.
    @discardableResult
    public mutating func insert(_ run: Run) -> Bool {
        let before = runs
        let touched = runs.filter { $0.from <= run.upTo.next && $0.upTo.next >= run.from }
        guard
            let whole = Run(
                from: min(run.from, touched.first?.from ?? run.from),
                upTo: max(run.upTo, touched.last?.upTo ?? run.upTo))
        else { return false }
        runs.removeAll { $0.from >= whole.from && $0.upTo <= whole.upTo }
        runs.insert(whole, at: runs.firstIndex { $0.from > whole.from } ?? runs.count)
        if runs.count > NumberRuns.runsMax { runs.removeFirst(runs.count - NumberRuns.runsMax) }
        return runs != before
    }

    /// Adds all numbers of another set. Returns `false` if this set has not changed.
    public mutating func formUnion(_ other: NumberRuns) -> Bool {
        var hasGrown = false
        for run in other.runs where insert(run) { hasGrown = true }
        return hasGrown
    }

    /// Removes all numbers up to and including this one.
    public mutating func remove(upTo number: StreamNumber) {
        guard let first = runs.first, first.from <= number else { return }
        runs = runs.compactMap { run in
            run.upTo <= number ? nil : Run(from: max(run.from, number.next), upTo: run.upTo)
        }
    }
}
