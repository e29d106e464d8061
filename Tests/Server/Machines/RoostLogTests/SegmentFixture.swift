import RoostCore
import RoostLog
import RoostServerCore

/// A segment in memory, with its records.
struct SegmentFixture {
    let name: SegmentName
    var bytes: [UInt8] = []
    var records: [(location: LogLocation, record: LogRecord)] = []
    /// The end of each record block.
    var blockEnds: [Int] = []

    static let node = NodeID(high: 7, low: 8)
    static let keyring: Keyring = {
        var random = SeededRandom(seed: 82)
        return Keyring(.random(using: &random))
    }()

    /// A segment of random batches, written until it has `bytesMin`.
    init(
        seed: UInt64, bytesMin: Int, isSealed: Bool, number: UInt32 = 3, bodyBytesMax: Int = 300,
        isEncrypted: Bool = false
    ) {
        var random = SeededRandom(seed: seed)
        let id = UniqueID.random(using: &random)
        name = SegmentName(number: number, id: id)
        let key = isEncrypted ? SegmentKey(SegmentFixture.keyring.active, for: name) : nil
        let header = SegmentHeader(number: number, id: id, node: SegmentFixture.node, firstLSN: 100, key: key?.id)
        var writer = SegmentWriter(
            header: header, encryption: key.map { SegmentEncryption(key: $0, random: SeededRandom(seed: seed)) })
        while writer.length < bytesMin {
            for _ in 0...random.below(5) {
                let record = LogRecord.random(using: &random, bodyBytesMax: bodyBytesMax)
                records.append((writer.append(record), record))
            }
            writer.finishBlock()
            blockEnds.append(writer.length)
            take(&writer)
        }
        if isSealed { writer.seal() }
        take(&writer)
    }

    private mutating func take(_ writer: inout SegmentWriter) {
        writer.withPendingBytes { bytes += Array($0) }
        writer.pendingWritten()
    }

    /// Scans a segment and returns its records by location.
    static func scan(
        _ bytes: [UInt8], of name: SegmentName, isLast: Bool, keyring: Keyring? = SegmentFixture.keyring
    ) throws(LogError) -> (scan: SegmentScan, records: [LogLocation: LogRecord]) {
        var found: [LogLocation: LogRecord] = [:]
        let read: (UnsafeRawBufferPointer) throws(LogError) -> SegmentScan = { buffer throws(LogError) in
            let key = try SegmentKey.find(for: buffer, of: name, in: keyring)
            return try SegmentScan(buffer, of: name, key: key, isLast: isLast) { block in
                for index in 0..<block.count {
                    found[block.location(of: index, in: name.number)] = block.record(at: index)
                }
            }
        }
        let outcome = bytes.withUnsafeBytes { buffer -> Result<SegmentScan, LogError> in
            do throws(LogError) { return .success(try read(buffer)) } catch { return .failure(error) }
        }
        return (try outcome.get(), found)
    }
}

extension LogRecord {
    /// A record with a compressible head, and a body that may not be compressible.
    static func random(using random: inout SeededRandom, bodyBytesMax: Int) -> LogRecord {
        let head = Array("recipient-\(random.below(50)) sender-\(random.below(50)) \(random.next())".utf8)
        let body: [UInt8] = (0..<random.below(bodyBytesMax + 1)).map { _ in UInt8(truncatingIfNeeded: random.next()) }
        return LogRecord(
            slot: Slot(random.below(SlotCount.standard.value)), kind: UInt8(random.below(5)), head: head,
            body: random.below(3) == 0 ? Array(repeating: 65, count: body.count) : body)
    }
}
