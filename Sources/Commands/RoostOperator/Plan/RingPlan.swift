/// The answer of `POST /admin/v1/ring/plan`: what a change would do.
public struct RingPlan: Codable, Equatable, Sendable {
    /// A node's share before and after the change.
    public struct Share: Codable, Equatable, Sendable {
        /// The node's name.
        public var node: String
        /// The number of slots it holds now.
        public var before: Int
        /// The number of slots it holds after the change.
        public var after: Int
    }

    /// The epoch of the current ring.
    public var epoch: UInt64
    /// Every node that holds slots before or after the change.
    public var shares: [Share]
    /// Slot copies that move.
    public var replicasToMove: Int
    /// Their approximate size in bytes.
    public var bytesToMove: Int
    /// The approximate size of the media that follow; `nil` from an older node.
    public var mediaBytesToMove: Int?
    /// What the operator should know before confirming.
    public var warnings: [String]
}

extension RingPlan {
    /// The plan as text.
    public func lines(for verb: RingVerb) -> [String] {
        var lines = ["\(verb.title) (epoch \(epoch)):", ""]
        let before = shares.reduce(0) { $0 + $1.before }
        let after = shares.reduce(0) { $0 + $1.after }
        lines +=
            TextTable(
                ["NODE", "SLOTS NOW", "THEN", "CHANGE", "SHARE NOW", "THEN"],
                shares.map { share in
                    [
                        share.node, "\(share.before)", "\(share.after)", RingPlan.change(share.after - share.before),
                        Percentage.text(share.before, of: before), Percentage.text(share.after, of: after),
                    ]
                }
            ).lines
        lines.append("")
        if replicasToMove == 0 {
            lines.append("Nothing moves.")
        } else {
            let copies = replicasToMove == 1 ? "1 copy of a slot moves" : "\(replicasToMove) copies of slots move"
            lines.append("\(copies), about \(ByteCount.text(bytesToMove)). The cluster keeps serving.")
            if let bytes = mediaBytesToMove, bytes > 0 {
                lines.append("About \(ByteCount.text(bytes)) of media follow later, at a lower rate.")
            }
        }
        return lines + warnings.map { "Warning: \($0)" }
    }

    private static func change(_ difference: Int) -> String {
        difference > 0 ? "+\(difference)" : difference < 0 ? "−\(-difference)" : "0"
    }
}
