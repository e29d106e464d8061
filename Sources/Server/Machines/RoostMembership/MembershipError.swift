import RoostCore

/// Why bytes are not a valid gossip datagram.
public enum MembershipError: Error, Equatable, Sendable {
    /// The datagram is longer than allowed.
    case tooLong(bytes: Int, limit: Int)
    /// The datagram does not begin with Roost's magic number.
    case notGossip
    /// The datagram uses another protocol version.
    case otherVersion(UInt8)
    /// The checksum does not match: the bytes changed in transit.
    case badChecksum
    /// A field is missing, too long or invalid.
    case malformed(ByteReaderError)
}
