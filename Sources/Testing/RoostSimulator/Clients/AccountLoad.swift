import RoostCore
import RoostRegisters

/// The account operations of a run, with the times of request and answer. The check that registers are linearizable
/// uses them.
struct AccountLoad: Sendable {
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
        /// The operation was never requested, because its node was down.
        var isSkipped = false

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

    private(set) var operations: [Operation] = []
    /// Operations without an answer whose node is still running.
    private var open: [Int] = []

    /// Whether an answer is still missing.
    var isWaiting: Bool { !open.isEmpty }

    mutating func plan(_ key: Address, _ kind: Operation.Kind) -> Int {
        operations.append(Operation(key: key, kind: kind))
        return operations.count - 1
    }

    /// Begins an operation. Returns the token under which it is answered.
    mutating func begin(_ index: Int, at node: Int, now: Instant) -> UInt64 {
        operations[index].begin = now
        operations[index].node = node
        open.append(index)
        return UInt64(index)
    }

    mutating func skip(_ index: Int) { operations[index].isSkipped = true }

    mutating func finish(_ token: UInt64, _ answer: AccountAnswer, now: Instant) {
        let index = Int(token)
        guard open.contains(index) else { return }
        open.removeAll { $0 == index }
        operations[index].end = now
        operations[index].answer = answer
    }

    /// A node died: its open operations get no answer.
    mutating func nodeDied(_ node: Int) {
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
}
