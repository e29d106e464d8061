import RoostCore
import RoostLog

/// What a start knows about a segment before the replay. Finding it out changes no file.
struct SegmentSurvey: Sendable {
    let name: SegmentName
    let key: SegmentKey?
    private(set) var pieces: [LogReplay.Piece] = []
    private(set) var records = 0
    /// Counted from the heads, because a footer does not have the sizes of registers.
    private(set) var accountedBytes = 0
    /// The length without a torn end.
    private(set) var validBytes = 0
    private(set) var tornBytes = 0
    private(set) var nextLSN: UInt64 = 0
    private(set) var corruptions: [LogCorruption] = []
    /// Whether it was read block by block.
    private(set) var isScanned = false
    /// The bytes that seal the newest segment of a run that has crashed.
    private(set) var ending: [UInt8] = []

    /// What the segment had before any damage.
    var extent: SegmentExtent {
        SegmentExtent(bytes: validBytes, records: corruptions.contains(where: \.hasLostHeads) ? nil : records)
    }

    /// Verifies the footer and the indexes of a sealed segment; `nil` if any part is missing or damaged.
    static func sealed(_ segment: SegmentFile, of node: NodeID) throws(StorageError) -> SegmentSurvey? {
        var survey = SegmentSurvey(name: segment.name, key: segment.key)
        do throws(StorageError) {
            try check(try segment.header(), isOf: node)
            let footer = try segment.footer()
            for offset in footer.indexOffsets { survey.add(try segment.index(at: offset), from: .file(offset: offset)) }
            survey.nextLSN = footer.nextLSN
            survey.validBytes = try segment.size()
            return survey.records == footer.records ? survey : nil
        } catch .log(_, .versionUnknown(let version)) {
            throw .log(segment.name, .versionUnknown(version))
        } catch .log {
            return nil
        }
    }

    /// Reads a segment block by block, and keeps its heads.
    static func scanned(_ segment: SegmentFile, of node: NodeID, isLast: Bool, synced: SegmentExtent?)
        throws(StorageError) -> SegmentSurvey
    {
        var blocks: [RecordBlock] = []
        let scan = try segment.scan(isLast: isLast, synced: synced) { blocks.append($0) }
        if let header = scan.header { try check(header, isOf: node) }
        let corruptions = scan.corruptions.map {
            LogCorruption(segment: $0.segment, range: $0.range, slots: $0.slots, hasLostHeads: $0.slots != .these([]))
        }
        var survey = SegmentSurvey(
            name: segment.name, key: segment.key, validBytes: scan.validBytes, tornBytes: scan.tornBytes,
            nextLSN: max(scan.nextLSN, scan.footer?.nextLSN ?? 0), corruptions: corruptions, isScanned: true)
        let index = SegmentIndex(of: blocks)
        survey.add(index, from: .memory(index))
        if isLast, let header = scan.header, scan.corruptions.isEmpty {
            var writer = SegmentWriter(resuming: header, at: scan.validBytes, encryption: segment.key?.encryption)
            for block in blocks { writer.adopt(block) }
            writer.seal()
            survey.ending = writer.withPendingBytes { Array($0) }
        }
        return survey
    }

    private mutating func add(_ index: SegmentIndex, from source: LogReplay.Source) {
        let bundles = index.rows.count { $0.kind == LogFormat.bundleKind }
        pieces.append(
            LogReplay.Piece(
                name: name, key: key, source: source, hasBundles: bundles > 0, hasOthers: bundles < index.rows.count))
        records += index.rows.count
        accountedBytes += index.accountedBytes
    }

    private static func check(_ header: SegmentHeader, isOf node: NodeID) throws(StorageError) {
        guard header.node == node else { throw .foreignSegment(header.name, node: header.node) }
    }
}
