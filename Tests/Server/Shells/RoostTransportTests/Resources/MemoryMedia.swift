import Glibc
import NIOCore
import RoostAPI
import RoostCore
import RoostFiles
import RoostMedia
import RoostRing
import RoostTransport
import Synchronization

/// Three owners of media in memory. They follow the same rules as real ones.
final class MemoryMedia: MediaService {
    /// One owner.
    struct Owner {
        let id: NodeID
        /// What the owner was told about its files.
        var records: [FileID: StoredFile] = [:]
        var uploads: [UploadToken: (state: OwnedUpload, bytes: [UInt8])] = [:]
        var files: [FileID: [UInt8]] = [:]
        /// The lengths of files whose bytes are in the object store.
        var moved: [FileID: Int] = [:]
        /// Uploads that must not begin again.
        var ended: Set<UploadToken> = []
        /// Whether it refuses every other request, as if the queue for its disk were full.
        var isBusy = false
        var requests = 0
        /// Whether it does not answer.
        var isAway = false
        /// Whether the ring has changed and it is no owner any more: only claims and reads reach it.
        var isFormer = false
    }

    /// The object store cannot be reached.
    struct Outage: Error {}

    private let settings = Mutex(MediaLimits(fileBytes: 1_000_000))
    var limits: MediaLimits { settings.withLock { $0 } }
    let filesMove = true
    /// The object store; `nil` if it cannot be reached.
    let objects = Mutex<[FileID: [UInt8]]?>([:])
    private let owners = Mutex((1...3).map { Owner(id: NodeID(high: 0, low: $0)) })

    /// What a download finds on this node's disk; `nil` if only the owners have the file.
    private let onDisk = Mutex<[UInt8]?>(nil)

    func allow(bytesPerDay: Int) { settings.withLock { $0.bytesPerDay = bytesPerDay } }

    func putOnDisk(_ bytes: [UInt8]) { onDisk.withLock { $0 = bytes } }

    func open(_ file: FileID) async -> FileOnDisk? {
        guard let bytes = onDisk.withLock({ $0 }), let stream = tmpfile() else { return nil }
        fwrite(bytes, 1, bytes.count, stream)
        fflush(stream)
        let descriptor = dup(fileno(stream))
        fclose(stream)
        return FileOnDisk(descriptor: descriptor) { range in
            range.upperBound <= bytes.count
        } release: {
            close(descriptor)
        }
    }

    /// Reads or changes the owners.
    func with<Value: Sendable>(_ body: (inout [Owner]) -> Value) -> Value {
        owners.withLock { body(&$0) }
    }

    func readMoved(_ file: FileID, _ range: Range<Int>) async throws -> ByteBuffer? {
        guard let objects = objects.withLock({ $0 }) else { throw Outage() }
        return objects[file].map { ByteBuffer(bytes: $0[range]) }
    }

    func ask(
        _ request: MediaRequest, body: ByteBuffer, goal: CallGoal, without excluded: [NodeID], timeout: TimeSpan
    ) async -> CallResult<MediaReply> {
        with { owners in
            var accepted: [CallResult<MediaReply>.Vote] = []
            var refused: [CallResult<MediaReply>.Vote] = []
            for index in owners.indices where !owners[index].isFormer && !excluded.contains(owners[index].id) {
                if goal == .one, !accepted.isEmpty { break }
                if owners[index].isAway { continue }
                let reply = owners[index].answer(request, Array(body.readableBytesView))
                let vote = (owner: owners[index].id, answer: reply)
                if reply.answer.isAccepted { accepted.append(vote) } else { refused.append(vote) }
            }
            var end: CallEnd =
                accepted.count >= (goal == .one ? 1 : 2)
                ? .reached : refused.count + excluded.count >= 2 ? .refused : .timedOut
            if case .answers = goal, accepted.count + refused.count >= 2 { end = .reached }
            for index in owners.indices where owners[index].isFormer && request.isForFormerOwners(after: end) {
                let vote = (owner: owners[index].id, answer: owners[index].answer(request, []))
                if vote.answer.answer.isAccepted {
                    accepted.append(vote)
                } else if vote.answer.answer != .refused(.gone) {
                    refused.append(vote)
                }
            }
            return CallResult(
                end, of: Owners(owners.filter { !$0.isFormer }.map(\.id)), accepted: accepted, refused: refused,
                excluded: excluded)
        }
    }
}

