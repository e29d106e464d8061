import RoostCore
import RoostNode
import RoostServerCore
import RoostStorage

extension ShardMachine {
    /// Handles an answer of the log.
    mutating func logAnswered(_ completion: LogCompletion, now: Instant, into actions: inout [ShardAction]) {
        switch completion {
        case .appended(let token, let locations): appended(token, locations: locations, now: now, into: &actions)
        case .read(let token, let bodies): read(token, bodies: bodies, now: now, into: &actions)
        case .clean(let segment, let records): clean(segment: segment, records, into: &actions)
        case .diskFull(let isFull): setDiskFull(isFull)
        }
    }
}
