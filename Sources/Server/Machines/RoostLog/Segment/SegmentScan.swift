import RoostCore

/// Reads a whole segment block by block. Recovery does this for the newest segment, and for any segment without a
/// usable footer.
///
/// Invalid bytes at the very end of the newest segment, with no valid block after them, are torn: no client was told
/// that they are stored. All other invalid bytes are corruption, and so are those that are known to have been synced.
public struct SegmentScan: Sendable {
    /// The segment's header; `nil` when it is damaged.
    public private(set) var header: SegmentHeader?
    /// The footer of a sealed segment.
    public private(set) var footer: SegmentFooter?
    /// The length of the valid data: the file's length, unless its end is torn.
    public private(set) var validBytes = 0
    /// The number of bytes after ``validBytes``.
    public private(set) var tornBytes = 0
    /// The unreadable parts, in file order.
    public private(set) var corruptions: [LogCorruption] = []
    /// The number of record blocks that were read.
    public private(set) var blocks = 0
    /// The number of records that were read.
    public private(set) var records = 0
    /// The accounted size of these records, see ``LogFormat/accountedBytes(kind:headBytes:bodyBytes:)``.
    public private(set) var accountedBytes = 0
    /// The size of their payloads after decoding.
    public private(set) var decodedBytes = 0
    /// The size of their payloads in the file.
    public private(set) var storedBytes = 0
    /// The sequence number after the last record that was read; 0 without any record or header.
    public private(set) var nextLSN: UInt64 = 0
    /// Whether the file ends like a sealed segment.
    public private(set) var isSealed = false

    private var bad: [BadRange] = []
    private var indexOffsets: [Int] = []
    private var indexedSlots: [(offset: Int, slots: [Slot], isOfMany: Bool)] = []

    /// Bytes that belong to no valid block.
    private struct BadRange {
        var range: Range<Int>
        /// The next block continues with the expected sequence number: these bytes held no record.
        var isWithoutRecords = false
    }

    /// Scans a segment file.
    /// - Parameters:
    ///   - bytes: the whole file.
    ///   - name: the segment, from the file name.
    ///   - key: the result of ``SegmentKey/find(for:of:in:)``.
    ///   - isLast: whether it is the newest segment, whose end may be torn.
    ///   - synced: the part that cannot be torn. If the file is shorter, `bytes` must be filled up to this length.
    ///   - visit: called with each record block, in order.
    /// - Throws: ``LogError/versionUnknown(_:)``, ``LogError/segmentMisnamed(header:file:)`` and
    ///   ``LogError/keyMissing(_:)``. Damage is not an error.
    public init(
        _ bytes: UnsafeRawBufferPointer, of name: SegmentName, key: SegmentKey? = nil, isLast: Bool,
        synced: SegmentExtent? = nil, visit: (RecordBlock) -> Void
    ) throws(LogError) {
        let headerEnd = min(bytes.count, LogFormat.segmentHeaderBytes)
        do throws(LogError) {
            header = try SegmentHeader(decoding: bytes, name: name)
            nextLSN = header?.firstLSN ?? 0
        } catch .segmentHeaderDamaged, .segmentHeaderTruncated(_) {
            bad.append(BadRange(range: 0..<headerEnd))
        } catch {
            throw error
        }
        if let needed = header?.key, needed != key?.id { throw .keyMissing(needed) }
        let body = UnsafeRawBufferPointer(rebasing: bytes[headerEnd...])
        var walk = BlockWalk(body, at: headerEnd, of: name, key: key, isLastPiece: true)
        walkBlocks(&walk, visit)
        findEnd(fileBytes: bytes.count, name: name, isLast: isLast, synced: synced)
    }

    private mutating func walkBlocks(_ walk: inout BlockWalk, _ visit: (RecordBlock) -> Void) {
        while true {
            switch walk.next() {
            case .records(let block):
                classifyBad(before: block.header)
                blocks += 1
                records += block.count
                accountedBytes += block.accountedBytes
                decodedBytes += block.header.decodedBytes
                storedBytes += block.header.storedBytes
                nextLSN = block.header.lsn + UInt64(block.count)
                isSealed = false
                visit(block)
            case .index(let index, let header):
                classifyBad(before: header)
                indexOffsets.append(header.offset)
                indexedSlots += index.blocks.map { block in
                    let isOfMany = block.entries.contains { LogFormat.isOfManySlots(kind: $0.kind) }
                    return (block.offset, Set(block.entries.map(\.slot)).sorted(), isOfMany)
                }
                isSealed = false
            case .footer(let footer, let header):
                classifyBad(before: header)
                self.footer = footer
                isSealed = false
            case .end(let header):
                classifyBad(before: header)
                isSealed = footer != nil
            case .bad(let range):
                isSealed = false
                if let last = bad.last?.range, last.upperBound == range.lowerBound {
                    bad[bad.count - 1].range = last.lowerBound..<range.upperBound
                } else {
                    bad.append(BadRange(range: range))
                }
            case .exhausted:
                return
            }
        }
    }

    /// Every block states the sequence number of its first record. So the next valid block shows whether the invalid
    /// bytes before it held records.
    private mutating func classifyBad(before header: BlockHeader) {
        guard let last = bad.last, last.range.upperBound == header.offset else { return }
        let isNextKnown = self.header != nil || records > 0
        bad[bad.count - 1].isWithoutRecords = isNextKnown && header.lsn == nextLSN
    }

    private mutating func findEnd(fileBytes: Int, name: SegmentName, isLast: Bool, synced: SegmentExtent?) {
        validBytes = fileBytes
        if isLast, let last = bad.last?.range, last.upperBound == fileBytes {
            bad.removeLast()
            validBytes = max(last.lowerBound, min(synced?.bytes ?? 0, fileBytes))
            tornBytes = fileBytes - validBytes
            if validBytes > last.lowerBound { bad.append(BadRange(range: last.lowerBound..<validBytes)) }
        }
        if synced == SegmentExtent(bytes: validBytes, records: records) {
            for place in bad.indices { bad[place].isWithoutRecords = true }
        }
        corruptions = bad.map { LogCorruption(segment: name.number, range: $0.range, slots: slots(of: $0)) }
    }

    /// The slots with data in an invalid range: from the indexes if all are readable, else from the footer, else any
    /// slot.
    private func slots(of bad: BadRange) -> LogCorruption.Slots {
        let range = bad.range
        if bad.isWithoutRecords || range.upperBound <= LogFormat.segmentHeaderBytes { return .these([]) }
        guard let footer else { return .all }
        guard Set(footer.indexOffsets).isSubset(of: indexOffsets) else {
            return footer.isOfManySlots ? .all : .these(footer.slots.map(\.slot))
        }
        let touched = indexedSlots.filter { range.contains($0.offset) }
        guard !touched.contains(where: \.isOfMany) else { return .all }
        return .these(Set(touched.flatMap(\.slots)).sorted())
    }
}
