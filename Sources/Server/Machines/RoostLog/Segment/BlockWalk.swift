import RoostCore

/// Walks through the blocks in a part of a segment and verifies each. It skips invalid bytes up to the next valid
/// block.
public struct BlockWalk {
    /// The result of one step.
    public enum Step: Sendable {
        /// A block of records.
        case records(RecordBlock)
        /// An index.
        case index(SegmentIndex, BlockHeader)
        /// The footer.
        case footer(SegmentFooter, BlockHeader)
        /// The end of a sealed segment.
        case end(BlockHeader)
        /// Invalid bytes, up to where the next block may begin.
        case bad(Range<Int>)
        /// This part has no further complete block: continue from this offset with a part that begins there.
        case exhausted(at: Int)
    }

    /// The offset of the next step, in bytes from the segment's start.
    public private(set) var offset: Int
    private let piece: UnsafeRawBufferPointer
    private let pieceOffset: Int
    private let name: SegmentName
    private let key: SegmentKey?
    private let isLastPiece: Bool

    /// Starts at the first byte of `piece`.
    /// - Parameters:
    ///   - piece: bytes of the segment; they must outlive the walk.
    ///   - pieceOffset: the offset of these bytes in the segment.
    ///   - name: the segment.
    ///   - key: the segment's key; `nil` for a plain segment.
    ///   - isLastPiece: whether the file ends with these bytes.
    public init(
        _ piece: UnsafeRawBufferPointer, at pieceOffset: Int, of name: SegmentName, key: SegmentKey? = nil,
        isLastPiece: Bool
    ) {
        self.piece = piece
        self.pieceOffset = pieceOffset
        self.name = name
        self.key = key
        self.isLastPiece = isLastPiece
        offset = pieceOffset
    }

    private var pieceEnd: Int { pieceOffset + piece.count }

    private func bytes(from offset: Int) -> UnsafeRawBufferPointer {
        UnsafeRawBufferPointer(rebasing: piece[(offset - pieceOffset)...])
    }

    /// Returns the next step. At the end of the last part, that is ``Step/exhausted(at:)`` with the file's length.
    public mutating func next() -> Step {
        guard offset < pieceEnd else { return .exhausted(at: offset) }
        let start = offset
        let rest = bytes(from: start)
        if !isLastPiece, rest.count < LogFormat.blockHeaderBytes { return .exhausted(at: start) }
        let header: BlockHeader
        do throws(LogError) {
            header = try BlockHeader(decoding: rest, name: name, offset: start)
        } catch {
            offset = nextHeader(after: start)
            return .bad(start..<offset)
        }
        if header.end > pieceEnd {
            guard isLastPiece else { return .exhausted(at: start) }
            offset = pieceEnd
            return .bad(start..<offset)
        }
        offset = header.end
        do throws(LogError) {
            return try decode(header, payload(of: rest))
        } catch {
            return .bad(start..<offset)
        }
    }

    /// Skips to the next encrypted block whose checksums are right. It needs no key.
    mutating func nextEncrypted() -> (header: BlockHeader, stored: UnsafeRawBufferPointer)? {
        while offset < pieceEnd {
            guard let header = header(at: offset), header.end <= pieceEnd else {
                offset = nextHeader(after: offset)
                continue
            }
            let stored = UnsafeRawBufferPointer(rebasing: payload(of: bytes(from: offset))[..<header.storedBytes])
            offset = header.end
            guard header.encoding.isEncrypted, CRC32C.checksum(stored) == header.payloadChecksum else { continue }
            return (header, stored)
        }
        return nil
    }

    private func decode(_ header: BlockHeader, _ stored: UnsafeRawBufferPointer) throws(LogError) -> Step {
        switch header.type {
        case .records:
            return .records(try header.records(from: stored, key: key))
        case .index:
            let index = try SegmentIndex(decoding: try header.payload(from: stored, key: key), records: header.records)
            return .index(index, header)
        case .footer:
            return .footer(try SegmentFooter(decoding: try header.payload(from: stored, key: key)), header)
        case .end:
            let payload = try header.payload(from: stored, key: nil)
            _ = try SegmentFooter.range(endPayload: payload, endOffset: header.offset)
            return .end(header)
        }
    }

    /// The next offset after `start` with a header that belongs there. User data may look like a block, but it does not
    /// contain the right tag and offset.
    private func nextHeader(after start: Int) -> Int {
        let lastCandidate = pieceEnd - LogFormat.blockHeaderBytes
        let first = UInt8(truncatingIfNeeded: LogFormat.blockMagic)
        var candidate = start + 1
        while candidate <= lastCandidate {
            let position = candidate - pieceOffset
            if piece[position] == first,
                UInt32(littleEndian: piece.loadUnaligned(fromByteOffset: position, as: UInt32.self))
                    == LogFormat.blockMagic,
                header(at: candidate) != nil
            {
                return candidate
            }
            candidate += 1
        }
        return isLastPiece ? pieceEnd : max(start + 1, lastCandidate + 1)
    }

    private func header(at offset: Int) -> BlockHeader? {
        do throws(LogError) {
            return try BlockHeader(decoding: bytes(from: offset), name: name, offset: offset)
        } catch {
            return nil
        }
    }
}
