import Foundation
import RoostCore
import RoostServerCore
import RoostStorage
import Testing

/// Receives the log's messages in place of the shards, in order.
final class Inbox: @unchecked Sendable {
    // `@unchecked`: all members are protected by `condition`.

    private let condition = NSCondition()
    private var waiting: [(shard: Int, completion: LogCompletion)] = []
    private var handOvers = 0

    func deliver(_ shard: Int, _ completions: [LogCompletion]) {
        condition.lock()
        waiting += completions.map { (shard, $0) }
        handOvers += 1
        condition.broadcast()
        condition.unlock()
    }

    /// The number of deliveries.
    var handOverCount: Int {
        condition.lock()
        defer { condition.unlock() }
        return handOvers
    }

    /// Returns the next message; `nil` when none arrives within `seconds`.
    func next(within seconds: Double = patience) -> (shard: Int, completion: LogCompletion)? {
        condition.lock()
        defer { condition.unlock() }
        let deadline = Date(timeIntervalSinceNow: seconds)
        while waiting.isEmpty {
            guard condition.wait(until: deadline) else { return nil }
        }
        return waiting.removeFirst()
    }

    /// Returns the next message if it has already arrived.
    func nextNow() -> (shard: Int, completion: LogCompletion)? { next(within: 0) }

    /// Expects the result of an append as the next message.
    func appended(_ token: UInt64, sourceLocation: SourceLocation = #_sourceLocation) throws -> [LogLocation] {
        let next = try #require(self.next(), sourceLocation: sourceLocation)
        guard case .appended(token, let locations) = next.completion else {
            Issue.record("\(next) is not the answer to append \(token)", sourceLocation: sourceLocation)
            return []
        }
        return locations
    }

    /// Expects the result of a read as the next message.
    func bodies(_ token: UInt64, sourceLocation: SourceLocation = #_sourceLocation) throws -> [[UInt8]?] {
        let next = try #require(self.next(), sourceLocation: sourceLocation)
        guard case .read(token, let bodies) = next.completion else {
            Issue.record("\(next) is not the answer to read \(token)", sourceLocation: sourceLocation)
            return []
        }
        return bodies
    }
}
