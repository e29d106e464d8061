import RoostCore
import RoostMessages
import RoostServerCore

/// What a node has done.
struct Work {
    /// The events of its machine.
    var steps: Int = 0
    var peerWrites: Int = 0
    /// The messages in the lists that it has sent. A list counts as one message.
    private var listed: Int = 0
    var syncs: Int = 0
    var clientReads: Int = 0
    var clientWrites: Int = 0
    /// Those that it has sent to other nodes, by kind.
    private var peerMessages: [String: Int] = [:]
    /// By kind. The cleaner does not run, so its copies are missing.
    private var records: [String: Int] = [:]

    var rows: [String: Int] {
        var rows: [String: Int] = [
            "steps": steps, "peer-writes": peerWrites, "syncs": syncs, "client-reads": clientReads,
            "client-writes": clientWrites, "listed": listed,
        ]
        for (name, kinds) in [("peer-messages", peerMessages), ("records", records)] {
            rows[name] = kinds.values.reduce(0, +)
            for (kind, count) in kinds { rows["\(name):\(kind)"] = count }
        }
        return rows
    }

    mutating func count(_ message: PeerMessage) {
        if case .list(let list) = message { listed += list.messages.count }
        let value: Any =
            switch message {
            case .request(let request): request.kind
            case .reply(let reply): reply.kind
            case .presence(let presence): presence
            case .fanOut, .list, .subscribeAgain, .identity: message
            }
        peerMessages[Mirror(reflecting: value).children.first?.label ?? "\(value)", default: 0] += 1
    }

    mutating func count(_ record: LogRecord) {
        records[ReplicaRecord.Kind(rawValue: record.kind).map { "\($0)" } ?? "unknown", default: 0] += 1
    }
}
