import RoostCore
import RoostLog
import RoostServerCore
import Testing

@Suite struct RecordSizeTests {
    private func record(kind: UInt8, head: Int, body: Int) -> LogRecord {
        LogRecord(
            slot: Slot(1), kind: kind, head: Array(repeating: 1, count: head), body: Array(repeating: 2, count: body))
    }

    private func sealed(_ records: [LogRecord]) throws -> (scan: SegmentScan, records: [LogLocation: LogRecord]) {
        let header = SegmentHeader(number: 1, id: UniqueID(high: 1, low: 2), node: SegmentFixture.node, firstLSN: 1)
        var writer = SegmentWriter(header: header)
        for record in records { _ = writer.append(record) }
        writer.seal()
        return try SegmentFixture.scan(writer.withPendingBytes { Array($0) }, of: header.name, isLast: false)
    }

    @Test func `only a bundle can have a longer body than a message`() throws {
        var largest = record(kind: LogFormat.bundleKind, head: LogFormat.headBytesMax, body: LogFormat.bodyBytesMax)
        let (scan, found) = try sealed([largest, largest])
        #expect(scan.corruptions.isEmpty)
        #expect(found.values.map(\.body.count) == [LogFormat.bodyBytesMax, LogFormat.bodyBytesMax])
        largest.body.append(0)
        #expect(!SegmentWriter.accepts(largest))
        #expect(!SegmentWriter.accepts(record(kind: 1, head: 1, body: MessageContent.bytesMax + 1)))
    }

    @Test func `a register counts with its head, except in the footer that older releases read`() throws {
        let (scan, _) = try sealed([
            record(kind: LogFormat.registerKind, head: 3000, body: 0),
            record(kind: LogFormat.registerKind, head: 10, body: 0), record(kind: 1, head: 500, body: 0),
        ])
        #expect(scan.accountedBytes == 3128)
        #expect(scan.footer?.accountedBytes == 192)
    }
}
