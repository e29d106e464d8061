import RoostAPI
import RoostControl
import RoostCore
import RoostMessages
import RoostRing

/// Takes the members' releases from their latest hellos.
struct KnownReleases: MemberReleases {
    let control: any NodeControl

    func withoutAdmission() async -> (older: [String], unknown: [String]) {
        let all: [UpgradeAnswer.Node] = await members(statuses: [])
        let older = all.filter { $0.capabilities?.contains(PeerCapability.admission.rawValue) == false }
        return (older.map(\.name), all.filter { $0.capabilities == nil }.map(\.name))
    }

    func rollCall() async -> (silent: [String], clockSpreadSeconds: UInt64) {
        let statuses: [NodeStatus] = await control.statuses()
        let silent: [String] = await members(statuses: statuses).filter { !$0.answers }.map(\.name)
        let clocks: [UInt64] = statuses.map(\.wallTime.seconds).filter { $0 > 0 }
        return (silent, (clocks.max() ?? 0) - (clocks.min() ?? 0))
    }

    private func members(statuses: [NodeStatus]) async -> [UpgradeAnswer.Node] {
        let (record, versions) = await control.read { ($0.record, $0.versions) }
        return record.map { UpgradeAnswer($0, versions: versions, statuses: statuses).members } ?? []
    }
}
