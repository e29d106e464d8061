import HTTPTypes
import Hummingbird
import Metrics
import NIOCore
import RoostAPI
import RoostAdmin
import RoostControl
import RoostCore
import RoostNode
import RoostOverview
import RoostRing
import RoostSettings
import RoostStorage
import RoostTransport
import Synchronization

/// All metrics in Prometheus text format.
final class NodeMetrics: AdminFeature {
    private let control: ControlShell
    private let registry: PrometheusRegistry
    /// The value of each counter that follows a total of the shards.
    private let totals: Mutex<[String: Int]> = Mutex([:])

    init(control: ControlShell, registry: PrometheusRegistry) {
        self.control = control
        self.registry = registry
    }

    func add(to router: Router<ResourceContext>) {
        router.get("/metrics") { [self] _, _ in
            Response(
                status: .ok, headers: [.contentType: "text/plain; version=0.0.4; charset=utf-8"],
                body: ResponseBody(byteBuffer: ByteBuffer(string: await text())))
        }
    }

    private func text() async -> String {
        let (status, counts): (NodeStatus, [ShardMachine.Counts]) = await control.loop.answer { [control] reply in
            control.ownStatus { reply(($0, control.shardCounts)) }
        }
        let (version, offer) = await control.read { ($0.record?.clusterVersion, $0.versions.own) }
        Gauge(label: "roost_cluster_version").record(version ?? 0)
        Gauge(label: "roost_highest_supported_version").record(offer.versions.upperBound)
        Gauge(label: "roost_ring_epoch").record(status.epoch.rawValue)
        Gauge(label: "roost_ring_slots_owned").record(status.slots)
        Gauge(label: "roost_sessions").record(status.sessions)
        Gauge(label: "roost_mailbox_pending_messages").record(status.pendingMessages)
        Gauge(label: "roost_log_bytes").record(status.logBytes)
        Gauge(label: "roost_log_written_bytes").record(control.log.bytesWritten)
        Gauge(label: "roost_disk_full").record(status.isDiskFull ? 1 : 0)
        Gauge(label: "roost_disk_wait_seconds").record(control.log.diskWait.inSeconds)
        Gauge(label: "roost_ready").record(control.health.obstacles.isEmpty ? 1 : 0)
        let media = control.mediaUsage
        Gauge(label: "roost_media_files").record(media.files)
        Gauge(label: "roost_media_bytes").record(media.bytes)
        Gauge(label: "roost_media_uploads").record(media.uploads)
        control.keys.recordMetrics()
        record(status.usage ?? NodeUsage(), counts)
        let ticks = LongestTicks.ofProcess
        Gauge(label: "roost_loop_pause_max_seconds").record(ticks.sinceStart.inSeconds)
        Gauge(label: "roost_loop_pause_recent_seconds").record(ticks.recent.inSeconds)
        return registry.text()
    }

    private func record(_ usage: NodeUsage, _ counts: [ShardMachine.Counts]) {
        Gauge(label: "roost_accounts").record(usage.accounts)
        Gauge(label: "roost_idle_accounts").record(usage.idleAccounts)
        Gauge(label: "roost_cached_accounts").record(counts.map(\.cachedAccounts).reduce(0, +))
        raise(Counter(label: "roost_account_loads_total"), to: usage.loads)
        raise(Counter(label: "roost_account_evictions_total"), to: counts.map(\.evictions).reduce(0, +))
        raise(Counter(label: "roost_home_searches_total"), to: counts.map(\.homeSearches).reduce(0, +))
        raise(Counter(label: "roost_home_moves_total"), to: counts.map(\.homeMoves).reduce(0, +))
        raise(Counter(label: "roost_receipts_forgotten_total"), to: counts.map(\.forgottenReceipts).reduce(0, +))
        Gauge(label: "roost_memory_bytes").record(SystemMemory.usedBytes ?? usage.memoryBytes)
        Gauge(label: "roost_memory_limit_bytes").record(usage.memoryLimitBytes)
        Gauge(label: "roost_memory_full").record(usage.isMemoryFull ? 1 : 0)
    }

    private func raise(_ counter: Counter, to total: Int) {
        totals.withLock { totals in
            let rise: Int = max(0, total - totals[counter.label, default: 0])
            totals[counter.label, default: 0] += rise
            counter.increment(by: rise)
        }
    }
}
