import RoostCore
import RoostFiles

/// The uploads that an owner knows, and how much each account uploads.
public struct UploadTable: Sendable {
    /// The result of a request to begin an upload.
    public enum Begin: Equatable, Sendable {
        /// The upload is known already.
        case known
        /// The upload is new. The account's oldest idle upload may have ended, to make room for it.
        case new(replacing: UploadToken?)
    }

    /// An account's uploads.
    private struct Use: Sendable {
        /// When the count of bytes began.
        var since: WallTime
        /// The bytes uploaded since then, and those that unfinished uploads may still bring.
        var bytes = 0
        /// The unfinished uploads, oldest first.
        var tokens: [UploadToken] = []
    }

    /// An unfinished upload ends after this time, and a finished one is forgotten.
    public static let lifetime = TimeSpan.days(1)
    /// An upload that had no request for this long makes room for another one.
    public static let idleTime = TimeSpan.seconds(60)

    private let limits: MediaLimits
    private var uploads: [UploadToken: OwnedUpload] = [:]
    /// Uploads whose file is stored. Their clients may still ask for the offset.
    private var finished: [UploadToken: UploadTerms] = [:]
    /// Uploads that have ended without a file, and when that can be forgotten. An owner that has missed the end would
    /// otherwise bring them back.
    private var ended: [UploadToken: WallTime] = [:]
    private var uses: [UserName: Use] = [:]

    /// Ended uploads that are remembered.
    private static let endedMax = 16 * 1024

    /// Creates an empty table.
    public init(limits: MediaLimits) {
        self.limits = limits
    }

    /// The number of unfinished uploads.
    public var count: Int { uploads.count }

    /// The state of an unfinished upload.
    public func upload(_ token: UploadToken) -> OwnedUpload? { uploads[token] }

    /// Whether a file has an unfinished upload. It looks at all of them.
    public func hasUpload(of file: FileID) -> Bool { uploads.keys.contains { $0.file == file } }

    /// What the client declared for an upload whose file is stored.
    public func finishedTerms(of token: UploadToken) -> UploadTerms? { finished[token] }

    /// Changes the state of an unfinished upload.
    public mutating func update<Result>(
        _ token: UploadToken, _ body: (inout OwnedUpload) throws(MediaRefusal) -> Result
    ) throws(MediaRefusal) -> Result {
        guard var upload = uploads[token] else { throw ended[token] == nil ? .gone : .ended }
        let result = try body(&upload)
        uploads[token] = upload
        return result
    }

    /// Adds a new upload, if the account may begin one.
    public mutating func begin(
        _ token: UploadToken, _ terms: UploadTerms, now: WallTime
    ) throws(MediaRefusal) -> Begin {
        if let known = uploads[token]?.terms ?? finished[token] {
            guard known.account == terms.account, known.length == terms.length else { throw .gone }
            return .known
        }
        guard ended[token] == nil else { throw .ended }
        guard terms.length <= limits.fileBytes else { throw .tooLarge(limit: limits.fileBytes) }
        let use = use(of: terms.account, now: now)
        guard terms.length <= limits.bytesPerDay - use.bytes else { throw .quotaUsedUp }
        var replaced: UploadToken?
        if use.tokens.count >= limits.uploads {
            let idle = use.tokens.first { token in
                uploads[token].map { now >= $0.touchedAt + UploadTable.idleTime } ?? true
            }
            guard let idle else { throw .tooManyUploads }
            end(idle)
            replaced = idle
        }
        add(token, OwnedUpload(terms: terms, now: now))
        return .new(replacing: replaced)
    }

    /// Adds an upload whose file is stored.
    public mutating func restore(finished token: UploadToken, _ terms: UploadTerms) {
        finished[token] = terms
    }

    /// The file of an upload is stored.
    public mutating func finish(_ token: UploadToken) {
        guard let upload = uploads.removeValue(forKey: token) else { return }
        uses[upload.terms.account]?.tokens.removeAll { $0 == token }
        finished[token] = upload.terms
    }

    /// Removes an unfinished upload for good: it cannot begin again.
    public mutating func end(_ token: UploadToken) {
        guard let terms = uploads[token]?.terms else { return }
        remove(token)
        if ended.count >= UploadTable.endedMax { ended.removeAll() }
        ended[token] = terms.begunAt + UploadTable.lifetime
    }

    /// Removes an unfinished upload. The bytes that did not arrive are not counted.
    public mutating func remove(_ token: UploadToken) {
        guard let upload = uploads.removeValue(forKey: token) else { return }
        uses[upload.terms.account]?.tokens.removeAll { $0 == token }
        uses[upload.terms.account]?.bytes -= upload.terms.length - upload.written
    }

    /// Removes the uploads whose time is over. Returns them, finished ones included.
    public mutating func expire(now: WallTime) -> [UploadToken] {
        func isOver(_ terms: UploadTerms) -> Bool { now >= terms.begunAt + UploadTable.lifetime }
        var over = uploads.filter { isOver($0.value.terms) }.map(\.key)
        for token in over { remove(token) }
        over += finished.filter { isOver($0.value) }.map(\.key)
        finished = finished.filter { !isOver($0.value) }
        ended = ended.filter { now < $0.value }
        uses = uses.filter {
            !$0.value.tokens.isEmpty || now < $0.value.since + UploadTable.lifetime
        }
        return over.sorted { $0.description < $1.description }
    }

    /// Adds an upload without a check of the limits, such as one that was found on disk.
    public mutating func add(_ token: UploadToken, _ upload: OwnedUpload) {
        uploads[token] = upload
        var use = use(of: upload.terms.account, now: upload.touchedAt)
        use.bytes += upload.terms.length
        use.tokens.append(token)
        uses[upload.terms.account] = use
    }

    /// An account's uploads, with a new count of bytes if the last one is a day old.
    private func use(of account: UserName, now: WallTime) -> Use {
        guard var use = uses[account] else { return Use(since: now) }
        guard now >= use.since + UploadTable.lifetime else { return use }
        use.since = now
        use.bytes = use.tokens.reduce(0) { $0 + (uploads[$1]?.terms.length ?? 0) }
        return use
    }
}
