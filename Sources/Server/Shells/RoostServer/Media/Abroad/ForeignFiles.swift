import Metrics
import NIOCore
import RoostAPI
import RoostAdmin
import RoostCore
import RoostFiles
import RoostMedia
import RoostRing
import RoostTransport

/// Both ends of the calls that find, read and delete the files of another region.
struct ForeignFiles: Sendable {
    /// Where a file is.
    struct Source: Sendable {
        let region: Region
        let record: StoredFile
    }

    private static let topic = Topic<[UInt8], [UInt8]>("media", .bytes, .bytes, timeout: .seconds(3))
    /// The same topic, with time for a part.
    private static let reading = Topic<[UInt8], [UInt8]>(topic.name, .bytes, .bytes, timeout: .seconds(15))

    let local: MediaGateway
    private let bytesRead = Counter(label: "roost_media_region_bytes_total")

    init(local: MediaGateway) { self.local = local }

    func answer(checking copies: CopyCheck) {
        local.regionCalls.answer(Self.topic) { try await serve($0, copies) }
    }

    /// The first region that has the file; `nil` if none has. Throws if a silent one may have it.
    func find(_ file: FileID) async throws -> Source? {
        // A region that has missed a deletion must not bring the file back.
        let known: StoredFile? = await local.record(ofAny: file)
        var failure: Denial?
        for await (region, result) in askAll(.find(file)) {
            if case .failure(let refusal) = result { failure = refusal }
            guard case .success(let bytes) = result, !bytes.isEmpty else { continue }
            var record = try StoredFile(decoding: bytes)
            if let known { record.merge(known) }
            if record.isRecord(of: file), record.isKept(at: ExpiryClock.now) {
                return Source(region: region, record: record)
            }
        }
        if let failure { throw failure }
        return nil
    }

    /// Reads up to a part.
    func read(_ range: Range<Int>, of file: FileID, from region: Region) async throws -> [UInt8] {
        var writer = ByteWriter()
        writer.writeCount(range.count)
        writer.writeRaw(Self.head(.read(file, offset: range.lowerBound, count: 1)))
        let bytes = try await local.regionCalls.ask(region, Self.reading, writer.bytes)
        bytesRead.increment(by: bytes.count)
        return bytes
    }

    /// Sends `find`, `describe` or `delete` to all other regions. An empty answer means that one lacks the file.
    func askAll(_ request: MediaRequest) -> some AsyncSequence<(Region, Result<[UInt8], Denial>), Never> {
        RegionCalls.each(local.regionCalls.others) {
            try await local.regionCalls.ask($0, Self.topic, [0] + Self.head(request))
        }
    }

    private static func head(_ request: MediaRequest) -> ArraySlice<UInt8> {
        MediaFrame.request(0, request).encode(bodyBytes: 0).dropFirst(MediaFrame.prefixBytes)
    }

    /// A question is a number of bytes to read, which may be more than a request allows, and the request.
    private func serve(_ question: [UInt8], _ copies: CopyCheck) async throws -> [UInt8] {
        var reader = ByteReader(question)
        let count: Int = try reader.readCount(limit: FileID.partBytes)
        switch try MediaFrame(head: try reader.readRaw(reader.left)) {
        case .request(_, .read(let file, let offset, _)):
            return try await local.bytes(offset..<offset + count, of: file)
        case .request(_, .find(let file)):
            guard case .file(let record) = try await answer(to: .find(file), goal: .one, copies) else { return [] }
            return record.encode()
        case .request(_, .describe(let file)):
            return await local.record(ofAny: file)?.encode() ?? []
        case .request(_, .delete(let file, let user, let time)):
            return try await answer(to: .delete(file, by: user, at: time), goal: .quorum, copies) == nil ? [] : [1]
        default:
            throw Denial.badAdminRequest("other regions only find, read and delete files")
        }
    }

    private func answer(to request: MediaRequest, goal: CallGoal, _ copies: CopyCheck) async throws -> MediaAnswer? {
        let result: CallResult<MediaReply> = try await copies.result(of: request) {
            await local.ask(request, body: ByteBuffer(), goal: goal, without: [], timeout: .seconds(2))
        }
        guard result.end == .reached || result.isGone else { throw Denial.retry("too few owners answer") }
        return result.end == .reached ? result.accepted.first?.answer.answer : nil
    }
}

extension MediaGateway {
    /// An owner's record of a file, even if the file is deleted.
    func record(ofAny file: FileID) async -> StoredFile? {
        let result = await ask(.describe(file), body: ByteBuffer(), goal: .one, without: [], timeout: .seconds(2))
        if case .file(let record) = result.accepted.first?.answer.answer { return record }
        return nil
    }
}
