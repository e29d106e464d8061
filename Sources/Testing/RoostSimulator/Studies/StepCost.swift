import RoostCore
import RoostMessages
import RoostNode
import RoostPeerCodec
import RoostServerCore

/// The most that any one step of a shard has done.
public struct StepCost: Equatable, Sendable {
    /// Accounts and entries visited.
    public private(set) var work: Int = 0
    /// Actions. Each record that is logged or read counts as one more.
    public private(set) var actions: Int = 0
    /// Bytes sent to nodes or logged.
    public private(set) var bytes: Int = 0

    mutating func add(_ step: [ShardAction], work visited: Int) {
        var sent = ByteWriter()
        var (count, logged): (Int, Int) = (step.count, 0)
        for action in step {
            switch action {
            case .send(_, let message):
                count += message.unpacked.count - 1
                PeerMessageCodec.write(message, to: &sent)
            case .read(let locations, _): count += locations.count
            case .append(let records, _, _):
                count += records.count
                for record in records { logged += record.head.count + record.body.count }
            default: break
            }
        }
        (work, actions, bytes) = (max(work, visited), max(actions, count), max(bytes, sent.count + logged))
    }
}
