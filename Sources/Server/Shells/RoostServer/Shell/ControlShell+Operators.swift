import NIOCore
import RoostAPI
import RoostAdmin
import RoostControl
import RoostCore
import RoostMessages
import RoostNode
import RoostPushSender
import RoostRing
import RoostTransport

extension ControlShell: NodeControl {
    var clusterKeys: Keyring? { keys.keyring }

    var pushKeys: VAPIDKeys { VAPIDKeys(ShardRegisters(shards: shards, control: self, isGated: false)) }

    var isQuiet: Bool { health.gate.isQuiet }

    func registers(isGated: Bool) -> any RegisterService {
        ShardRegisters(shards: shards, control: self, isGated: isGated)
    }

    func hasLostRing(_ record: EpochRecord?) -> Bool { RingFile.isLost(record, beside: log) }

    func offer(at address: String) async throws -> VersionOffer? {
        let hello: PeerHello = identityGuard.hello(to: NodeID(high: 0, low: 0), cluster: RegionCalls.anyCluster)
        return try await IdentityProbe.ask(address, hello: hello, tls: keys.peers, on: loop).get()?.offer
    }

    func queue(of user: Address) async throws(Denial) -> QueueFacts? {
        for shard in shards {
            if let facts = try await queue(of: user, in: shard) { return facts }
        }
        return nil
    }

    /// Waits up to five seconds for an idle account to be loaded.
    private func queue(of user: Address, in shard: ShardShell) async throws(Denial) -> QueueFacts? {
        for attempt in 0..<100 {
            let (isLoaded, facts): (Bool, QueueFacts?) = await withCheckedContinuation { continuation in
                shard.loop.scheduleTask(in: .milliseconds(Int64(attempt))) {
                    var isLoaded: Bool = false
                    shard.step { machine, actions in isLoaded = machine.load(user, into: &actions) }
                    continuation.resume(returning: (isLoaded, shard.queue(of: user)))
                }
            }
            if isLoaded { return facts }
        }
        throw .accountUnavailable
    }
}
