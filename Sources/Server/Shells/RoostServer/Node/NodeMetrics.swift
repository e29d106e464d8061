import Metrics
import NIOCore
import RoostControl
import RoostCore
import RoostNode
import RoostRing
import RoostStorage

/// All metrics in Prometheus text format.
struct NodeMetrics: Sendable {
    let control: ControlShell
    let registry: PrometheusRegistry

    func text() async -> String {
        let status = await withCheckedContinuation { continuation in
            control.loop.execute { control.ownStatus { continuation.resume(returning: $0) } }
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
        let media = control.mediaUsage
        Gauge(label: "roost_media_files").record(media.files)
        Gauge(label: "roost_media_bytes").record(media.bytes)
        Gauge(label: "roost_media_uploads").record(media.uploads)
        control.keys.recordMetrics()
        return registry.text()
    }
}
