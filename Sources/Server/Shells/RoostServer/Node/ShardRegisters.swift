import RoostAPI
import RoostAdmin
import RoostControl
import RoostCore
import RoostRegisters
import RoostRing

/// Forwards register requests to the shards. Each address always goes to the same shard, so that rounds on one register
/// seldom collide.
struct ShardRegisters: RegisterService {
    let shards: [ShardShell]
    let control: ControlShell
    var isGated: Bool = true

    var storesGroupSignatures: Bool {
        get async { await control.read { $0.record?.clusterVersion ?? 0 } >= EpochRecord.groupSignaturesVersion }
    }

    var provesEntries: Bool {
        get async {
            let isUpgraded: Bool = await control.read { $0.record?.clusterVersion ?? 0 } >= EpochRecord.backlogVersion
            return isUpgraded && control.regionCalls.knowsAllAsFinalized()
        }
    }

    var restoredAt: WallTime? {
        get async { await control.read { $0.record?.restoration?.restoredAt } }
    }

    var backupAt: WallTime? {
        get async { await control.read { $0.record?.restoration?.backupAt } }
    }

    var ownRegion: ClusterID? { otherRegions.isEmpty ? nil : linkedAs }

    var linkedAs: ClusterID? { control.regionCalls.linkedAs }

    var otherRegions: [ClusterID] { control.regionCalls.others.map(\.id) }

    func restoreTime(of user: UserName) async -> WallTime? { await control.restoreTime(of: user) }

    func perform(_ request: RegisterRequest) async -> RegisterAnswer {
        guard isGated else { return await forward(request) }
        if case .change = request, control.health.gate.isClosed, await RestoreHold.allowsChanges(in: self) {
            return await forward(request)
        }
        return await control.health.gate.pass(request) {
            await control.closingGate.pass(request, in: self) { await forward(request) }
        }
    }

    private func forward(_ request: RegisterRequest) async -> RegisterAnswer {
        let shard = shards[SlotCount.standard.slot(of: request.address.text).shard(of: shards.count)]
        return await shard.loop.answer { shard.request(request, answer: $0) }
    }
}
