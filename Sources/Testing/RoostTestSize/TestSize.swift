import Foundation

/// How much work the tests of this run do.
package enum TestSize {
    /// Whether `Tests/run --long` asks for full sizes and all seeds.
    package static let isLong: Bool = ProcessInfo.processInfo.environment["ROOST_LONG"] != nil

    /// The repetitions of a test that computes a lot: the first of every seven, or all of them with `--long`.
    package static func sample<Case>(_ all: some Sequence<Case>) -> [Case] {
        all.enumerated().filter { isLong || $0.offset.isMultiple(of: 7) }.map(\.element)
    }

    /// The seeds of a test that is slow only without the optimizer: a sample in a draft, otherwise all of them.
    package static func seeds<Seed>(_ all: some Sequence<Seed>) -> [Seed] {
        #if DEBUG
            sample(all)
        #else
            Array(all)
        #endif
    }
}
