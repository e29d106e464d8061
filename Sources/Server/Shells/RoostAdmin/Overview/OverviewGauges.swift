import Metrics
import RoostCore
import RoostOverview

/// Shows an overview as gauges. A series ends with its subject, such as a member that was removed.
struct OverviewGauges {
    private var current: [[String]: Gauge] = [:]

    mutating func record(_ view: Overview, of id: String, own: NodeContribution) {
        let former: [[String]: Gauge] = exchange(&current, with: [:])
        recordCluster(view, of: id)
        if let node = view.nodes.first(where: { $0.id == id }) {
            set("roost_node_info", 1, [("node", node.name), ("release", node.release ?? ""), ("zone", node.zone)])
            set("roost_clock_offset_seconds", Double(node.clockAheadMs) / 1000)
            set("roost_cut_off", node.state == "cutOff" ? 1 : 0)
            set("roost_draining", node.state == "draining" || own.figures.isDrained ? 1 : 0)
        }
        for case (let name, let disk?) in [("log", own.figures.logDisk), ("media", own.figures.mediaDisk)] {
            set("roost_disk_free_bytes", Double(disk.freeBytes), [("disk", name)])
            set("roost_disk_size_bytes", Double(disk.totalBytes), [("disk", name)])
            set("roost_disk_reserve_bytes", Double(disk.reserveBytes), [("disk", name)])
        }
        for (name, time) in [("log", own.figures.logCheckedAtMs), ("media", own.figures.mediaCheckedAtMs)] {
            set("roost_disk_checked_timestamp_seconds", Double(time?.seconds ?? 0), [("disk", name)])
        }
        for (name, state) in own.services {
            set("roost_service_failing", state.failingForSeconds == nil ? 0 : 1, [("service", name)])
        }
        for link in own.figures.regions ?? [] {
            // Not `region`: operators often give their targets that label.
            let region: [(String, String)] = [("other_region", link.name)]
            set("roost_region_up", link.reason == nil ? 1 : 0, region)
            set("roost_region_waiting", Double(link.waiting), region)
            if let time = link.roundTripMs { set("roost_region_round_trip_seconds", time / 1000, region) }
        }
        for (key, gauge) in former where current[key] == nil { gauge.destroy() }
    }

    private mutating func recordCluster(_ view: Overview, of id: String) {
        let counts: KeyValuePairs<String, Int> = [
            "roost_members": view.members.count, "roost_nodes_away": view.away.count,
            "roost_slots": view.slots.total, "roost_slots_without_majority": view.slots.withoutMajority,
            "roost_slots_missing_copies": view.slots.missingCopies, "roost_slots_with_one_copy": view.slots.oneCopy,
            "roost_ring_moves_left": view.ring?.move?.left ?? 0, "roost_cluster_accounts": view.accounts,
        ]
        for (name, count) in counts { set(name, Double(count)) }
        for peer in view.members where peer.id != id {
            set("roost_peer_up", peer.absence == nil ? 1 : 0, [("peer", peer.name)])
            if let reason = peer.absence {
                set("roost_peer_away", 1, [("peer", peer.name), ("reason", reason.rawValue)])
            }
        }
        for problem in view.problems {
            set("roost_problem", 1, [("kind", problem.kind), ("severity", problem.severity.rawValue)])
        }
        set("roost_restoring", view.restoringSinceMs == nil ? 0 : 1)
        set("roost_mailbox_oldest_age_seconds", view.atMs.since(view.waiting.oldestAtMs ?? view.atMs).inSeconds)
        if view.backupKnown { set("roost_backup_timestamp_seconds", Double(view.backup?.atMs.seconds ?? 0)) }
        if let lag = view.followerLag { set("roost_backup_lag_seconds", lag.inSeconds) }
        if let run = view.backupRun { set("roost_backup_failed_runs", Double(run.failures)) }
        if let backup = view.backup { set("roost_backup_age_seconds", view.atMs.since(backup.atMs).inSeconds) }
    }

    private mutating func set(_ name: String, _ value: Double, _ dimensions: [(String, String)] = []) {
        let gauge = Gauge(label: name, dimensions: dimensions)
        gauge.record(value)
        current[[name] + dimensions.map(\.1)] = gauge
    }
}
