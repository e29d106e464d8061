import RoostAPI
import RoostCore
import RoostServer
import RoostTransport
import Synchronization
import Testing

@Suite("Who waits for a password hash")
struct HashingOrderTests {
    private let machine = PlayedMachine()
    private let answers = Answers()

    /// The outcomes of the requests that run in the background.
    private final class Answers: Sendable {
        let served = Mutex<[UInt32]>([])
        let refused = Mutex<[UInt32]>([])
    }

    private var served: [UInt32] { answers.served.withLock { $0 } }
    private var refused: [UInt32] { answers.refused.withLock { $0 } }
    private var begun: [String] { machine.with { $0.hashes.map(\.password) } }

    /// Sends wrong passwords, one after the other. A client's password is its number.
    private func guess(_ client: UInt32, times: Int = 1, at hasher: PasswordHasher) async throws {
        let password = try #require(Password("\(client)"))
        for _ in 0..<times { _ = try await hasher.matches(password, nil, for: .address(IPAddress(ipv4: client))) }
    }

    /// Sends wrong passwords at once, and does not wait for the answers.
    private func start(_ client: UInt32, times: Int = 1, at hasher: PasswordHasher) {
        for _ in 0..<times {
            Task {
                do {
                    try await guess(client, at: hasher)
                    answers.served.withLock { $0.append(client) }
                } catch {
                    answers.refused.withLock { $0.append(client) }
                }
            }
        }
    }

