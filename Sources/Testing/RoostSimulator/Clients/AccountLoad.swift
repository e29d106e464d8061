import RoostCore
import RoostRegisters

/// The account operations of a run, with the times of request and answer. The check that registers are linearizable
/// uses them.
final class AccountLoad: Planner {
    /// One operation.
    struct Operation: Sendable {
        /// The kind of operation.
        enum Kind: Equatable, Sendable {
            case create(Account)
            case putDevice(Account.Device)
            case removeDevice(DeviceID)
            case read
        }

        let key: Address
        let kind: Kind
        /// When it was requested; `nil` before that.
        var begin: Instant?
        /// When it was answered; `nil` while there is no answer. Until then it may take effect at any time, or never.
        var end: Instant?
        var answer: AccountAnswer?
        var node = 0

        /// The request to the shard.
        var request: RegisterRequest {
            switch kind {
            case .create(let account): .change(key, .account(.create(account)))
            case .putDevice(let device): .change(key, .account(.putDevice(device)))
            case .removeDevice(let device): .change(key, .account(.removeDevice(device)))
            case .read: .read(key)
            }
        }
    }

    /// Account names that operations compete for.
    private static let contestedNames = 3

    let agenda: Agenda
    private let nodes: NodeSet
    private(set) var operations: [Operation] = []
    /// Operations without an answer whose node is still running.
    private var open: [Int] = []

    init(agenda: Agenda, nodes: NodeSet) { (self.agenda, self.nodes) = (agenda, nodes) }

    static func password(salt: UInt8) -> PasswordRecord {
        PasswordRecord(costLog2: 15, blockSize: 8, parallelism: 3, salt: [salt], hash: [2])
    }

    /// An account with one device.
    static func account(of token: AccessToken, salt: UInt8, _ privacy: Privacy = Privacy()) -> Account {
        let device = Account.Device(id: token.device, secretHash: token.secretHash, addedAt: 1)
        return Account(
            name: token.user, password: password(salt: salt), devices: [device], profile: Profile(privacy: privacy))
    }

    /// Whether an answer is still missing.
    var isWaiting: Bool { !open.isEmpty }

    func plan(_ key: Address, _ kind: Operation.Kind) -> Int {
        operations.append(Operation(key: key, kind: kind))
        return operations.count - 1
    }

    /// Begins an operation, if its node runs.
    func ask(_ index: Int, at node: Int) -> Errand? {
        guard nodes[node].isRunning else { return nil }
        (operations[index].begin, operations[index].node) = (now, node)
        open.append(index)
        let request: RegisterRequest = operations[index].request
        journal.note(.account, UInt64(node), UInt64(index), saying: "n\(node) is asked: \(request)")
        return Errand(node: node, token: UInt64(index), request: .register(request))
    }

    func finish(_ token: UInt64, _ answer: AccountAnswer) {
        journal.note(.registerAnswer, token, saying: "account operation \(token): \(answer)")
        let index = Int(token)
        guard open.contains(index) else { return }
        open.removeAll { $0 == index }
        operations[index].end = now
        operations[index].answer = answer
    }

    /// A node died: its open operations get no answer.
    func nodeDied(_ node: Int) {
        open.removeAll { operations[$0].node == node }
    }

    /// Whether any client was told that the account exists.
    func isMade(_ key: Address) -> Bool {
        operations.contains { operation in
            guard operation.key == key else { return false }
            switch operation.answer {
            case .account(.some), .refused(.exists): return true
            case .account(.none), .refused, .unavailable, .outcomeUnknown, nil: return false
            }
        }
    }

    func checkRegisters() {
        for key in Set(operations.map(\.key)).sorted() {
            let history = operations.filter { $0.key == key && $0.begin != nil }
            var search = Linearizability(history)
            guard !search.hasOrder() else { continue }
            let lines = history.map(\.line).joined(separator: "; ")
            violate(.registers, "no order of the operations on \(key) explains their answers: \(lines)")
        }
    }

    // MARK: Contested accounts

    /// Plans operations on a few names, in bursts through several nodes at once, so that they conflict.
    func planRegisterOperations() {
        var left = options.accountOperations
        while left > 0 {
            let name = random.below(Self.contestedNames)
            guard let key = UserName("contested-\(name)") else { return violate(.liveness, "no such name") }
            let begin = agenda.moment()
            for _ in 0..<min(left, 1 + random.below(4)) {
                left -= 1
                let operation = plan(Address(key), drawOperation(on: key, number: left))
                agenda.add(
                    .account(node: agenda.anyNode(), operation: operation),
                    at: begin + .milliseconds(UInt64(random.below(400))))
            }
        }
    }

    private func drawOperation(on key: UserName, number: Int) -> AccountLoad.Operation.Kind {
        let device = Account.Device(
            id: DeviceID(UInt64(1 + random.below(4))), secretHash: [UInt8](repeating: UInt8(number), count: 32),
            addedAt: 1)
        switch random.below(5) {
        case 0:
            return .create(Account(name: key, password: Self.password(salt: UInt8(100 + number)), devices: [device]))
        case 1: return .putDevice(device)
        case 2: return .removeDevice(device.id)
        default: return .read
        }
    }
}
