import Foundation
import RoostAPI
import RoostCore
import RoostRing

/// A list of regions in a call: its binary form, as a text in JSON.
struct RegionList: Codable, Sendable {
    let entries: [Region]

    init(_ entries: [Region]) { self.entries = entries }

    init(from decoder: any Decoder) throws {
        var reader = ByteReader(Array(try decoder.singleValueContainer().decode(Data.self)))
        entries = try [Region](from: &reader)
    }

    func encode(to encoder: any Encoder) throws {
        var writer = ByteWriter()
        entries.write(to: &writer)
        var container = encoder.singleValueContainer()
        try container.encode(Data(writer.bytes))
    }
}

/// What a cluster says about itself.
struct RegionFacts: Codable, Sendable {
    /// One entry, with the present addresses of the members. Before a link, its name means nothing.
    let own: RegionList
    let regions: RegionList
    let clusterVersion: ClusterVersion
    /// The versions that the node speaks on links.
    let versions: ClosedRange<ClusterVersion>
    let restoredAt: WallTime?
    let isRestoring: Bool
    /// Whether `restoredAt` is the time of a rewind.
    var isRewind: Bool?
    /// After a rewind: a group begins again there if its sequence has a lower generation.
    var groupGeneration: UInt64?

    func entry(named name: String) throws(Denial) -> Region {
        guard let own = own.entries.first else { throw .retry("region \(name) has not described itself") }
        return Region(id: own.id, name: name, slotCount: own.slotCount, seeds: own.seeds, origin: own.origin)
    }
}