    /// Throws after a minute or more.
    private func wait(sourceLocation: SourceLocation = #_sourceLocation, until isDone: () -> Bool) async throws {
        for _ in 0..<12_000 {
            if isDone() { return }
            try await Task.sleep(for: .milliseconds(5))
        }
        try #require(
            isDone(), "begun: \(begun), served: \(served), refused: \(refused)", sourceLocation: sourceLocation)
    }

    @Test func `an unknown user costs the same hash as a known one`() async throws {
        try await machine.run { hasher in
            let (right, wrong) = (try #require(Password("right")), try #require(Password("wrong")))
            let record = try await hasher.record(of: right, for: .address(IPAddress(ipv4: 1)))
            #expect(try await !hasher.matches(wrong, record, for: .address(IPAddress(ipv4: 2))))
            #expect(try await !hasher.matches(wrong, nil, for: .address(IPAddress(ipv4: 3))))
            let hashes = machine.with { $0.hashes }
            try #require(hashes.count == 3)
            #expect(hashes[2].parameters == hashes[1].parameters && hashes[2].saltBytes == hashes[1].saltBytes)
        }
    }

    @Test func `requests beyond the queue are refused, and all after the stop`() async throws {
        machine.with { $0.heldHashes = 0..<100 }
        try await machine.run(waitingMax: 1) { hasher in
            for client in 1...6 as ClosedRange<UInt32> { start(client, at: hasher) }
            try await wait { refused.count + begun.count + hasher.waitingCount == 6 }
            #expect(refused.count == 4)
            await #expect(throws: PasswordServiceError.overloaded(limit: 2)) { try await guess(7, at: hasher) }
            machine.with { $0.heldHashes = 0..<0 }
            try await wait { served.count == 2 }
            try await guess(8, at: hasher)
        }
        let stopped = PasswordHasher(atOnce: 1, waitingMax: 1)
        try await stopped.stop()
        await #expect(throws: PasswordServiceError.overloaded(limit: 2)) { try await guess(9, at: stopped) }
    }

    @Test func `a new client is served next, no matter how many requests wait from one address`() async throws {
        machine.with { $0.heldHashes = 0..<2 }
        try await machine.run { hasher in
            start(9, at: hasher)
            try await wait { begun.count == 1 }
            start(9, times: 39, at: hasher)
            try await wait { refused.count + begun.count + hasher.waitingCount == 40 }
            try #require(begun.count == 2 && hasher.waitingCount == 8)
            for client in 1...3 as ClosedRange<UInt32> { start(client, at: hasher) }
            try await wait { refused.count + hasher.waitingCount == 41 }
            // The flood's hash in idle time goes on, and its queue stays full.
            machine.with { $0.heldHashes = 1..<2 }
            try await wait { served.count == 4 }
            #expect(served.sorted() == [1, 2, 3, 9] && hasher.waitingCount == 8)
        }
    }

    @Test func `a device with its token is served next, although many addresses fill the queue`() async throws {
        machine.with { $0.heldHashes = 0..<1 }
        try await machine.run { hasher in
            for client in 1...20 as ClosedRange<UInt32> { start(client, at: hasher) }
            try await wait { refused.count == 11 && begun.count == 1 }
            let (password, name) = (try #require(Password("known")), try #require(UserName("ann")))
            let known = Task { try await hasher.matches(password, nil, for: .device(name, 1)) }
            try await wait { refused.count == 12 }
            machine.with { $0.heldHashes = 0..<0 }
            _ = try await known.value
            #expect(begun[1] == "known")
        }
    }

    @Test func `a device with a pass goes before a flood from many addresses, also after typing errors`() async throws {
        try await machine.run { hasher in
            let (password, name) = (try #require(Password("known")), try #require(UserName("ann")))
            for _ in 0..<3 { _ = try await hasher.matches(password, nil, for: .pass(name, 1)) }
            machine.with { $0.heldHashes = 3..<5 }
            for client in 1...20 as ClosedRange<UInt32> { start(client, at: hasher) }
            try await wait { refused.count == 11 && begun.count == 4 }
            let known = Task { try await hasher.matches(password, nil, for: .pass(name, 1)) }
            try await wait { refused.count == 12 }
            machine.with { $0.heldHashes = 0..<0 }
            _ = try await known.value
            #expect(begun[4] == "known")
        }
    }

    @Test func `a client that has mistyped twice goes before a flood`() async throws {
        try await machine.run { hasher in
            for client in [1, 9] as [UInt32] { try await guess(client, times: 2, at: hasher) }
            machine.with { $0.heldHashes = 4..<5 }
            start(9, times: 40, at: hasher)
            try await wait { refused.count == 31 && begun.count == 5 }
            start(1, at: hasher)
            try await wait { refused.count == 32 }
            machine.with { $0.heldHashes = 0..<0 }
            try await wait { served.count == 9 }
            // The flood's first waiting request was there before.
            #expect(begun[5...6].contains("1") && !refused.contains(1), "\(begun)")
        }
    }

    @Test func `of two passwords that a client sends at once, one waits for idle time`() async throws {
        machine.with { $0.heldHashes = 0..<2 }
        try await machine.run(atOnce: 2) { hasher in
            start(1, times: 2, at: hasher)
            try await wait { begun.count == 2 }
            // Only before a hash in idle time does the hasher ask for the number of messages.
            #expect(machine.with { $0.questions } == 1)
        }
    }

    @Test(
        arguments: [
            (10, 5, true, 200), (10, 5, false, 0), (10, 0, true, 0), (10, 1000, true, 400), (300, 300, true, 8000),
        ] as [(UInt64, UInt64, Bool, UInt64)])
    func `a rest follows a guess that competed for its processor while people talk`(
        computing: UInt64, waiting: UInt64, arePeopleTalking: Bool, rest: UInt64
    ) async throws {
        machine.with { ($0.computing, $0.waiting, $0.arePeopleTalking) = (computing, waiting, arePeopleTalking) }
        try await machine.run { hasher in
            try await guess(9, times: 4, at: hasher)
            // The first two may be typing errors.
            #expect((0...2).map(machine.rest) == [.seconds(0), .seconds(0), .milliseconds(rest)])
        }
    }

    @Test func `during a rest, a guesser waits and a person does not`() async throws {
        machine.with { $0.holdsRests = true }
        try await machine.run { hasher in
            try await guess(9, times: 3, at: hasher)
            start(9, at: hasher)
            try await wait { hasher.waitingCount + served.count == 1 }
            start(1, at: hasher)
            try await wait { served.contains(1) }
            #expect(served == [1] && hasher.waitingCount == 1)
        }
    }

    @Test(arguments: [([9, 9], 400), ([9, 9, 9], 1600), ([9, 9, 9, 1], 400)] as [([UInt32], UInt64)])
    func `a flood of guesses makes the rest longer, unless somebody else waits`(
        waiting: [UInt32], rest: UInt64
    ) async throws {
        try await machine.run { hasher in
            // Two mistakes put client 1 into the guesser's queue. The third guess of client 9 causes a rest.
            try await guess(1, times: 2, at: hasher)
            try await guess(9, times: 3, at: hasher)
            machine.with { $0.heldHashes = 5..<6 }
            start(9, at: hasher)
            try await wait { begun.count == 6 }
            for client in waiting { start(client, at: hasher) }
            try await wait { hasher.waitingCount == waiting.count }
            machine.with { $0.heldHashes = 0..<0 }
            try await wait { begun.count > 6 }
            #expect(machine.rest(after: 5) == .milliseconds(rest))
        }
    }
}
