import NIOCore
import RoostCore
import RoostFiles
import RoostMedia
import RoostRing

/// Reads a range of a file piece by piece: from its owners' disks, or from the object store if they have moved it.
///
/// The next piece is read while the client takes the last one. So at most three are in memory for each client.
struct FilePieces: Sendable {
    /// The size of a piece from an owner, and of the first ones from the object store.
    static let bytesMin = MediaRequest.bodyBytesMax
    /// An object store answers late, so a client that reads fast gets larger pieces from there.
    private static let movedBytesMax = 1024 * 1024

    private let media: any MediaService
    private let file: FileID
    private var range: Range<Int>
    private var hasMoved = false
    /// The error if the object store does not have the file, either. Owners that are away may still have it.
    private var absence = Denial.mediaGone
    private var movedBytes = bytesMin
    /// When the last piece from the object store arrived, and how long that took.
    private var last: (arrivedAt: ContinuousClock.Instant, wait: Duration)?

    init(_ file: FileID, _ range: Range<Int>, media: any MediaService) {
        self.media = media
        self.file = file
        self.range = range
    }

    /// The next bytes, and the pieces after them; `nil` at the end of the range.
    func next() async throws(Denial) -> (bytes: ByteBuffer, rest: FilePieces)? {
        guard !range.isEmpty else { return nil }
        var rest = self
        let bytes = if hasMoved { try await rest.readMoved() } else { try await rest.readFromOwners() }
        rest.range = range.lowerBound + bytes.readableBytes..<range.upperBound
        return (bytes, rest)
    }

    private mutating func readFromOwners() async throws(Denial) -> ByteBuffer {
        let count = min(FilePieces.bytesMin, range.count)
        let result = await media.ask(.read(file, offset: range.lowerBound, count: count), goal: .one)
        if let bytes = result.accepted.first?.answer.body, (1...count).contains(bytes.readableBytes) { return bytes }
        guard media.filesMove, result.refusals.contains(.gone) else { throw result.error }
        hasMoved = true
        absence = result.fileError
        return try await readMoved()
    }

    private mutating func readMoved() async throws(Denial) -> ByteBuffer {
        let start = ContinuousClock.now
        if let last {
            let isFast = start - last.arrivedAt < last.wait
            movedBytes = isFast ? min(2 * movedBytes, FilePieces.movedBytesMax) : FilePieces.bytesMin
        }
        let part = range.prefix(movedBytes)
        let bytes: ByteBuffer?
        do {
            bytes = try await media.readMoved(file, part)
        } catch {
            throw .objectStoreUnavailable
        }
        guard let bytes, bytes.readableBytes > 0 else { throw absence }
        last = (.now, .now - start)
        return bytes
    }
}
