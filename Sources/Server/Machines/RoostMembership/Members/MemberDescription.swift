import RoostCore

/// A node's description of itself for its peers.
public struct MemberDescription: Equatable, Sendable {
    /// The node.
    public var id: NodeID
    /// The operator's name for it: 1 to 64 of `a-z 0-9 . _ -`.
    public var name: String
    /// The node's failure domain.
    public var zone: String
    /// The address for peers, `host:port`, for both TCP and UDP.
    public var address: String
    /// The address for clients, `host:port`.
    public var clientAddress: String
    /// The node's boot counter; 0 in a description from a ring record.
    public var boot: BootCounter

    /// The longest zone or address, in bytes.
    public static let textBytesMax = 255

    /// Creates a description.
    public init(id: NodeID, name: String, zone: String, address: String, clientAddress: String, boot: BootCounter) {
        self.id = id
        self.name = name
        self.zone = zone
        self.address = address
        self.clientAddress = clientAddress
        self.boot = boot
    }

    /// Whether peers accept every field.
    public var isValid: Bool {
        !id.isZero && UserName(name) != nil && boot <= .highest && !address.isEmpty
            && [zone, address, clientAddress].allSatisfy { $0.utf8.count <= MemberDescription.textBytesMax }
    }
}
