import RoostCore
import RoostFiles
import RoostMedia

/// Fuzzes the heads of media frames, and an owner's table of uploads and record of a file. Nothing is written to disk.
struct MediaInput {
    private static let now: WallTime = 1_000_000_000
    private static let bodyBytes = 100

    private var uploads = UploadTable(limits: MediaLimits(uploads: 2))
    private var file = StoredFile(length: bodyBytes, digests: SHA256.hash([]), holds: [])

    static func run(_ sequence: FrameSequence) throws -> Bool {
        var owner = MediaInput()
        for step in sequence.steps {
            let frame = try MediaFrame(head: step.frame)
            let read: MediaFrame = readBack(frame) { try MediaFrame(head: head(of: frame)) }
            if read != frame { fatalError("a frame changed by encoding: \(frame)") }
            guard case .request(let number, let request) = frame else { continue }
            let answer: MediaAnswer
            do throws(MediaRefusal) {
                answer = try owner.carryOut(request)
            } catch {
                answer = .refused(error)
            }
            readBack(answer) { try MediaFrame(head: head(of: .answer(number, answer))) }
        }
        _ = owner.uploads.expire(now: now)
        return true
    }

    private mutating func carryOut(_ request: MediaRequest) throws(MediaRefusal) -> MediaAnswer {
        let now = MediaInput.now
        switch request {
        case .begin(let token, let terms): _ = try uploads.begin(token, terms, now: now)
        case .claim(let token, _, let claim):
            try uploads.update(token) { upload throws(MediaRefusal) in try upload.accept(claim, now: now) }
        case .append(let token, _, let offset):
            try uploads.update(token) { upload throws(MediaRefusal) in
                _ = try upload.known(of: MediaInput.bodyBytes, at: offset)
                upload.wrote(upTo: offset + MediaInput.bodyBytes)
            }
        case .sync(let token, _):
            guard let terms = uploads.upload(token)?.terms else { throw .gone }
            uploads.finish(token)
            file.keep(
                by: terms.account, until: terms.keptUntil,
                at: terms.begunAt)
        case .abandon(let token, _): uploads.end(token)
        case .delete(_, let account, let time): _ = file.delete(by: account, at: time)
        case .copy(_, let other), .adopt(_, let other):
            _ = other.isPart(other.partCount - 1, [0])
            file.merge(other)
        case .readUpload, .find, .read, .describe: break
        case .restore(_, let other, let part): _ = other.isPart(part, [0])
        case .list(let places, let last): return .files(FileIndex().page(of: places, after: last))
        case .compare(let digests): return .matches(digests.map(FileIndex().matches))
        }
        return .file(file)
    }

    static var seeds: [FrameSequence] {
        guard let user = UserName("p0") else { return [] }
        let (id, node) = (FileID(ofParts: []), UniqueID(high: 1, low: 1))
        let (token, claim) = (UploadToken(file: id, secret: node), UploadClaim(number: 1, tieBreaker: 1))
        let terms = UploadTerms(account: user, length: bodyBytes, begunAt: now, keptUntil: now)
        var file = MediaInput().file
        file.keep(by: user, until: now, at: now)
        let requests: [[MediaRequest]] = [
            [
                .begin(token, terms), .claim(token, by: user, claim), .append(token, claim, offset: 0),
                .sync(token, claim),
            ],
            [.begin(token, terms), .readUpload(token, offset: 0, count: 1), .abandon(token, by: user)],
            [.copy(id, file), .find(id), .read(id, offset: 0, count: 1), .delete(id, by: user, at: now)],
            [.compare([.places(16..<32, 1), .file(id, 2)])],
            [.list(16..<32, after: id), .describe(id), .restore(id, file, part: 0), .adopt(id, file)],
        ]
        let others: [MediaFrame] = [
            .hello(MediaHello(cluster: node, from: node, to: node)), .answer(1, .file(file)),
            .answer(1, .upload(UploadStatus(terms: terms, offset: 1, isStored: false))),
            .answer(1, .refused(.wrongOffset(has: 1))), .answer(1, .matches([true, false])),
            .answer(1, .files([.file(id, 2)])),
        ]
        return requests.map { FrameSequence($0.map { head(of: .request(1, $0)) }, .secondFormat) }
            + others.map { FrameSequence([head(of: $0)], .secondFormat) }
    }

    private static func head(of frame: MediaFrame) -> [UInt8] {
        Array(frame.encode(bodyBytes: 0)[MediaFrame.prefixBytes...])
    }
}
