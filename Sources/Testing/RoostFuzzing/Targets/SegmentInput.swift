import RoostCore
import RoostLog
import RoostServerCore

/// Fuzzes log segments. It corrects the checksums first, so that the decoders reach the data behind them.
enum SegmentInput {
    private static let name = SegmentName(number: 3, id: UniqueID(high: 5, low: 6))

    /// Reads a segment from its footer and indexes, and block by block.
    static func scan(_ input: [UInt8]) throws -> Bool {
        var bytes = input
        mend(&bytes)
        return try bytes.withUnsafeBytes { bytes in
            var blocks: [RecordBlock] = []
            let scan = try SegmentScan(bytes, of: name, isLast: input.count.isMultiple(of: 2)) { blocks.append($0) }
            for block in blocks { read(block) }
            if let header = scan.header, scan.corruptions.isEmpty, scan.validBytes > 0 {
                var writer = SegmentWriter(resuming: header, at: scan.validBytes)
                for block in blocks { writer.adopt(block) }
                writer.seal()
            }
            readFooter(bytes)
            return scan.records > 0
        }
    }

    private static func read(_ block: RecordBlock) {
        for index in 0..<block.count {
            precondition(block.entry(at: index).bodyBytes == block.record(at: index).body.count)
            _ = block.stored(at: index, in: name.number).record
        }
    }

    /// Reads the footer and the indexes, if the segment has valid ones.
    private static func readFooter(_ bytes: UnsafeRawBufferPointer) {
        guard bytes.count >= LogFormat.endBlockBytes else { return }
        let end = UnsafeRawBufferPointer(rebasing: bytes[(bytes.count - LogFormat.endBlockBytes)...])
        do throws(LogError) {
            let range = try SegmentFooter.range(endBlock: end, name: name, fileBytes: bytes.count)
            let footer = try SegmentFooter(
                block: UnsafeRawBufferPointer(rebasing: bytes[range]), name: name, offset: range.lowerBound)
            _ = footer.accountedBytes + footer.records
            for offset in footer.indexOffsets where offset < bytes.count {
                _ = try SegmentIndex(
                    block: UnsafeRawBufferPointer(rebasing: bytes[offset...]), name: name, offset: offset)
            }
        } catch {
            return
        }
    }

    /// Writes the checksums of the header and of each following block, in the layout of `SegmentHeader` and
    /// `BlockHeader`.
    private static func mend(_ bytes: inout [UInt8]) {
        func put(_ checksum: UInt32, _ place: Int) {
            for byte in 0..<4 { bytes[place + byte] = UInt8(truncatingIfNeeded: checksum >> UInt32(8 * byte)) }
        }
        guard bytes.count >= LogFormat.segmentHeaderBytes else { return }
        put(CRC32C.checksum(bytes[..<60]), 60)
        var start = LogFormat.segmentHeaderBytes
        while start + LogFormat.blockHeaderBytes <= bytes.count {
            let stored = (0..<4).reduce(0) { $0 | Int(bytes[start + 8 + $1]) << (8 * $1) }
            let payload = start + LogFormat.blockHeaderBytes
            guard payload + stored <= bytes.count else { return }
            put(CRC32C.checksum(bytes[payload..<payload + stored]), start + 40)
            put(CRC32C.checksum(bytes[start..<start + 44]), start + 44)
            start = payload + stored
        }
    }

    /// Segments with one block and with several, sealed and unsealed.
    static var seeds: [[UInt8]] {
        [(1, false), (1, true), (5, false), (5, true)].map { blocks, isSealed in
            let header = SegmentHeader(
                number: name.number, id: UniqueID(high: 5, low: 6), node: NodeID(high: 1, low: 1), firstLSN: 7)
            var writer = SegmentWriter(header: header)
            for block in 0..<blocks {
                for record in 0..<3 {
                    _ = writer.append(
                        LogRecord(
                            slot: Slot(block), kind: UInt8(1 + 29 * (record & 1)), head: [1, 2, UInt8(record)],
                            body: [3]))
                }
                writer.finishBlock()
            }
            if isSealed { writer.seal() }
            return writer.withPendingBytes { Array($0) }
        }
    }
}
