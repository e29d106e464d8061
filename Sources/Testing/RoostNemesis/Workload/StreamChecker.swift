import RoostCore

/// Compares the messages that arrive on one stream with those that were sent. It stores only the highest number and the
/// gaps below it.
package struct StreamChecker {
    /// The meaning of an arrival.
    package enum Arrival: Equatable {
        /// The next one.
        case inOrder
        /// It had arrived before: a client with a watermark discards it.
        case again
        /// It arrived after a message with a higher number.
        case misordered
        /// Messages before it have not arrived.
        case early(missing: Int)
        /// The message was never sent.
        case neverWritten
    }

    /// The highest number that has arrived.
    package private(set) var highest: StreamNumber = 0
    /// Lower numbers that have not arrived.
    package private(set) var missing: Set<StreamNumber> = []

    /// Creates a checker for a new stream.
    package init() {}

    /// Records the arrival of `number` and returns its meaning.
    package mutating func arrived(_ number: StreamNumber, writtenUpTo: StreamNumber) -> Arrival {
        guard number >= 1, number <= writtenUpTo else { return .neverWritten }
        guard number > highest else { return missing.remove(number) == nil ? .again : .misordered }
        let count = highest.distance(to: number) - 1
        if count > 0 { missing.formUnion(highest.next..<number) }
        highest = number
        return count == 0 ? .inOrder : .early(missing: count)
    }

    /// How many numbers up to this one have not arrived.
    package func lost(upTo: StreamNumber) -> Int {
        missing.count { $0 <= upTo } + Int(upTo.count(after: highest))
    }
}
