import RoostCore

extension PeerMessage {
    /// The shard that handles the message, on a node with `count` shards; `nil` for all shards.
    public func shard(of count: Int) -> Int? {
        switch self {
        case .request(let request): request.slot.shard(of: max(count, 1))
        case .reply(let reply): reply.token.shard
        case .presence(let message): message.shard(of: max(count, 1))
        case .identity(.heard(let token, _, _)): token.shard
        // Split by shard before it is dispatched.
        case .fanOut, .list, .subscribeAgain, .identity(.begun): nil
        }
    }

    /// Gives a message from another node to each shard that needs it.
    @inlinable @inline(__always)
    public func route(among count: Int, _ take: (_ shard: Int, PeerMessage) -> Void) {
        if case .fanOut(let fanOut) = self {
            for (target, part) in fanOut.parts(of: count) { take(target, .fanOut(part)) }
        } else if case .list(let list) = self, count > 1 {
            for (target, part) in list.parts(of: count) { take(target, .list(part)) }
        } else if let target = shard(of: count) {
            // A token of a shard that does not exist now is from before a restart.
            if target < count { take(target, self) }
        } else {
            // Every gateway of the node needs this: the loop of the link says nothing about the affected sessions.
            for target in 0..<count { take(target, self) }
        }
    }
}
