/// The result of a command that changes the ring.
public enum ChangeOutcome: String, Encodable, Sendable {
    /// The change is complete.
    case done
    /// Another change aborted it.
    case calledOff
    /// The change is decided and data moves, but the command does not watch it.
    case detached

    /// The outcome; `nil` while the change is in progress.
    public static func of(_ verb: RingVerb, in progress: MoveProgress) -> ChangeOutcome? {
        let members = progress.nodes.map(\.node)
        func gone(_ nodes: [String]) -> ChangeOutcome? {
            guard nodes.contains(where: members.contains) else { return .done }
            return progress.isAtRest ? .calledOff : nil
        }
        switch verb {
        case .add(let nodes):
            guard nodes.allSatisfy(members.contains) else { return .calledOff }
            return progress.isAtRest ? .done : nil
        case .remove(let node), .forget(let node):
            return gone([node])
        case .acceptLoss(let nodes):
            return gone(nodes)
        case .replace(let old, let new):
            guard progress.isAtRest else { return members.contains(new) ? nil : .calledOff }
            return members.contains(new) && (old == new || !members.contains(old)) ? .done : .calledOff
        case .islands, .abort:
            return progress.isAtRest ? .done : nil
        case .pause, .resume, .limit:
            return .done
        }
    }
}
