import RoostRegisters
import RoostSimulator

/// A fuzz target: one kind of input, and the machines that process it.
public enum FuzzTarget: String, CaseIterable, Sendable {
    /// Frames between nodes, for the shard machine, the control machine and the owner of a file.
    case peer
    /// Gossip datagrams, plain and sealed, for the membership machine inside the control machine.
    case gossip
    /// Client frames in both encodings, for the session machine inside the shard machine.
    case client
    /// Log records, replayed by a starting shard machine. A bundle is also loaded, moved and written again.
    case record
    /// Ring records, which are decoded, changed, advanced and adopted.
    case ring
    /// Register values: accounts, contacts, groups and their order, with every applicable change.
    case register
    /// Log segments with corrected checksums.
    case segment
    /// Accounts in an operator's backup, which get later changes and are restored.
    case account

    /// Whether the inputs come from the network. Each is a ``FrameSequence`` then.
    public var isPort: Bool { self == .peer || self == .gossip || self == .client }

    /// Runs one input.
    /// - Parameters:
    ///   - input: any bytes. For most targets, the first byte chooses among the moments for this kind of frame.
    ///   - fixture: the machines that receive the input.
    /// - Returns: whether the input could be decoded.
    @discardableResult
    public func run(_ input: [UInt8], on fixture: FuzzFixture) -> Bool {
        do {
            return switch self {
            case .peer: try FrameSequence(decoding: input).map(fixture.hearPeer) ?? false
            case .gossip: FrameSequence(decoding: input).map(fixture.hearGossip) ?? false
            case .client: try FrameSequence(decoding: input).map(fixture.hearClient) ?? false
            case .record: try fixture.replay(input)
            case .ring: try fixture.adopt(input)
            case .register: fixture.change(input)
            case .segment: try SegmentInput.scan(input)
            case .account: try FuzzFixture.restore(input)
            }
        } catch {
            // A decoder has refused the input. A fault of a machine traps instead.
            return false
        }
    }

    /// The seed inputs: real messages from a simulated cluster.
    public func seeds(of fixture: FuzzFixture) -> [[UInt8]] {
        switch self {
        case .peer: fixture.peerSeeds.map { $0.encode() }
        case .gossip: fixture.gossipSeeds.map { $0.encode() }
        case .client: fixture.clientSeeds.map { $0.encode() }
        case .record: fixture.records.all.map { [$0.choice] + $0.sample.bytes } + fixture.sharingSeeds
        case .ring: fixture.rings
        case .register: fixture.registers + RegisterKind.homeMarks.map { [RegisterKind.home.rawValue] + $0.encode() }
        case .segment: SegmentInput.seeds
        case .account: fixture.accountSeeds
        }
    }
}
