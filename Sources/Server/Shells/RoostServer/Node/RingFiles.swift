import RoostControl
import RoostCore
import RoostRing
import RoostStorage

/// The file with the current ring.
enum RingFile {
    static let name = "ring"
    /// For a node that has data and no ring.
    static let lossText: String = "the files ring and ring.copy are missing, but the log has data: see roost status"

    /// Whether a node has no ring, although its log had records at the start.
    static func isLost(_ record: EpochRecord?, beside log: LogService) -> Bool {
        record == nil && log.report.records > 0
    }

    /// Reads the ring; `nil` if there is none. Refuses a version that the program cannot open.
    static func read(in directory: String, offer: VersionOffer) throws -> EpochRecord? {
        guard let bytes = try DataDirectory.read(name, in: directory) else { return nil }
        do throws(RingError) {
            let version = try RecordHeader(of: bytes).clusterVersion
            if offer.opens(version) { return try EpochRecord(decoding: bytes) }
        } catch {
            throw NodeRefusal(undecodable: "\(directory)/\(name)", error)
        }
        throw NodeRefusal.unsupportedVersion(try RecordHeader(of: bytes).clusterVersion, offer: offer)
    }
}

/// The file with this node's votes on the next ring.
enum VoteFile {
    static let name = "vote"

    /// Reads the vote; `nil` if there is none.
    static func read(in directory: String) throws -> EpochVote? {
        guard let bytes = try DataDirectory.read(name, in: directory) else { return nil }
        do throws(ByteReaderError) {
            return try EpochVote(decoding: bytes)
        } catch {
            throw NodeRefusal(undecodable: "\(directory)/\(name)", error)
        }
    }
}
