import RoostControl
import RoostCore
import RoostMembership
import RoostOverview
import RoostRegionLinks
import RoostRing

extension ControlShell {
    /// Passes a ring to the links between regions, and starts them with the first ring that needs them.
    func linkRegions(of record: EpochRecord) {
        if regionLinks == nil, refusal == nil, !record.regions.isEmpty {
            let links = RegionLinkMachine(
                node: local.id, boot: local.boot, address: local.address, offer: machine.versions.own)
            regionLinks = RegionShell(links, shards: shards, tls: keys.peers, logger: logger)
        }
        regionLinks?.adopt(record)
    }

    /// This node's links for the overview; `nil` without regions. It does not wait for the shards, which may hang.
    func regionFigures() async -> [RegionLinkFigures]? {
        guard let shell = await read({ _ in self.regionLinks }) else { return nil }
        return await shell.states().map { state in
            var figures = RegionLinkFigures(name: state.region.name)
            (figures.door, figures.members, figures.reached) = (state.door, state.members, state.reached)
            figures.roundTripMs = state.roundTrip.map { Double($0.nanoseconds / 1000) / 1000 }
            figures.reason = state.failure.map { "\($0)" }
            figures.waiting = shell.waiting(for: state.region.id)
            return figures
        }
    }
}
