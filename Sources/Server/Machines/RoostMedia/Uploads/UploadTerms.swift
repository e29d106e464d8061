import RoostCore

/// What a client has declared when it began an upload.
public struct UploadTerms: Equatable, Sendable {
    /// The account that uploads.
    public let account: UserName
    /// The length of the file in bytes.
    public let length: Int
    /// When the upload began.
    public let begunAt: WallTime
    /// Until when the account wants the file to be kept.
    public let keptUntil: WallTime

    /// Creates terms.
    public init(account: UserName, length: Int, begunAt: WallTime, keptUntil: WallTime) {
        self.account = account
        self.length = length
        self.begunAt = begunAt
        self.keptUntil = keptUntil
    }

    /// The longest file that a node can be configured to accept, 64 GiB. It keeps sums far away from overflows.
    public static let lengthMax = 1 << 36
}

/// Tells the requests that continue an upload apart. The newest wins: owners refuse bytes from older ones.
public struct UploadClaim: Comparable, Hashable, Sendable {
    /// Rises with each request. Starts from the time in milliseconds, so that the first attempt usually succeeds.
    public let number: UInt64
    /// Decides between two requests that chose the same number.
    public let tieBreaker: UInt64

    /// No request yet.
    public static let none = UploadClaim(number: 0, tieBreaker: 0)

    /// Creates a claim.
    public init(number: UInt64, tieBreaker: UInt64) {
        self.number = number
        self.tieBreaker = tieBreaker
    }

    /// Sorts older requests first.
    public static func < (left: UploadClaim, right: UploadClaim) -> Bool {
        (left.number, left.tieBreaker) < (right.number, right.tieBreaker)
    }
}

/// How far an owner has an upload.
public struct UploadStatus: Equatable, Sendable {
    /// What the client has declared.
    public let terms: UploadTerms
    /// The bytes that this owner has. After a claim or a sync they are on stable storage.
    public let offset: Int
    /// Whether the file is complete, verified and on stable storage.
    public let isStored: Bool

    /// Creates a status.
    public init(terms: UploadTerms, offset: Int, isStored: Bool) {
        self.terms = terms
        self.offset = offset
        self.isStored = isStored
    }
}
