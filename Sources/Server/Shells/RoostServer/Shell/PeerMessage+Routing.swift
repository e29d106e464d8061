import RoostMessages

extension PeerMessage {
    /// Gives a message from another node to each shard that needs it.
    @inline(__always)
    func route(among count: Int, _ take: (_ shard: Int, PeerMessage) -> Void) {
        if case .fanOut(let fanOut) = self {
            for (target, part) in fanOut.parts(of: count) { take(target, .fanOut(part)) }
        } else if let target = shard(of: count) {
            // A token of a shard that does not exist now is from before a restart.
            if target < count { take(target, self) }
        } else {
            // Every gateway of the node needs this: the loop of the link says nothing about the affected sessions.
            for target in 0..<count { take(target, self) }
        }
    }
}
