import Metrics
import RoostFrames
import RoostOverview

extension PrometheusRegistry {
    /// The totals since the start, so that the overview and Prometheus count the same.
    var activity: Activity {
        var totals = Activity()
        totals.traffic.messagesIn = total("roost_client_frames_received_total", [("kind", "send")])
        totals.traffic.messagesOut = total("roost_client_frames_sent_total", [("kind", "message")])
        totals.traffic.logins = total("roost_client_frames_sent_total", [("kind", "welcome")])
        totals.traffic.connections = total("roost_client_connections_total", [])
        for code in ErrorCode.allCases.map({ "\($0)" }) {
            totals.traffic.refusals[code] = total("roost_client_errors_total", [("code", code)])
        }
        totals.sent = durations("roost_sent_seconds")
        totals.delivery = durations("roost_delivery_seconds")
        totals.sync = durations("roost_log_sync_seconds")
        return totals
    }

    private func total(_ name: String, _ dimensions: [(String, String)]) -> Double {
        Double(metric(name, dimensions) { PrometheusCounter() }.total)
    }

    private func durations(_ name: String) -> Durations {
        let histogram: PrometheusHistogram = metric(name, []) { PrometheusHistogram(.seconds) }
        return Durations(counts: histogram.counts.map { UInt32(truncatingIfNeeded: $0) })
    }
}
