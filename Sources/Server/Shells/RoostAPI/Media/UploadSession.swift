import NIOCore
import RoostCore
import RoostMedia
import RoostRing
import RoostTransport

/// One request that continues an upload: it holds the newest claim, until a newer request takes it.
///
/// Its offset is on stable storage at a quorum of the owners when the session begins and after ``finish()``.
struct UploadSession {
    private static let claimAttemptsMax = 8
    private static let timeout = TimeSpan.seconds(20)
    /// A slow owner delays an upload by this time once. After that, the upload continues without it.
    private static let grace = TimeSpan.milliseconds(250)

    private let media: any MediaService
    let token: UploadToken
    private let claim: UploadClaim
    /// Owners that do not keep up. They copy the file later.
    private var lagging: [NodeID] = []
    /// What the client has declared.
    let terms: UploadTerms
    /// The next byte that the upload needs.
    private(set) var offset: Int = 0
    /// Whether the file is complete, verified and on stable storage at a quorum of the owners.
    private(set) var isStored: Bool = false

    /// Takes over an upload from any earlier request.
    static func open(
        _ token: UploadToken, by account: UserName, media: any MediaService
    ) async throws(Denial) -> UploadSession {
        var number = WallClock.now.milliseconds
        var random = SystemRandomNumberGenerator()
        for _ in 0..<claimAttemptsMax {
            let claim = UploadClaim(number: number, tieBreaker: random.next())
            let result = await media.askWhenFree(
                .claim(token, by: account, claim), goal: .answers(grace: .milliseconds(100)), timeout: .seconds(3))
            let newest = result.refusals.reduce(UInt64(0)) { newest, reason in
                if case .takenOver(let number) = reason { max(newest, number) } else { newest }
            }
            if newest > 0 {
                number = newest + 1
                continue
            }
            guard let furthest = result.statuses.max(by: { $0.status.offset < $1.status.offset }) else {
                // Owners that do not answer may know the upload.
                let isGone = result.end == .reached && result.refusals.allSatisfy { $0 == .gone || $0 == .ended }
                throw isGone ? .uploadGone : result.error
            }
            let terms = furthest.status.terms
            if result.isQuorum({ _ in true }) {
                var session = UploadSession(media: media, token: token, claim: claim, terms: terms)
                try await session.level(result, upTo: furthest.status.offset)
                return session
            }
            // Some owners do not know the upload, because they were away or are new: they learn of it.
            guard result.refusals.contains(.gone), !result.refusals.contains(.ended) else { throw result.error }
            let begun = await media.askWhenFree(.begin(token, terms), goal: .quorum)
            guard begun.end == .reached else { throw begun.error }
        }
        throw .uploadTakenOver
    }

    /// Brings a quorum up to the highest offset of any owner: that offset may have been confirmed to the client.
    private mutating func level(_ result: CallResult<MediaReply>, upTo top: Int) async throws(Denial) {
        offset = top
        isStored = result.isQuorum { $0.status?.isStored == true }
        let behind = result.statuses.filter { $0.status.offset < top && result.owners?.contains($0.owner) == true }
        guard !result.isQuorum({ ($0.status?.offset ?? -1) >= top }) else {
            lagging = behind.map(\.owner)
            return
        }
        offset = behind.map(\.status.offset).min() ?? top
        while offset < top {
            let count = min(MediaRequest.bodyBytesMax, top - offset)
            let part = await media.ask(
                .readUpload(token, offset: offset, count: count), body: ByteBuffer(), goal: .one,
                without: behind.map(\.owner) + result.silent, timeout: UploadSession.timeout)
            if let bytes = part.accepted.first?.answer.body, bytes.readableBytes > 0 {
                try await append(bytes)
            } else {
                try await append(try await readMoved(offset..<offset + count))
            }
        }
        try await finish()
    }

    /// Reads bytes that an owner had stored as a file and has moved to the object store since.
    private func readMoved(_ range: Range<Int>) async throws(Denial) -> ByteBuffer {
        guard media.filesMove else { throw .mediaUnavailable }
        do {
            if let bytes = try await media.readMoved(token.file, range), bytes.readableBytes > 0 { return bytes }
        } catch {
            throw .objectStoreUnavailable
        }
        throw .mediaUnavailable
    }

    /// Writes the next bytes on a quorum of the owners. They may not be synced yet.
    mutating func append(_ bytes: ByteBuffer) async throws(Denial) {
        guard bytes.readableBytes <= terms.length - offset else { throw .uploadTooLong }
        let result = await media.askWhenFree(
            .append(token, claim, offset: offset), body: bytes, goal: .all(grace: UploadSession.grace),
            without: lagging, timeout: UploadSession.timeout)
        guard result.end == .reached else { throw result.error }
        lagging += result.silent + result.refused.map(\.owner)
        offset += bytes.readableBytes
    }

    /// Syncs everything on a quorum of the owners. If the upload is complete, they verify and store the file.
    mutating func finish() async throws(Denial) {
        let result = await media.askWhenFree(
            .sync(token, claim), goal: .quorum, without: lagging, timeout: UploadSession.timeout)
        guard result.end == .reached else { throw result.error }
        // An owner that was restarted may have lost bytes that were not synced yet.
        guard result.isQuorum({ ($0.status?.offset ?? -1) >= offset }) else { throw .mediaUnavailable }
        isStored = offset == terms.length
    }
}
