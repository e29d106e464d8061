/// A change that an operator requests.
public enum RingVerb: Equatable, Sendable {
    /// Add waiting nodes in one change.
    case add([String])
    /// Move everything off a member, then remove it.
    case remove(String)
    /// Replace a member by a waiting node.
    case replace(String, with: String)
    /// Remove a dead member and restore its copies from the other owners.
    case forget(String)
    /// Remove dead members and give up data that was only on their disks.
    case acceptLoss([String])
    /// Start no further transfers.
    case pause
    /// Continue after a pause.
    case resume
    /// Limit the bytes per second that each node receives; 0 for no limit.
    case limit(UInt64)
    /// Divide the members into this many islands.
    case islands(Int)
    /// Abort the move: joining nodes leave, leaving nodes stay.
    case abort

    /// Whether the change moves data.
    public var movesCopies: Bool {
        switch self {
        case .add, .remove, .replace, .forget, .acceptLoss, .islands, .abort: true
        case .pause, .resume, .limit: false
        }
    }

    /// The heading of the plan.
    public var title: String {
        switch self {
        case .add(let nodes): "Add \(NameList.text(nodes))"
        case .remove(let node): "Remove \(node)"
        case .replace(let old, let new): "Replace \(old) by \(new)"
        case .forget(let node): "Forget \(node)"
        case .acceptLoss(let nodes): "Forget \(NameList.text(nodes)) and give up data that only they had"
        case .pause: "Pause the move"
        case .resume: "Resume the move"
        case .limit(0): "Remove the limit"
        case .limit(let bytes): "Limit what each node receives to \(ByteCount.rate(Double(bytes)))"
        case .islands(1): "Join all islands"
        case .islands(let count): "Divide the ring into \(count) islands"
        case .abort: "Abort the move"
        }
    }

    /// The text after success. Suggested commands end with `suffix`.
    public func end(suffix: String) -> String {
        switch self {
        case .add(let nodes) where nodes.count == 1: "\(nodes[0]) is a member and has its share."
        case .add(let nodes): "\(NameList.text(nodes)) are members and have their shares."
        case .remove(let node):
            "\(node) has left. It exits once the others have its files. Only then delete its data directory."
        case .replace(let old, let new) where old == new: "The new \(new) has replaced the old one."
        case .replace(let old, let new):
            "\(new) has replaced \(old). If \(old) still runs, keep its data until it has exited."
        case .forget(let node): "\(node) is removed. Do not start it again with its old data."
        case .acceptLoss(let nodes):
            "Removed: \(NameList.text(nodes)). Do not start them again with their old data."
        case .pause: "The move is paused; transfers in progress finish. To continue: roost rebalance resume\(suffix)"
        case .resume: "The move continues."
        case .limit(0): "The limit is removed."
        case .limit(let bytes): "Each node receives at most \(ByteCount.rate(Double(bytes)))."
        case .islands: "Every node has its share. To see the islands: roost ring\(suffix)"
        case .abort: "The move is aborted: joining nodes have left, leaving nodes stay."
        }
    }
}
