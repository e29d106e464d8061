import RoostConsensus
import RoostCore

/// Changes to a register that holds a list of operations, one byte each.
enum TestChange: RegisterChange {
    /// Starts the list. Refused if there is one, even if it was started by this same change.
    case create(UInt8)
    /// Adds to the list, but only once.
    case append(UInt8)
    /// Keeps the list.
    case keep

    /// The reason for refusing a creation.
    static let exists: UInt8 = 7

    func apply(to current: [UInt8]) -> RegisterDecision {
        switch self {
        case .create(let id): current.isEmpty ? .write([id]) : .refuse(reason: TestChange.exists)
        case .append(let id): current.contains(id) ? .keep : .write(current + [id])
        case .keep: .keep
        }
    }
}

typealias Proposer = RegisterProposer<TestChange>

/// The node with this number.
func node(_ number: Int) -> NodeID {
    NodeID(high: 0, low: UInt64(number))
}

/// The nodes with these numbers.
func nodes(_ numbers: Int...) -> [NodeID] {
    numbers.map(node)
}

/// A point in the test's time.
func at(milliseconds: UInt64) -> Instant {
    .zero + .milliseconds(milliseconds)
}
