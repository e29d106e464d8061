import NIOCore
import RoostCore
import RoostFiles
import RoostMedia
import RoostRing

/// An owner's answer to a media request, with the bytes that belong to it.
public struct MediaReply: Sendable {
    /// The answer.
    public let answer: MediaAnswer
    /// The bytes of a file; empty for most answers.
    public let body: ByteBuffer

    /// The state of an upload, if that is the answer.
    var status: UploadStatus? { if case .upload(let status) = answer { status } else { nil } }

    /// Creates a reply.
    public init(_ answer: MediaAnswer, _ body: ByteBuffer = ByteBuffer()) {
        self.answer = answer
        self.body = body
    }
}

/// Media, stored on the owners of each file's slot.
public protocol MediaService: Sendable {
    /// The limits that clients are told.
    var limits: MediaLimits { get }

    /// Asks the owners of a file. Returns once the goal is reached or out of reach.
    ///
    /// Files follow a change of the ring later than messages do. So former owners are asked as well: for a file that no
    /// owner has, to read or delete it, and by each claim of an upload. Their answers are in the result, but form no
    /// quorum.
    /// - Parameters:
    ///   - request: the request for each owner.
    ///   - body: the bytes to write; empty for most requests.
    ///   - goal: the answers that are needed.
    ///   - excluded: owners that are not asked. They count as if they had refused.
    ///   - timeout: the longest wait for the owners. A question to other nodes can take as long again, and 2 s more.
    /// - Returns: the answers so far.
    func ask(
        _ request: MediaRequest, body: ByteBuffer, goal: CallGoal, without excluded: [NodeID], timeout: TimeSpan
    ) async -> CallResult<MediaReply>

    /// Opens a file for a download. Returns `nil` if its bytes are not on this node's disk, or if many are open.
    func open(_ file: FileID) async -> FileOnDisk?

    /// Whether the owners move files to an object store.
    var filesMove: Bool { get }

    /// Reads a range of a file from the object store.
    /// - Parameters:
    ///   - file: the file.
    ///   - range: the bytes; they exist.
    /// - Throws: any error if the object store cannot be reached.
    /// - Returns: all bytes of the range; `nil` if the file is not there.
    func readMoved(_ file: FileID, _ range: Range<Int>) async throws -> ByteBuffer?
}

extension MediaService {
    /// Whether an owner has a file.
    public func has(_ file: FileID) async -> Bool { await ask(.find(file), goal: .one).end == .reached }

    /// Reads a range that exists, from the owners or from the object store.
    public func bytes(_ range: Range<Int>, of file: FileID) async throws -> [UInt8] {
        var (pieces, all) = (FilePieces(file, range, media: self), ByteBuffer())
        while let (bytes, rest) = try await pieces.next() {
            all.writeImmutableBuffer(bytes)
            pieces = rest
        }
        return Array(buffer: all)
    }

    /// Asks the owners of a file with a request that has no body.
    func ask(
        _ request: MediaRequest, goal: CallGoal, timeout: TimeSpan = .seconds(5)
    ) async -> CallResult<MediaReply> {
        await ask(request, body: ByteBuffer(), goal: goal, without: [], timeout: timeout)
    }

    /// Asks the owners of a file, and again for up to `timeout` while their disks are too busy for a quorum. Many
    /// uploads at once then become slower instead of failing. The request must be safe to repeat.
    func askWhenFree(
        _ request: MediaRequest, body: ByteBuffer = ByteBuffer(), goal: CallGoal, without excluded: [NodeID] = [],
        timeout: TimeSpan = .seconds(5)
    ) async -> CallResult<MediaReply> {
        let end = ContinuousClock.now + .nanoseconds(timeout.nanoseconds)
        while true {
            let result = await ask(request, body: body, goal: goal, without: excluded, timeout: timeout)
            guard result.refusals.contains(.busy), !result.isQuorum({ _ in true }), .now < end else { return result }
            do {
                try await Task.sleep(for: .milliseconds(Int.random(in: 20...200)))
            } catch {
                return result
            }
        }
    }
}

extension CallResult where Answer == MediaReply {
    /// The reasons of the owners that refused.
    var refusals: [MediaRefusal] {
        refused.compactMap { vote in
            if case .refused(let reason) = vote.answer.answer { reason } else { nil }
        }
    }

    /// The state of an upload at each owner that has accepted.
    var statuses: [(owner: NodeID, status: UploadStatus)] {
        accepted.compactMap { vote in vote.answer.status.map { (vote.owner, $0) } }
    }

    /// The error for a request about a stored file. Clients give up a file that is gone, so a file counts as gone only
    /// if no quorum can have it. A busy owner, or one with a failing disk, may have it.
    var fileError: Denial {
        guard let owners else { return error }
        var lacking: UInt8 = 0
        for vote in refused where vote.answer.answer == .refused(.gone) {
            if let place = owners.firstIndex(of: vote.owner) { lacking |= 1 << UInt8(place) }
        }
        return owners.canReachQuorum(without: lacking) ? error : .mediaGone
    }

    /// Whether no quorum can have the file.
    public var isGone: Bool { fileError == .mediaGone }

    /// The error for a client whose request did not reach its goal.
    var error: Denial {
        for reason in refusals {
            switch reason {
            case .ended: return .uploadGone
            case .takenOver: return .uploadTakenOver
            case .tooLong: return .uploadTooLong
            case .wrongHash: return .wrongHash
            case .tooLarge(let limit): return .mediaTooLarge(limit: limit)
            case .tooManyUploads: return .tooManyUploads
            case .quotaUsedUp: return .mediaQuota
            case .diskFull: return .mediaFull
            case .busy: return .overloaded
            case .gone, .wrongOffset, .failed: continue
            }
        }
        return .mediaUnavailable
    }
}
