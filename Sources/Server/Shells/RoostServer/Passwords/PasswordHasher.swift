import COpenSSL
import NIOCore
import RoostAPI
import RoostCore
import RoostServerCore
import RoostSettings
import RoostTransport
import Synchronization

/// Hashes passwords with OpenSSL's scrypt on its own threads, a few at a time.
///
/// A client that keeps sending wrong or new passwords, and an account that keeps logging in, wait for time that nobody
/// else needs. So people can log in while others guess passwords, and guessing does not slow down messages.
public final class PasswordHasher: PasswordService {
    private let threads: HashingThreads
    /// For clients and accounts beyond their rates.
    private let idleThreads: HashingThreads
    /// Each client's passwords that are new, wrong, or not checked yet.
    private let attempts = Mutex(RateTable(Rate(burst: 2, interval: .seconds(60))))
    /// The clients with a hash in `threads`. A person types one password at a time, and a guesser sends many at once.
    private let hashing = Mutex(Set<UInt64>())
    /// The right passwords for each record. Strangers cannot add to them.
    private let logins = Mutex(RateTable(Rate(burst: 2, interval: .seconds(180))))
    private let parameters: ScryptParameters
    private let surroundings: HashingSurroundings
    /// Used in place of a record when the user does not exist.
    private let dummy: PasswordRecord

    /// The parallel hashes on this machine.
    public static let defaultAtOnce: Int = atOnce(memoryBytes: SystemMemory.limitBytes)

    /// Hashes leave half of the processors to the event loops. Beyond the first two, they must fit into a sixteenth of
    /// the memory: a full node has only a tenth left.
    package static func atOnce(
        cores: Int = System.coreCount, memoryBytes: Int, cost: Int = NodeSettings.defaults.passwordCost
    ) -> Int {
        // Stored passwords may have the standard cost, whatever new ones get.
        let standard = ScryptParameters.standard
        let hashBytes: Int = (128 * Int(standard.blockSize)) << max(cost, Int(standard.costLog2))
        return max(1, min(cores / 2, max(Limits.passwordHashesAtOnce, memoryBytes / 16 / hashBytes)))
    }

    /// Starts the threads.
    ///
    /// - Parameters:
    ///   - atOnce: The number of parallel hashes, besides a quarter as many in idle time; each takes 32 MiB, or
    ///     64 MiB at the highest cost.
    ///   - waitingMax: The number of requests that can wait besides those.
    ///   - cost: The cost of new hashes, as a power of two.
    ///   - surroundings: The hash function and the clocks.
    ///   - messages: The number of messages that the node has received, which shows whether people talk.
    package init(
        atOnce: Int = PasswordHasher.defaultAtOnce, waitingMax: Int = Limits.passwordQueueMax,
        cost: Int = NodeSettings.defaults.passwordCost, in surroundings: HashingSurroundings = HashingSurroundings(),
        messages: @escaping @Sendable () -> Int = { 0 }
    ) {
        self.surroundings = surroundings
        threads = HashingThreads(atOnce, .low, waitingMax: waitingMax, surroundings)
        idleThreads = HashingThreads(
            max(1, atOnce / 4), .idle(messages: messages), waitingMax: waitingMax, surroundings)
        let standard = ScryptParameters.standard
        parameters = ScryptParameters(
            costLog2: UInt8(cost), blockSize: standard.blockSize, parallelism: standard.parallelism)
        dummy = PasswordRecord(
            costLog2: parameters.costLog2, blockSize: parameters.blockSize, parallelism: parameters.parallelism,
            salt: [UInt8](repeating: 0, count: ScryptParameters.saltBytes),
            hash: [UInt8](repeating: 0, count: ScryptParameters.hashBytes))
    }

    /// The number of requests that wait for a thread.
    package var waitingCount: Int { threads.waitingCount + idleThreads.waitingCount }

    /// Stops the threads and refuses waiting requests.
    public func stop() async throws {
        try await threads.stop()
        try await idleThreads.stop()
    }

    /// Hashes a new password with a new salt.
    public func record(
        of password: Password, for client: LimitKey
    ) async throws(PasswordServiceError) -> PasswordRecord {
        let salt = randomBytes(ScryptParameters.saltBytes)
        return PasswordRecord(
            costLog2: parameters.costLog2, blockSize: parameters.blockSize, parallelism: parameters.parallelism,
            salt: salt, hash: try await hash(password, salt: salt, parameters, for: client))
    }

    /// Whether the password matches `record`. Without a record the check takes as long and fails.
    public func matches(
        _ password: Password, _ record: PasswordRecord?, for client: LimitKey
    ) async throws(PasswordServiceError) -> Bool {
        let expected = record ?? dummy
        let cost = ScryptParameters(
            costLog2: expected.costLog2, blockSize: expected.blockSize, parallelism: expected.parallelism)
        let hash = try await hash(password, salt: expected.salt, cost, expecting: expected.hash, for: client)
        let isRight = constantTimeEqual(hash, expected.hash) && record != nil
        guard isRight else { return false }
        attempts.withLock { $0.giveBack(client.tableKey) }
        _ = logins.withLock { $0.charge(PasswordHasher.key(of: expected.salt), 1, now: surroundings.now()) }
        return true
    }

    /// Random bytes from OpenSSL.
    public func randomBytes(_ count: Int) -> [UInt8] {
        [UInt8](unsafeUninitializedCapacity: count) { buffer, initialized in
            precondition(RAND_bytes(buffer.baseAddress, Int32(count)) == 1, "the system has no randomness for secrets")
            initialized = count
        }
    }

    private static func key(of salt: [UInt8]) -> UInt64 { UInt64(truncatingIfNeeded: salt.hashValue) }

    private func hash(
        _ password: Password, salt: [UInt8], _ parameters: ScryptParameters, expecting expected: [UInt8] = [],
        for client: LimitKey
    ) async throws(PasswordServiceError) -> [UInt8] {
        let triesOften = attempts.withLock { $0.charge(client.tableKey, 1, now: surroundings.now()) != nil }
        let logsInOften = logins.withLock { $0.wait(PasswordHasher.key(of: salt), now: surroundings.now()) != nil }
        // Many people behind one address may log in at once.
        let isExcused: @Sendable ([UInt8]) -> Bool = { !logsInOften && constantTimeEqual($0, expected) }
        // A pass has few attempts. They must outlast typing errors, and the logins of the account's other devices.
        let mayBePrompt: Bool = if case .pass = client { true } else { !triesOften && !logsInOften }
        let isPrompt = mayBePrompt && hashing.withLock { $0.insert(client.tableKey).inserted }
        defer { if isPrompt { hashing.withLock { _ = $0.remove(client.tableKey) } } }
        return try await (isPrompt ? threads : idleThreads).run(for: client, isExcused: isExcused) { [surroundings] in
            surroundings.hash(parameters, password.bytes, salt)
        }
    }
}
