import RoostCore

/// The probe of the current round. It ends with an ack or with the round.
struct Probe: Sendable {
    /// The progress of a probe.
    enum Phase: Sendable {
        /// The target was pinged. Becomes indirect.
        case direct(until: Instant)
        /// Other nodes were asked to ping the target. `silent` are those of `asked` that have not answered at all.
        case indirect(silent: [NodeID], asked: [NodeID])
    }

    let target: NodeID
    let sequence: UInt32
    var phase: Phase

    /// Whether an ack from this node completes the probe.
    func accepts(_ sender: NodeID) -> Bool {
        switch phase {
        case .direct: sender == target
        case .indirect(_, let asked): sender == target || asked.contains(sender)
        }
    }
}

/// A ping on behalf of another node.
struct RelayedProbe: Sendable {
    let sequence: UInt32
    let target: NodeID
    let asker: NodeID
    let askerEndpoint: IPEndpoint
    let askerSequence: UInt32
    /// When to tell the asker that no answer has arrived; `nil` once that is done.
    var nackAt: Instant?
    /// When an answer would be too late for the asker.
    let endsAt: Instant

    var deadline: Instant { nackAt ?? endsAt }
}
