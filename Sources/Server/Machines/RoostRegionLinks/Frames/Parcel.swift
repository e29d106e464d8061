import RoostCore
import RoostMessages

/// A message for one or several nodes of a region. It crosses as one frame.
public struct Parcel: Equatable, Sendable {
    struct Target: Equatable, Sendable {
        /// Names the node, and one unbroken path to it. A path that may have lost a message gets a new number.
        var route: UInt64
        /// For a fan-out: the places of this node's recipients.
        var recipients: [Int] = []
    }

    /// A fan-out has the recipients of all its nodes, each once.
    public internal(set) var message: PeerMessage
    var targets: [Target]

    /// The message as the sender has made it for this node.
    func message(for target: Target) -> PeerMessage {
        guard case .fanOut(let whole) = message else { return message }
        var part: FanOut = whole
        part.recipients = target.recipients.map { whole.recipients[$0] }
        return .fanOut(part)
    }
}

extension PeerMessage {
    var recipients: [FanOut.Recipient] {
        if case .fanOut(let fanOut) = self { fanOut.recipients } else { [] }
    }
}

/// A node that a door reaches.
public struct ReachedNode: Equatable, Sendable {
    let node: NodeID
    /// The door's number for its current connection to the node.
    let route: UInt64
    let boot: BootCounter
    let capabilities: [String]
}
