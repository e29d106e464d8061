import Foundation
import NIOCore
import RoostAPI
import RoostAdmin
import RoostCore
import RoostFiles
import RoostMedia
import RoostRing
import RoostTransport

/// Both ends of the transfer of a closing region's files. That region reads them as for a backup, and the other one
/// stores them as in a restore, with their ids and holds.
struct FileEvacuation: Sendable {
    private struct Listing: Codable, Sendable {
        let files: [String]
        let next: Int?
    }

    private struct Part: Codable, Sendable {
        let file: String
        let range: Range<Int>
        let digest: Data
    }

    private static let list = Topic<Int, Listing>("files-list", .json, .json, timeout: .seconds(60))
    /// The answer is empty if nobody keeps the file.
    private static let record = Topic<String, [UInt8]>("files-record", .json, .bytes, timeout: .seconds(30))
    /// The answer is empty if no copy of the part is whole.
    private static let part = Topic<Part, [UInt8]>("files-part", .json, .bytes, timeout: .seconds(60))

    let media: MediaGateway
    let sources: @Sendable () async throws -> FileSources

    private var calls: RegionCalls { media.regionCalls }

    func answer() {
        calls.answer(ClosingPage.files) { try await page($0) }
        calls.answer(Self.list) { first in
            let all: FileSources = try await sources()
            let count: Int = all.ring.slotCount.value
            guard (0..<count).contains(first) else { throw Denial.badAdminRequest("the cursor is not in the ring") }
            let slots: [[String: UInt64]] = try await all.list(from: first)
            return Listing(files: slots.flatMap(\.keys), next: first + slots.count < count ? first + slots.count : nil)
        }
        calls.answer(Self.record) { try await sources().record(of: try Self.file($0))?.encode() ?? [] }
        calls.answer(Self.part) { part in
            guard part.range.lowerBound >= 0, part.range.upperBound <= UploadTerms.lengthMax,
                part.range.count <= FileID.partBytes
            else { throw Denial.badAdminRequest("this is no part of a file") }
            let bytes: ByteBuffer? = try await sources()
                .read(part.range, of: try Self.file(part.file), Array(part.digest))
            return bytes.map { Array(buffer: $0) } ?? []
        }
    }

    private func page(_ question: ClosingPage.Question) async throws -> ClosingPage {
        let source: Region = try question.partner(in: calls)
        let listing: Listing = try await calls.ask(source, Self.list, question.cursor)
        let end: ContinuousClock.Instant = question.end(after: .seconds(600))
        // Files stay listed after their transfer. In a fixed order, they could use up the time of each pass.
        let found: RegionStock = try await RegionStock.sum(of: listing.files.shuffled()) { name in
            let bytes: [UInt8]
            do {
                bytes = try await calls.ask(source, Self.record, name)
            } catch let refusal as Denial where refusal.codeName == "UNREADABLE" {
                return RegionStock(damagedFiles: 1)
            }
            guard !bytes.isEmpty, let record = try await missing(try StoredFile(decoding: bytes)) else {
                return RegionStock()
            }
            if .now < end, try await !fetch(record, from: source) { return RegionStock(damagedFiles: 1) }
            return RegionStock(files: 1)
        }
        return ClosingPage(found: found, next: listing.next)
    }

    /// The record to store; `nil` if a majority of the owners here has the file with these holds, or its deletion.
    private func missing(_ theirs: StoredFile) async throws -> StoredFile? {
        let file = FileID(ofParts: theirs.digests)
        var wanted: StoredFile = theirs
        if let known = await media.record(ofAny: file) { wanted.merge(known) }
        guard let prolonged = await media.prolonged(wanted, of: file) else { return wanted }
        guard prolonged.isKept(at: ExpiryClock.now) else { return nil }
        let owners: CallResult<MediaReply> = await media.ask(
            .find(file), body: ByteBuffer(), goal: .answers(grace: .seconds(2)), without: [],
            timeout: MediaKeeper.timeout)
        let isKept: Bool = owners.isQuorum { reply in
            guard case .file(let stored) = reply.answer else { return false }
            var merged: StoredFile = stored
            merged.merge(theirs)
            return merged == stored
        }
        return isKept ? nil : prolonged
    }

    /// Returns false if the file is damaged. The next pass checks the result.
    private func fetch(_ record: StoredFile, from source: Region) async throws -> Bool {
        let file = FileID(ofParts: record.digests)
        let name: String = file.description
        // A copy that readers have caused lacks only the full holds.
        if await media.has(file) {
            let offer: CallResult<MediaReply> = await media.ask(
                .copy(file, record), body: ByteBuffer(), goal: .quorum, without: [], timeout: MediaKeeper.timeout)
            if offer.end == .reached { return true }
        }
        for index in 0..<record.partCount {
            let part = Part(file: name, range: record.range(ofPart: index), digest: Data(record.digest(ofPart: index)))
            let bytes: [UInt8] = try await calls.ask(source, Self.part, part)
            // It may have been deleted meanwhile.
            guard !bytes.isEmpty else { return try await calls.ask(source, Self.record, name).isEmpty }
            let piece = RestoredPart(index, of: record, bytes: bytes)
            guard try await FileRestorer(media: media).store(piece, as: record) == index + 1 else { break }
        }
        return true
    }

    private static func file(_ name: String) throws -> FileID {
        guard let file = FileID(name) else { throw Denial.badAdminRequest("this is no file's id") }
        return file
    }
}
