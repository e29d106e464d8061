import RoostCore

/// Calculates a ``FileID`` from encrypted bytes that arrive in pieces. It needs 32 bytes of memory for each MiB.
public struct FileHasher: Sendable {
    /// The digests of the complete parts, one after the other.
    private var digests: [UInt8] = []
    private var part = SHA256.Hasher()
    /// How many bytes the last part has.
    private var partFill = 0

    /// Creates a hasher that has seen no bytes.
    public init() {}

    /// Adds bytes.
    public mutating func update(_ bytes: UnsafeRawBufferPointer) {
        var rest = bytes[...]
        while !rest.isEmpty {
            let piece = rest.prefix(FileID.partBytes - partFill)
            part.update(UnsafeRawBufferPointer(rebasing: piece))
            partFill += piece.count
            rest = rest.dropFirst(piece.count)
            if partFill == FileID.partBytes { endPart() }
        }
    }

    /// Adds bytes.
    public mutating func update(_ bytes: [UInt8]) {
        bytes.withUnsafeBytes { update($0) }
    }

    /// The digests of all parts so far, 32 bytes each.
    public func partDigests() -> [UInt8] {
        partFill == 0 ? digests : digests + part.digest()
    }

    /// The id of all bytes so far.
    public func id() -> FileID {
        FileID(ofParts: partDigests())
    }

    private mutating func endPart() {
        digests += part.digest()
        part = SHA256.Hasher()
        partFill = 0
    }
}