extension MediaRequest {
    fileprivate func isForFormerOwners(after end: CallEnd) -> Bool {
        switch self {
        case .claim: true
        case .find, .read, .readUpload: end == .refused
        case .begin, .append, .sync, .abandon, .delete, .copy, .compare, .list, .describe, .restore, .adopt: false
        }
    }
}

extension MemoryMedia.Owner {
    fileprivate mutating func answer(_ request: MediaRequest, _ body: [UInt8]) -> MediaReply {
        requests += 1
        if isBusy, !requests.isMultiple(of: 2) { return MediaReply(.refused(.busy)) }
        do throws(MediaRefusal) {
            return try carryOut(request, body)
        } catch {
            return MediaReply(.refused(error))
        }
    }

    private mutating func carryOut(_ request: MediaRequest, _ body: [UInt8]) throws(MediaRefusal) -> MediaReply {
        switch request {
        case .begin(let token, let terms):
            guard !ended.contains(token) else { throw .ended }
            if uploads[token] == nil { uploads[token] = (OwnedUpload(terms: terms, now: 0), []) }
            return try status(of: token)
        case .claim(let token, let account, let claim):
            guard !ended.contains(token) else { throw .ended }
            guard uploads[token]?.state.terms.account == account else { throw .gone }
            try uploads[token]?.state.accept(claim, now: 0)
            return try commit(token)
        case .append(let token, let claim, let offset):
            guard var upload = uploads[token] else { throw .gone }
            try upload.state.accept(claim, now: 0)
            upload.bytes += body[try upload.state.known(of: body.count, at: offset)...]
            upload.state.wrote(upTo: upload.bytes.count)
            uploads[token] = upload
            return try status(of: token)
        case .sync(let token, let claim):
            try uploads[token]?.state.accept(claim, now: 0)
            return try commit(token)
        case .readUpload(let token, let offset, let count):
            guard let bytes = uploads[token]?.bytes, offset < bytes.count else { throw .gone }
            return MediaReply(.bytes, ByteBuffer(bytes: bytes[offset...].prefix(count)))
        case .abandon(let token, _):
            guard uploads.removeValue(forKey: token) != nil else { throw .gone }
            ended.insert(token)
            return MediaReply(.done)
        case .find(let file):
            guard let length = moved[file] ?? files[file]?.count else { throw .gone }
            return MediaReply(.file(records[file] ?? StoredFile(length: length, digests: [], holds: [])))
        case .read(let file, let offset, let count):
            guard let bytes = files[file], offset < bytes.count else { throw .gone }
            return MediaReply(.bytes, ByteBuffer(bytes: bytes[offset...].prefix(count)))
        case .delete(let file, let account, let time):
            if var record = records[file] {
                guard record.delete(by: account, at: time) else { throw .gone }
                records[file] = record
                if record.isKept(at: time) { return MediaReply(.done) }
            }
            guard files.removeValue(forKey: file) != nil else { throw .gone }
            return MediaReply(.done)
        case .copy(let file, let record):
            guard files[file] != nil else { throw .gone }
            records[file] = record
            return MediaReply(.done)
        case .compare, .list, .describe, .restore, .adopt:
            throw .failed
        }
    }

    private mutating func commit(_ token: UploadToken) throws(MediaRefusal) -> MediaReply {
        guard let upload = uploads[token] else { throw .gone }
        if upload.state.isComplete, moved[token.file] == nil {
            var hasher = FileHasher()
            hasher.update(upload.bytes)
            guard hasher.id() == token.file else {
                uploads[token] = nil
                throw .wrongHash
            }
            files[token.file] = upload.bytes
        }
        return try status(of: token)
    }

    private func status(of token: UploadToken) throws(MediaRefusal) -> MediaReply {
        guard let state = uploads[token]?.state else { throw .gone }
        let isStored = files[token.file] != nil || moved[token.file] != nil
        return MediaReply(.upload(UploadStatus(terms: state.terms, offset: state.written, isStored: isStored)))
    }
}
