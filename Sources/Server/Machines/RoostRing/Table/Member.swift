import RoostCore

/// A node as listed in the ring record.
public struct Member: Equatable, Sendable {
    /// The node.
    public let id: NodeID
    /// The operator's name for the node: 1 to 64 of `a-z 0-9 . _ -`.
    public let name: String
    /// The node's failure domain. The replicas of a slot are placed in different zones if there are enough.
    public let zone: String
    /// The address for peers, `host:port`.
    public let address: String
    /// The address for clients, `host:port`.
    public let clientAddress: String
    /// The node's share of the ring relative to others, 1 to ``weightMax``; 1 by default.
    public let weight: UInt32
    /// Whether the node is joining, a full member or leaving.
    public var standing: Standing
    /// The number of its island, from 0. A ring that was never divided is one island.
    public var island: Int = 0

    /// Whether a member is joining, full or leaving.
    public enum Standing: UInt8, Equatable, Sendable, CaseIterable {
        /// It receives slots until it has its share.
        case joining = 1
        /// It has its share, or had it before the last change.
        case member = 2
        /// It hands over its slots. Once it owns none, it is removed.
        case leaving = 3
    }

    /// The longest zone or address, in bytes: a host name has at most 253.
    public static let textBytesMax = 255
    /// The largest weight.
    public static let weightMax: UInt32 = 1 << 20

    /// Creates a member. Its fields are checked when a ring is created from it.
    public init(
        id: NodeID, name: String, zone: String, address: String, clientAddress: String, weight: UInt32 = 1,
        standing: Standing = .member
    ) {
        self.id = id
        self.name = name
        self.zone = zone
        self.address = address
        self.clientAddress = clientAddress
        self.weight = weight
        self.standing = standing
    }

    /// Throws if a field is invalid.
    func check() throws(RingError) {
        guard UserName(name) != nil else { throw .invalidMember(name, field: "name") }
        guard zone.utf8.count <= Member.textBytesMax else { throw .invalidMember(name, field: "zone") }
        guard Member.isAddress(address) else { throw .invalidMember(name, field: "address") }
        guard Member.isAddress(clientAddress) else { throw .invalidMember(name, field: "client address") }
        guard (1...Member.weightMax).contains(weight) else { throw .invalidMember(name, field: "weight") }
    }

    /// Whether a text is a host, a colon and a port from 1 to 65535.
    private static func isAddress(_ text: String) -> Bool {
        guard text.utf8.count <= textBytesMax, let colon = text.utf8.lastIndex(of: UInt8(ascii: ":")) else {
            return false
        }
        let port = text.utf8[text.utf8.index(after: colon)...]
        guard colon > text.startIndex, port.allSatisfy({ (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }),
            let number = UInt16(text[text.utf8.index(after: colon)...])
        else { return false }
        return number > 0
    }
}

extension [Member] {
    /// Those that are not leaving.
    var staying: [Member] { filter { $0.standing != .leaving } }
}
