import RoostCore

/// An owner's state of one upload.
public struct OwnedUpload: Equatable, Sendable {
    /// What the client has declared.
    public let terms: UploadTerms
    /// The newest request that continues the upload.
    public private(set) var claim = UploadClaim.none
    /// The bytes that are written.
    public private(set) var written: Int
    /// The bytes that are on stable storage.
    public private(set) var synced: Int
    /// When something last happened.
    public private(set) var touchedAt: WallTime

    /// Creates the state of a new upload, or of one that was found on disk with `written` bytes. Those may not be
    /// synced yet.
    public init(terms: UploadTerms, written: Int = 0, now: WallTime) {
        self.terms = terms
        self.written = written
        synced = 0
        touchedAt = now
    }

    /// Whether all bytes are written.
    public var isComplete: Bool { written == terms.length }

    /// Lets a request continue the upload. Throws if a newer one does already.
    public mutating func accept(_ claim: UploadClaim, now: WallTime) throws(MediaRefusal) {
        guard claim >= self.claim else { throw .takenOver(by: self.claim.number) }
        self.claim = claim
        touchedAt = max(touchedAt, now)
    }

    /// Checks bytes that a request sends. Returns how many of them are already known: a request may be repeated.
    public func known(of count: Int, at offset: Int) throws(MediaRefusal) -> Int {
        guard offset >= 0, count >= 0, offset <= written else { throw .wrongOffset(has: written) }
        guard count <= terms.length - offset else { throw .tooLong }
        return min(count, written - offset)
    }

    /// Bytes are written up to `offset`.
    public mutating func wrote(upTo offset: Int) {
        written = max(written, offset)
    }

    /// All bytes up to `offset` are on stable storage.
    public mutating func synced(upTo offset: Int) {
        synced = max(synced, offset)
    }
}
