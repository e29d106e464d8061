import Foundation
import RoostCore
import RoostServer
import RoostTransport
import Testing

/// The surroundings of a hasher in a test. Time passes only in hashes and rests, and the test can hold both.
final class PlayedMachine: @unchecked Sendable {
    // `@unchecked`: the state is protected by `condition`.

    struct Hash {
        let password: String
        let parameters: ScryptParameters
        let saltBytes: Int
        let begun: Instant
    }

    struct State {
        /// The milliseconds that each hash computes, and that it waits for a processor.
        var computing: UInt64 = 10
        var waiting: UInt64 = 10
        var arePeopleTalking = true
        /// The hashes with these numbers do not end. The first hash has number 0.
        var heldHashes = 0..<0
        var holdsRests = false

        /// The hashes that have begun.
        var hashes: [Hash] = []
        /// How often the hasher has asked for the number of messages.
        var questions = 0
        var now = Instant.zero + .seconds(1000)
        var processorTime = Instant.zero
    }

    private let condition = NSCondition()
    private var state = State()

    /// Reads or changes the state.
    func with<Value>(_ body: (inout State) -> Value) -> Value {
        with(once: { _ in true }, body)
    }

    private func with<Value>(once isDue: (State) -> Bool, _ body: (inout State) -> Value) -> Value {
        condition.lock()
        defer { condition.unlock() }
        while !isDue(state) { condition.wait() }
        condition.broadcast()
        return body(&state)
    }

    /// The time between the end of the hash with this number and the start of the next one.
    func rest(after number: Int) -> TimeSpan? {
        let state = with { $0 }
        guard number + 1 < state.hashes.count else { return nil }
        let end = state.hashes[number].begun + .milliseconds(state.computing + state.waiting)
        return state.hashes[number + 1].begun.since(end)
    }

    /// Runs `body` with a hasher on this machine, then stops the hasher.
    func run(atOnce: Int = 1, waitingMax: Int = 8, _ body: (PasswordHasher) async throws -> Void) async throws {
        var surroundings = HashingSurroundings()
        surroundings.hash = { self.hash($0, $1, $2) }
        surroundings.now = { self.with { $0.now } }
        surroundings.processorTime = { self.with { $0.processorTime } }
        surroundings.sleep = { span in
            self.with(once: { !$0.holdsRests }, { $0.now = $0.now + span })
        }
        let hasher = PasswordHasher(atOnce: atOnce, waitingMax: waitingMax, cost: 9, in: surroundings) {
            self.with { state in
                state.questions += 1
                return state.arePeopleTalking ? state.questions : 0
            }
        }
        do {
            try await body(hasher)
        } catch {
            Issue.record(error)
        }
        with { ($0.heldHashes, $0.holdsRests) = (0..<0, false) }
        try await hasher.stop()
    }

    private func hash(_ parameters: ScryptParameters, _ password: [UInt8], _ salt: [UInt8]) -> [UInt8] {
        let number = with { state in
            let text = String(decoding: password, as: UTF8.self)
            state.hashes.append(Hash(password: text, parameters: parameters, saltBytes: salt.count, begun: state.now))
            return state.hashes.count - 1
        }
        with(
            once: { !$0.heldHashes.contains(number) },
            { state in
                state.now = state.now + .milliseconds(state.computing + state.waiting)
                state.processorTime = state.processorTime + .milliseconds(state.computing)
            })
        return SHA256.hash(password + salt)
    }
}
