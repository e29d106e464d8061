import RoostCore
import RoostRing
import Testing

@Suite struct RestorationTests {
    private let filling = Restoration(
        origin: UniqueID(high: 1, low: 2), generation: 1, backupAt: 0, restoredAt: 0, isUnderWay: true)

    private func ring(version: ClusterVersion = EpochRecord.restorationVersion) throws -> EpochRecord {
        try EpochRecord.first(
            clusterID: UniqueID(high: 3, low: 4), members: [member(1)], slotCount: .least, clusterVersion: version,
            restoration: filling)
    }

    @Test func `a restoration stays through encoding and other changes`() throws {
        let record = try EpochRecord(decoding: try ring().changed(.add(member(2))).encode())
        #expect(RingTable(record).restoration == filling)
        #expect(record.origin == filling.origin)
    }

    @Test func `a late step cannot call off a restore that has gone on`() throws {
        #expect(throws: RingChangeError.restoredMeanwhile) {
            try ring().changed(.restore(from: filling.at(.closing), to: nil))
        }
        #expect(try ring().changed(.restore(from: filling, to: filling.at(.finished))).restoration?.isUnderWay == false)
    }

    @Test func `an older version has no restoration`() throws {
        #expect(throws: RingError.self) { try ring(version: 7) }
        let bytes: [UInt8] = try [7] + ring().encode().dropFirst()
        #expect(throws: RingError.self) { try EpochRecord(decoding: bytes) }
    }
}
