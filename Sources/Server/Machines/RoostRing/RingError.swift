import RoostCore

/// Why a ring record was refused, or a ring cannot be created.
public enum RingError: Error, Equatable, Sendable {
    /// The bytes are not a valid record.
    case malformed(ByteReaderError)
    /// The record breaks a rule of rings.
    case invalid(String)
    /// A field of the member with this name is invalid.
    case invalidMember(String, field: String)
    /// A ring needs at least one member.
    case noMembers
    /// The ring has more members than allowed.
    case tooManyMembers(Int, limit: Int)
    /// Two members share an id or a name.
    case duplicateMember(String)
}
