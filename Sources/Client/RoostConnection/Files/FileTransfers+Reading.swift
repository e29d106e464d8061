import NIOHTTP1
import RoostCore
import RoostFiles

extension FileTransfers {
    /// The most bytes that ``read(_:of:)`` returns at once: some seconds of a video.
    public static let readBytesMax = 8 * 1024 * 1024

    /// Reads some bytes from the middle of a file into memory, for players. Returns fewer at the end of the file, and
    /// at most ``readBytesMax``.
    ///
    /// The id covers only the whole file. Here the tag of each chunk proves that it belongs to the file and to its
    /// place.
    public func read(_ range: Range<Int>, of reference: SharedFile) async throws(TransferFailure) -> [UInt8] {
        let layout = reference.layout
        let wanted = range.prefix(FileTransfers.readBytesMax).clamped(to: 0..<layout.size)
        guard let first = layout.chunks(ofPlain: wanted).first, let last = layout.chunks(ofPlain: wanted).last else {
            return []
        }
        let stored = layout.stored(ofChunk: first).lowerBound..<layout.stored(ofChunk: last).upperBound
        let sealed = try await storedBytes(stored, of: reference)
        guard sealed.count == stored.count else { throw .damaged(.wrongLength) }
        let cipher = FileCipher(key: reference.key, layout: layout)
        var plain: [UInt8] = []
        for chunk in first...last {
            let place = layout.stored(ofChunk: chunk)
            let bytes = Array(sealed[(place.lowerBound - stored.lowerBound)..<(place.upperBound - stored.lowerBound)])
            do throws(FileDamage) {
                plain += try cipher.open(bytes, chunk: chunk)
            } catch {
                throw .damaged(error)
            }
        }
        let start = wanted.lowerBound - layout.plain(ofChunk: first).lowerBound
        return Array(plain[start..<start + wanted.count])
    }

    private func storedBytes(
        _ range: Range<Int>, of reference: SharedFile
    ) async throws(TransferFailure) -> [UInt8] {
        let path = FileTransfers.path(reference.id)
        let answer = try await firstAnswer(
            .GET, path, headers: ["Range": "bytes=\(range.lowerBound)-\(range.upperBound - 1)"])
        guard answer.status == 206 else { throw TransferAnswer(answer, of: path).failure }
        return answer.body
    }

    /// Asks one node after the other, until one gives an answer that the others would give too.
    func firstAnswer(
        _ method: HTTPMethod, _ path: String, headers: HTTPHeaders = [:], json: [UInt8]? = nil
    ) async throws(TransferFailure) -> HTTPAnswer {
        var failure = TransferFailure.interrupted(.unreachable(url: path, reason: "no node"))
        for node in nodes {
            do throws(ClientError) {
                let answer = try await NodeResources(node, token: token)
                    .request(method, path, headers: headers, json: json)
                let refusal = TransferAnswer(answer, of: path)
                guard refusal.isTemporary else { return answer }
                failure = .interrupted(refusal.error(of: node))
            } catch {
                failure = .interrupted(error)
            }
        }
        throw failure
    }
}
