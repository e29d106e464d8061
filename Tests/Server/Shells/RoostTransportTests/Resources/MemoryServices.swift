import RoostAPI
import RoostConsensus
import RoostCore
import RoostMessages
import RoostPush
import RoostRegisters
import RoostTransport
import Synchronization

/// Registers in memory, changed by the same code as real ones.
final class MemoryRegisters: RegisterService {
    private struct State {
        var accounts: [Address: [UInt8]] = [:]
        var fault: RegisterAnswer?
        var changes = 0
        var storesGroupSignatures = true
        /// A concurrent change that wins: the register's address and new value.
        var rival: (address: Address, value: [UInt8])?
        var pauses: [Address: @Sendable () async -> Void] = [:]
        /// The only register with the fault; `nil` for all.
        var faulty: Address?

        /// Reports every change of a group as ordered at once.
        func order(at name: Address) -> [UInt8]? {
            guard name.text.hasSuffix("/order"), let whole = Address(String(name.placeText)),
                let group = Group(stored: accounts[whole] ?? [])
            else { return nil }
            let changes = (1...group.version).map { GroupOrder.Item.change($0) }
            guard case .write(let value) = GroupOrderChange.assign(changes, generation: 0).apply(to: []) else {
                return nil
            }
            return value
        }
    }

    private let state = Mutex(State())

    var storesGroupSignatures: Bool {
        get { state.withLock { $0.storesGroupSignatures } }
        set { state.withLock { $0.storesGroupSignatures = newValue } }
    }

    /// Lets the next change at this address lose against a concurrent one.
    func overtake(_ address: Address, with value: [UInt8]) {
        state.withLock { $0.rival = (address, value) }
    }

    /// The number of changes that reached the owners. Each costs them syncs, whether it is made or not.
    var changes: Int { state.withLock { $0.changes } }

    /// Answers every request with this fault, or only those to register `name`, until it is `nil` again.
    func fail(with fault: RegisterAnswer?, at name: Address? = nil) {
        state.withLock { state in
            state.fault = fault
            state.faulty = name
        }
    }

    /// Lets the next request to this address wait for `work`.
    func pause(at address: Address, for work: @escaping @Sendable () async -> Void) {
        state.withLock { $0.pauses[address] = work }
    }

    func perform(_ request: RegisterRequest) async -> RegisterAnswer {
        await state.withLock { $0.pauses.removeValue(forKey: request.address) }?()
        return state.withLock { state in
            if let fault = state.fault, state.faulty ?? request.address == request.address { return fault }
            switch request {
            case .inRegion, .locate:
                return .unavailable
            case .read(let name):
                return .value(state.order(at: name) ?? state.accounts[name] ?? [])
            case .change(let name, let change):
                state.changes += 1
                if let rival = state.rival, rival.address == name {
                    state.accounts[name] = rival.value
                    state.rival = nil
                    return .outcomeUnknown
                }
                switch change.apply(to: state.accounts[name] ?? []) {
                case .write(let value):
                    state.accounts[name] = value
                    return .value(value)
                case .refuse(let reason):
                    return .refused(reason: reason)
                case .keep:
                    return .value(state.accounts[name] ?? [])
                }
            }
        }
    }
}

/// Mailboxes with a fixed answer. They record the requests.
final class FixedMailboxes: MailboxService {
    private let state = Mutex<(answer: MailboxAnswer, asked: [MailboxRequest])>((.unavailable, []))

    var asked: [MailboxRequest] { state.withLock { $0.asked } }

    func answer(_ answer: MailboxAnswer) {
        state.withLock { $0.answer = answer }
    }

    func ask(_ request: MailboxRequest) async -> MailboxAnswer {
        state.withLock { state in
            state.asked.append(request)
            return state.answer
        }
    }
}

/// A password service that takes as long as a test wants, and counts its calls.
final class QuickPasswords: PasswordService {
    private struct State {
        var isOverloaded = false
        var delay = Duration.zero
        var hashes = 0
        var random = SeededRandom(seed: 1)
    }

    private let state = Mutex(State())

    var hashes: Int { state.withLock { $0.hashes } }

    func setOverloaded(_ isOverloaded: Bool) {
        state.withLock { $0.isOverloaded = isOverloaded }
    }

    /// Each hash takes so long from now on.
    func setDelay(_ delay: Duration) {
        state.withLock { $0.delay = delay }
    }

    func record(of password: Password, for client: LimitKey) async throws(PasswordServiceError) -> PasswordRecord {
        try await work()
        return PasswordRecord(
            costLog2: 1, blockSize: 1, parallelism: 1, salt: randomBytes(16), hash: SHA256.hash(password.bytes))
    }

    func matches(
        _ password: Password, _ record: PasswordRecord?, for client: LimitKey
    ) async throws(PasswordServiceError) -> Bool {
        try await work()
        return record?.hash == SHA256.hash(password.bytes)
    }

    func randomBytes(_ count: Int) -> [UInt8] {
        state.withLock { state in (0..<count).map { _ in UInt8(state.random.below(256)) } }
    }

    private func work() async throws(PasswordServiceError) {
        let (isOverloaded, delay) = state.withLock { state in
            state.hashes += 1
            return (state.isOverloaded, state.delay)
        }
        if isOverloaded { throw .overloaded(limit: 0) }
        guard delay > .zero else { return }
        do {
            try await Task.sleep(for: delay)
        } catch {
            throw .failed
        }
    }
}

/// A node whose health a test can set.
final class SetHealth: HealthService {
    private let reasons = Mutex<[String]>([])

    func set(_ reasons: [String]) {
        self.reasons.withLock { $0 = reasons }
    }

    let cluster: ClusterID? = ClusterID(high: 1, low: 2)

    var obstacles: [String] { reasons.withLock { $0 } }

    var isRestoring: Bool { obstacles.contains("restoring") }

    var faults: [String] { reasons.withLock { $0.filter { $0.contains("stuck") } } }
}

/// Accepts subscriptions to Apple's service, and sends nothing.
struct SilentPush: PushProvider {
    func noteKeyless(_ name: UserName) {}

    let services = [PushService.apns]

    func publicKey() async throws -> [UInt8] { [] }

    func objection(to subscription: PushSubscription) -> String? { nil }
}
