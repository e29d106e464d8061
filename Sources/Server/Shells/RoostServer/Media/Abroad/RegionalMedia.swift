import Foundation
import NIOCore
import RoostAPI
import RoostAdmin
import RoostControl
import RoostCore
import RoostFiles
import RoostMedia
import RoostMembership
import RoostRing
import RoostTransport
import Synchronization

/// The files of all regions. A file's id names no region, so one that is missing here is looked for in all others.
///
/// The file's first owner makes this region's copy, for the readers at all nodes. A reader who cannot wait for it gets
/// the bytes from the other region.
final class RegionalMedia: MediaService {
    private struct Order: Codable, Sendable {
        let region: String
        let record: Data
    }

    private static let fetch = Topic<Order, Void>("fetch", .json, .emptyObject, timeout: .seconds(10))
    /// A reader waits this long for the copy of a file up to this size.
    private static let (patience, awaitedBytesMax): (Duration, Int) = (.seconds(8), 64 << 20)
    private static let sourcesMax: Int = 4096

    private let local: MediaGateway
    private let control: ControlShell
    private let abroad: ForeignFiles
    private let fetcher: FileFetcher
    private let copies: CopyCheck
    /// The regions of the files that are read without a copy.
    private let sources = Mutex<[FileID: Region]>([:])

    init(_ local: MediaGateway, control: ControlShell) {
        (self.local, self.control, abroad) = (local, control, ForeignFiles(local: local))
        (fetcher, copies) = (FileFetcher(abroad: abroad), CopyCheck(abroad: abroad))
        abroad.answer(checking: copies)
        local.regionCalls.answer(UndoneReleases.protectFiles) {
            try await LaterHoldersFiles(store: local.store).protect(after: $0)
        }
        local.regionCalls.answer(Self.fetch) { [self] order in
            if let region = local.regionCalls.others.first(where: { $0.name == order.region }) {
                try await copyHere(.init(region: region, record: try StoredFile(decoding: Array(order.record))))
            }
        }
    }

    var limits: MediaLimits { local.limits }

    var filesMove: Bool { local.filesMove }

    func open(_ file: FileID) async -> FileOnDisk? { await local.open(file) }

    func readMoved(_ file: FileID, _ range: Range<Int>) async throws -> ByteBuffer? {
        try await local.readMoved(file, range)
    }

    func ask(
        _ request: MediaRequest, body: ByteBuffer, goal: CallGoal, without excluded: [NodeID], timeout: TimeSpan
    ) async -> CallResult<MediaReply> {
        func askHere() async -> CallResult<MediaReply> {
            await local.ask(request, body: body, goal: goal, without: excluded, timeout: timeout)
        }
        guard !local.regionCalls.others.isEmpty else { return await askHere() }
        switch request {
        // These can add a file or a hold.
        case .begin, .claim, .sync, .copy:
            let registers: any RegisterService = control.registers(isGated: false)
            return await control.closingGate.pass(to: local.regionCalls.own, in: registers, askHere)
                ?? CallResult(.timedOut)
        default: break
        }
        do {
            let here: CallResult<MediaReply> = try await copies.result(of: request, ask: askHere)
            switch request {
            case .find(let file) where here.end == .reached:
                sources.withLock { $0[file] = nil }
            case .find(let file) where goal == .one:
                if let record = try await find(file) { return reached(MediaReply(.file(record))) }
            case .read(let file, let offset, let count) where here.end != .reached:
                guard let region = sources.withLock({ $0[file] }) else { break }
                let bytes: [UInt8] = try await abroad.read(offset..<offset + count, of: file, from: region)
                return reached(MediaReply(.bytes, ByteBuffer(bytes: bytes)))
            case .delete(let file, _, _) where here.end == .reached || here.isGone:
                if try await delete(file, request, isHere: here.end == .reached) { return reached(MediaReply(.done)) }
            default:
                break
            }
            return here
        } catch {
            // Not "gone", because clients would give the file up.
            return CallResult(.timedOut)
        }
    }

    private func reached(_ reply: MediaReply) -> CallResult<MediaReply> {
        CallResult(.reached, accepted: [(control.local.id, reply)])
    }

    private func find(_ file: FileID) async throws -> StoredFile? {
        guard let source = try await abroad.find(file) else { return nil }
        // Each new copy would give a closing one more pass.
        let closings: Closings = try await Closings(in: control.registers(isGated: false))
        if closings[local.regionCalls.own] == nil { try await copy(file, from: source) }
        let isCopied: Bool = await local.has(file)
        sources.withLock { sources in
            if sources.count >= Self.sourcesMax { sources.remove(at: sources.startIndex) }
            sources[file] = isCopied ? nil : source.region
        }
        return source.record.copy(at: WallClock.now)
    }

    private func copy(_ file: FileID, from source: ForeignFiles.Source) async throws {
        let alive: [MemberDescription] = await control.read { $0.members.filter(\.status.isPresent).map(\.description) }
        let owners = await local.owners(of: file)?.compactMap { owner in alive.first { $0.id == owner } }
        guard let first = owners?.first, first.id != control.local.id else { return try await copyHere(source) }
        let order = Order(region: source.region.name, record: Data(source.record.encode()))
        do {
            try await local.regionCalls.ask(node: first.address, of: local.regionCalls.own, Self.fetch, order)
        } catch {
            try await copyHere(source)
        }
    }

    private func copyHere(_ source: ForeignFiles.Source) async throws {
        let patience: Duration = source.record.length <= Self.awaitedBytesMax ? Self.patience : .zero
        try await fetcher.fetch(FileID(ofParts: source.record.digests), from: source, patience: patience)
    }

    /// Returns whether another region had the file. Silent ones do not matter if the original was here: they ask.
    private func delete(_ file: FileID, _ request: MediaRequest, isHere: Bool) async throws -> Bool {
        let isOriginal: Bool = isHere ? await local.record(ofAny: file)?.isCopy == false : false
        var isFound: Bool = false
        for await (_, result) in abroad.askAll(request) where !isOriginal {
            if try !result.get().isEmpty { isFound = true }
        }
        return isFound
    }
}
