import Glibc
import RoostCore
import RoostServer
import RoostTransport
import Synchronization
import Testing

@Suite("Password hashes", .serialized)
struct PasswordHasherTests {
    private static let client = LimitKey.address(IPAddress(ipv4: 1))
    private static func password(_ text: String) throws -> Password { try #require(Password(text)) }
    private static let short: Password = {
        guard let password = Password("1") else { preconditionFailure("a short password is valid") }
        return password
    }()

    @Test func `hashes match only their own password, and have different salts`() async throws {
        let hasher = PasswordHasher()
        let password = try Self.password("correct horse")
        let record = try await hasher.record(of: password, for: Self.client)
        #expect(record.costLog2 == 15)
        #expect(record.blockSize == 8)
        #expect(record.parallelism == 3)
        #expect(try await hasher.matches(password, record, for: Self.client))
        #expect(try await !hasher.matches(Self.password("correct horsf"), record, for: Self.client))
        #expect(try await !hasher.matches(Self.password(""), record, for: Self.client))
        let other = try await hasher.record(of: password, for: Self.client)
        #expect(other.salt != record.salt)
        #expect(other.hash != record.hash)
        try await hasher.stop()
    }

    @Test(arguments: [4, 16]) func `a hash of any cost works on a node with another cost`(cost: Int) async throws {
        let hasher = PasswordHasher(cost: cost)
        let other = PasswordHasher()
        let record = try await hasher.record(of: Self.short, for: Self.client)
        #expect(record.costLog2 == UInt8(cost))
        #expect(try await other.matches(Self.short, record, for: Self.client))
        #expect(try await !other.matches(Self.password("2"), record, for: Self.client))
        try await hasher.stop()
        try await other.stop()
    }

    @Test func `hashes match the third vector of RFC 7914 section 12`() async throws {
        let hasher = PasswordHasher()
        let expected =
            "7023bdcb3afd7348461c06cd81fd38ebfda8fbba904f8e3ea9b543f6545da1f2"
        let record = PasswordRecord(
            costLog2: 14, blockSize: 8, parallelism: 1, salt: Array("SodiumChloride".utf8), hash: bytes(of: expected))
        #expect(try await hasher.matches(Self.password("pleaseletmein"), record, for: Self.client))
        try await hasher.stop()
    }

    @Test func `a check takes as long for an unknown user`() async throws {
        let hasher = PasswordHasher()
        let password = try Self.password("correct horse")
        let record = try await hasher.record(of: password, for: Self.client)
        let clock = ContinuousClock()
        var (known, unknown) = (Duration.seconds(3600), Duration.seconds(3600))
        // A busy machine only adds time, so the fastest checks count. Each comes from a new address, because a client
        // that tries often gets a lower priority.
        for round in 1...UInt32(20) {
            let clients = [0, 1].map { LimitKey.address(IPAddress(ipv4: 2 * round + $0)) }
            let start = clock.now
            #expect(try await !hasher.matches(Self.short, record, for: clients[0]))
            let middle = clock.now
            #expect(try await !hasher.matches(password, nil, for: clients[1]))
            (known, unknown) = (min(known, middle - start), min(unknown, clock.now - middle))
            if unknown > known / 4, known > unknown / 4 { break }
        }
        #expect(unknown > known / 4)
        #expect(known > unknown / 4)
        try await hasher.stop()
    }

    @Test func `the hasher refuses excessive parameters and requests beyond the queue`() async throws {
        let hasher = PasswordHasher(atOnce: 1, waitingMax: 1)
        let absurd = PasswordRecord(costLog2: 30, blockSize: 64, parallelism: 64, salt: [1], hash: [1])
        await #expect(throws: PasswordServiceError.failed) {
            try await hasher.matches(Self.short, absurd, for: Self.client)
        }
        for cost in [0, 63, 64, 255] as [UInt8] {
            let odd = PasswordRecord(costLog2: cost, blockSize: 8, parallelism: 1, salt: [1], hash: [1])
            await #expect(throws: PasswordServiceError.failed) {
                try await hasher.matches(Self.short, odd, for: Self.client)
            }
        }
        let outcomes = await withTaskGroup(of: Bool.self) { group in
            for _ in 0..<6 {
                group.addTask {
                    do throws(PasswordServiceError) {
                        _ = try await hasher.record(of: Self.short, for: Self.client)
                        return true
                    } catch {
                        #expect(error == .overloaded(limit: 2))
                        return false
                    }
                }
            }
            return await group.reduce(into: []) { $0.append($1) }
        }
        #expect(outcomes.contains(false))
        #expect(outcomes.filter { $0 }.count >= 2)
        #expect(try await hasher.record(of: Self.short, for: Self.client).hash.count == 32)
        try await hasher.stop()
        await #expect(throws: PasswordServiceError.overloaded(limit: 2)) {
            try await hasher.record(of: Self.short, for: Self.client)
        }
    }

    /// Regression: 90 connections from one address blocked all other clients.
    @Test func `a new client is served next, no matter how many requests wait from one address`() async throws {
        let hasher = PasswordHasher(atOnce: 1, waitingMax: 8, cost: 12)
        var order: [Int] = []
        // On a busy machine, the flood may be over before the others arrive.
        for _ in 0..<10 where order.last != 0 {
            order = try await orderOfAnswers(duringFloodOf: hasher)
            #expect(Set(order) == [0, 1, 2, 3], "no other client was refused")
        }
        #expect(order.last == 0, "the client with the most requests waited longest: \(order)")
        try await hasher.stop()
    }

    /// Client 0 sends 40 requests, then clients 1 to 3 send one each. Returns the client of each answer.
    private func orderOfAnswers(duringFloodOf hasher: PasswordHasher) async throws -> [Int] {
        try await withThrowingTaskGroup(of: Int?.self) { group in
            for _ in 0..<40 {
                group.addTask {
                    do throws(PasswordServiceError) {
                        _ = try await hasher.record(of: Self.short, for: Self.client)
                        return 0
                    } catch {
                        return nil
                    }
                }
            }
            try await Task.sleep(for: .milliseconds(5))
            for person in 1...3 {
                group.addTask {
                    _ = try await hasher.record(of: Self.short, for: .address(IPAddress(ipv4: 9 + UInt32(person))))
                    return person
                }
            }
            return try await group.reduce(into: [Int]()) { order, person in
                if let person { order.append(person) }
            }
        }
    }

    @Test func `while people talk on a busy machine, a guesser waits and a person does not`() async throws {
        // The hasher asks for the number of messages before and after each hash in idle time.
        let asked = Mutex<[ContinuousClock.Instant]>([])
        let hasher = PasswordHasher(cost: 14) {
            // The hasher counts this pause as time in which the hash had no processor.
            usleep(50_000)
            return asked.withLock { times in
                times.append(.now)
                return times.count
            }
        }
        let person = LimitKey.address(IPAddress(ipv4: 99))
        let record = try await hasher.record(of: Self.short, for: person)
        for _ in 0..<4 { _ = try await hasher.matches(Self.short, nil, for: Self.client) }
        #expect(try await hasher.matches(Self.short, record, for: person))
        // Only the last two guesses ran in idle time, with a rest between them.
        let times = asked.withLock { $0 }
        #expect(times.count == 4 && times[2] - times[1] > .milliseconds(500))
        try await hasher.stop()
    }

    @Test(arguments: [false, true])
    func `a flood of guesses makes the rest longer, unless somebody else waits`(hasNewcomer: Bool) async throws {
        let asked = Mutex<[ContinuousClock.Instant]>([])
        let hasher = PasswordHasher(cost: 12) {
            usleep(100_000)
            return asked.withLock { times in
                times.append(.now)
                return times.count
            }
        }
        let person = LimitKey.address(IPAddress(ipv4: 99))
        // Two mistakes put the person into the guesser's queue.
        for _ in 0..<2 { _ = try await hasher.matches(Self.short, nil, for: person) }
        // The third guess starts a rest, and the fourth shows its usual length.
        for _ in 0..<4 { _ = try await hasher.matches(Self.short, nil, for: Self.client) }
        try await withThrowingTaskGroup(of: Void.self) { group in
            for client in [Self.client, Self.client, Self.client] + (hasNewcomer ? [person] : []) {
                group.addTask { _ = try await hasher.matches(Self.short, nil, for: client) }
            }
            try await group.next()
            try await hasher.stop()
        }
        let times = asked.withLock { $0 }
        let ratio = (times[4] - times[3]) / (times[2] - times[1])
        #expect((ratio > 2) != hasNewcomer, "\(ratio)")
    }

    @Test func `of two passwords that a client sends at once, one waits for idle time`() async throws {
        let asked = Mutex(0)
        let hasher = PasswordHasher {
            asked.withLock { $0 += 1 }
            return 0
        }
        async let first = hasher.matches(Self.short, nil, for: Self.client)
        async let second = hasher.matches(Self.short, nil, for: Self.client)
        _ = try await (first, second)
        // The hasher asks for the number of messages before and after each hash in idle time.
        #expect(asked.withLock { $0 } == 2)
        try await hasher.stop()
    }

    private func bytes(of hexadecimal: String) -> [UInt8] {
        let digits = hexadecimal.utf8.compactMap { hexadecimalValue(of: $0) }
        return stride(from: 0, to: digits.count, by: 2).map { digits[$0] << 4 | digits[$0 + 1] }
    }
}
