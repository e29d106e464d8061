import Foundation

/// How much work the tests of this run do.
package enum TestSize {
    /// Whether `Tests/run --long` asks for full sizes and all seeds.
    package static let isLong: Bool = ProcessInfo.processInfo.environment["ROOST_LONG"] != nil

    /// The seeds of a test that computes a lot: all of them, but in a draft only the first of every seven.
    package static func seeds<Seed>(_ all: some Sequence<Seed>) -> [Seed] {
        #if DEBUG
            all.enumerated().filter { $0.offset.isMultiple(of: 7) }.map(\.element)
        #else
            Array(all)
        #endif
    }
}
