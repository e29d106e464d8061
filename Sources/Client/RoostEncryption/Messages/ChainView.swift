/// The state of device chains, or of a chain and a member list, that the sender of a message knew.
public struct ChainView: Equatable, Sendable {
    /// How a sender's view compares with this device's.
    public enum Agreement: Equatable, Sendable {
        /// Both see the same.
        case same
        /// The server withholds entries, or this device has not fetched them yet.
        case hidden
        /// The server shows different entries to different people.
        case fork
        /// The list is from before this person joined the group, or its hash is forgotten.
        case older
    }

    static let byteCount = 24

    /// The number of entries in the sender's chain.
    public let own: UInt32
    /// The number of entries in the reader's chain, or the version of the group's list.
    public let other: UInt32
    let hash: [UInt8]

    init(own: UInt32, _ ownHead: [UInt8], other: UInt32, _ otherHead: [UInt8]) {
        self.own = own
        self.other = other
        hash = Array(Primitives.hash(ownHead + otherHead).prefix(16))
    }

    /// What this device sees of two chains.
    public init(of sender: DeviceChain, _ reader: DeviceChain) {
        // A chain has at most 4,096 entries.
        self.init(
            own: UInt32(truncatingIfNeeded: sender.entries.count), sender.head,
            other: UInt32(truncatingIfNeeded: reader.entries.count), reader.head)
    }

    init(from reader: inout FieldReader) throws(Refused) {
        own = try reader.u32()
        other = try reader.u32()
        hash = try reader.take(16)
    }

    /// The 24 bytes at the beginning of a payload.
    public var bytes: [UInt8] { [UInt8](joining: .u32(own), .u32(other), hash) }

    /// Compares the view with this device's chains. Fetch what they lack first.
    public func compare(with sender: DeviceChain, _ reader: DeviceChain) -> Agreement {
        guard Int(other) < reader.heads.count else { return .hidden }
        return compare(with: sender, reader.heads[Int(other)])
    }

    func compare(with sender: DeviceChain, _ otherHead: [UInt8]) -> Agreement {
        guard Int(own) < sender.heads.count else { return .hidden }
        return self == ChainView(own: own, sender.heads[Int(own)], other: other, otherHead) ? .same : .fork
    }
}
