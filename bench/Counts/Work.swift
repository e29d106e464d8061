import RoostCore
import RoostMessages
import RoostServerCore

/// What a node has done.
struct Work {
    /// The events of its machine.
    var steps: Int = 0
    var peerWrites: Int = 0
    var syncs: Int = 0
    var clientReads: Int = 0
    var clientWrites: Int = 0
    /// Those that it has sent to other nodes, by kind.
    private var peerMessages: [String: Int] = [:]
    /// What their lists contain, by kind. A list counts as one message.
    private var listed: [String: Int] = [:]
    /// By kind. The cleaner does not run, so its copies are missing.
    private var records: [String: Int] = [:]

    var rows: [String: Int] {
        var rows: [String: Int] = [
            "steps": steps, "peer-writes": peerWrites, "syncs": syncs, "client-reads": clientReads,
            "client-writes": clientWrites,
        ]
        for (name, kinds) in [("peer-messages", peerMessages), ("listed", listed), ("records", records)] {
            rows[name] = kinds.values.reduce(0, +)
            for (kind, count) in kinds { rows["\(name):\(kind)"] = count }
        }
        return rows
    }

    mutating func count(_ message: PeerMessage) {
        peerMessages[message.kindName, default: 0] += 1
        guard case .list(let list) = message else { return }
        for part in list.messages { listed[part.kindName, default: 0] += 1 }
    }

    mutating func count(_ record: LogRecord) {
        records[ReplicaRecord.Kind(rawValue: record.kind).map { "\($0)" } ?? "unknown", default: 0] += 1
    }
}
