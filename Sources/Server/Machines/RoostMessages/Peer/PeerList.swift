import RoostCore

/// Positions, receipts and deletion checks for one node. It handles them in one step, in the order of sending.
public struct PeerList: Equatable, Sendable {
    /// The most messages in a list, so that no step takes long.
    public static let countMax: Int = 256

    /// Each of them ``PeerMessage/fitsList``.
    public var messages: [PeerMessage]

    /// Makes a list.
    public init(_ messages: [PeerMessage]) { self.messages = messages }

    /// Splits the list by the shards of a node. A token of a shard that does not exist now is from before a restart.
    @usableFromInline
    func parts(of shardCount: Int) -> [(shard: Int, PeerList)] {
        var byShard: [[PeerMessage]] = Array(repeating: [], count: shardCount)
        for message in messages {
            if let shard = message.shard(of: shardCount), shard < shardCount { byShard[shard].append(message) }
        }
        return byShard.indices.filter { !byShard[$0].isEmpty }.map { ($0, PeerList(byShard[$0])) }
    }
}

extension PeerMessage {
    /// The messages of a list, or this one.
    public var unpacked: [PeerMessage] { if case .list(let list) = self { list.messages } else { [self] } }

    /// Whether the message may be part of a ``PeerList``. These are small, and their owner logs nothing but marks.
    public var fitsList: Bool {
        switch self {
        case .request(let request):
            switch request.kind {
            case .acknowledge: true
            case .receipt(let receipt, _): receipt.progress.expired.isEmpty
            case .accountCheck(let check): check.accounts.count <= 16
            default: false
            }
        case .reply(let reply):
            switch reply.kind {
            case .seen: true
            case .receipt(_, let receipt): receipt.expired.isEmpty
            case .accountsChecked(let mismatches): mismatches.isEmpty
            default: false
            }
        case .fanOut, .subscribeAgain, .presence, .identity, .list: false
        }
    }
}
