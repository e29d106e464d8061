import Metrics
import Synchronization

/// The node's swift-metrics backend: keeps all metrics and renders them in the Prometheus text format.
///
/// A metric's name is its label, with every character other than `a-z A-Z 0-9 _ :` replaced by an underscore. Put the
/// unit into the label (`roost_log_sync_seconds`, `roost_log_bytes`). Counters end in `_total`. Timers and aggregating
/// recorders become histograms; timers are in seconds. Metrics with the same name and dimensions are the same metric.
public final class PrometheusRegistry: MetricsFactory {
    private struct Key: Hashable, Comparable {
        let name: String
        let dimensions: String

        static func < (left: Key, right: Key) -> Bool {
            (left.name, left.dimensions) < (right.name, right.dimensions)
        }
    }

    private let metrics = Mutex<[Key: any PrometheusMetric]>([:])

    /// Creates an empty registry.
    public init() {}

    /// All metrics, sorted by name, in text format version 0.0.4.
    public func text() -> String {
        let sorted = metrics.withLock { $0.sorted { $0.key < $1.key } }
        var text = ""
        var lastName: String?
        for (key, metric) in sorted {
            if key.name != lastName {
                if let help = MetricHelp.texts[key.name] { text += "# HELP \(key.name) \(help)\n" }
                text += "# TYPE \(key.name) \(type(of: metric).prometheusType)\n"
            }
            lastName = key.name
            metric.render(name: key.name, dimensions: key.dimensions, into: &text)
        }
        return text
    }

    /// Finds or creates a counter.
    public func makeCounter(label: String, dimensions: [(String, String)]) -> any CounterHandler {
        let name = PrometheusText.name(label)
        return metric(name.hasSuffix("_total") ? name : name + "_total", dimensions) { PrometheusCounter() }
    }

    /// Finds or creates a gauge that can also go up and down.
    public func makeMeter(label: String, dimensions: [(String, String)]) -> any MeterHandler {
        metric(PrometheusText.name(label), dimensions) { PrometheusGauge() }
    }

    /// Finds or creates a histogram, or a gauge if only the last value counts.
    public func makeRecorder(label: String, dimensions: [(String, String)], aggregate: Bool) -> any RecorderHandler {
        let name = PrometheusText.name(label)
        guard aggregate else { return metric(name, dimensions) { PrometheusGauge() } }
        return metric(name, dimensions) { PrometheusHistogram(.of(name)) }
    }

    /// Finds or creates a histogram in seconds.
    public func makeTimer(label: String, dimensions: [(String, String)]) -> any TimerHandler {
        let name = PrometheusText.name(label)
        let full = name.hasSuffix("_seconds") ? name : name + "_seconds"
        return metric(full, dimensions) { PrometheusHistogram(.of(full)) }
    }

    /// Removes a counter.
    public func destroyCounter(_ handler: any CounterHandler) { forget(handler) }

    /// Removes a gauge.
    public func destroyMeter(_ handler: any MeterHandler) { forget(handler) }

    /// Removes a histogram or gauge.
    public func destroyRecorder(_ handler: any RecorderHandler) { forget(handler) }

    /// Removes a histogram.
    public func destroyTimer(_ handler: any TimerHandler) { forget(handler) }

    private func forget(_ handler: AnyObject) {
        metrics.withLock { metrics in
            for key in metrics.keys where metrics[key] === handler { metrics[key] = nil }
        }
    }

    /// Finds or creates a metric.
    func metric<Metric: PrometheusMetric>(
        _ name: String, _ dimensions: [(String, String)], _ make: () -> Metric
    ) -> Metric {
        let key = Key(name: name, dimensions: PrometheusText.dimensions(dimensions))
        return metrics.withLock { metrics in
            if let known = metrics[key] {
                guard let metric = known as? Metric else {
                    preconditionFailure("\(name) is already a \(type(of: known).prometheusType)")
                }
                return metric
            }
            let metric = make()
            metrics[key] = metric
            return metric
        }
    }
}
