import RoostCore
import RoostRegisters
import RoostTransport

/// The regions that are being closed. Each region has a copy. A retired region's entry only names it.
package struct Closings: ClusterRecord {
    package struct Entry: Codable, Equatable, Sendable {
        /// The name of the region that takes the data.
        package let into: String
        /// Whether a whole pass has found nothing to move.
        package let isEmpty: Bool

        package init(into: String, isEmpty: Bool) { (self.into, self.isEmpty) = (into, isEmpty) }
    }

    package static let kind: StoredKind = .regionNote
    package static let key: String = "closings"

    /// By the id of the cluster, so that a restored region is open.
    private var entries: [String: Entry] = [:]

    package init() {}

    package init(in registers: any RegisterService) async throws(Denial) {
        self = try await registers.record(Closings.self, key: Self.key) ?? Closings()
    }

    package subscript(region: ClusterID) -> Entry? {
        get { entries["\(region)"] }
        set { entries["\(region)"] = newValue }
    }

    /// Throws while another region that closes has a record. Its next pass would undo the removal of the copy.
    package static func requireMoved(_ type: (some ClusterRecord).Type, key: String, in registers: any RegisterService)
        async throws(Denial)
    {
        guard !registers.otherRegions.isEmpty else { return }
        let closings: Closings = try await Closings(in: registers)
        for region in registers.otherRegions where closings[region]?.isEmpty == false {
            guard try await registers.pinned(to: region).record(type, key: key) == nil else {
                throw Denial(.unavailable, .unavailable, "it is moving out of a region that closes: try again later")
            }
        }
    }
}
