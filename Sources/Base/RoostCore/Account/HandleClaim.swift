/// A handle that an account has or is reserving, with the id of this reservation.
public struct HandleClaim: Hashable, Sendable {
    /// The e-mail address or mobile number.
    public let handle: Handle
    /// Random and never reused. If the account does not know the id, the claim is stale for ever.
    public let id: UniqueID

    /// Creates a claim.
    public init(handle: Handle, id: UniqueID) {
        self.handle = handle
        self.id = id
    }
}

/// The value of a handle's register: the user who has it, and the id that the account must confirm.
public struct HandleHolder: Equatable, Sendable {
    /// The user who has the handle, if the account confirms the claim.
    public let user: UserName
    /// The id of the claim.
    public let id: UniqueID

    /// Creates a holder.
    public init(user: UserName, id: UniqueID) {
        self.user = user
        self.id = id
    }

    private static let formatVersion: UInt8 = 1

    /// The holder's binary form.
    public func encode() -> [UInt8] {
        var writer = ByteWriter()
        writer.write(HandleHolder.formatVersion)
        writer.writeText(user.text)
        writer.write(id)
        return writer.bytes
    }

    /// Decodes the output of ``encode()``.
    public init(decoding bytes: [UInt8]) throws(ByteReaderError) {
        var reader = ByteReader(bytes)
        guard try reader.readByte() == HandleHolder.formatVersion else { throw .invalidValue(field: "claim version") }
        user = try reader.readUserName()
        id = try reader.readUniqueID()
        try reader.finish()
    }
}
