import Metrics
import RoostOverview
import Synchronization

/// One metric of the registry.
protocol PrometheusMetric: AnyObject, Sendable {
    /// The type in the `# TYPE` line.
    static var prometheusType: String { get }

    /// Appends the metric's samples.
    func render(name: String, dimensions: String, into text: inout String)
}

/// A number that only increases.
final class PrometheusCounter: PrometheusMetric, CounterHandler {
    static var prometheusType: String { "counter" }

    private let value = Atomic<Int64>(0)

    var total: Int64 { value.load(ordering: .relaxed) }

    func increment(by amount: Int64) {
        value.wrappingAdd(amount, ordering: .relaxed)
    }

    func reset() {
        value.store(0, ordering: .relaxed)
    }

    func render(name: String, dimensions: String, into text: inout String) {
        text += PrometheusText.sample(name, dimensions, String(value.load(ordering: .relaxed)))
    }
}

/// A number that can increase and decrease.
final class PrometheusGauge: PrometheusMetric, MeterHandler, RecorderHandler {
    static var prometheusType: String { "gauge" }

    private let value = Mutex<Double>(0)

    func set(_ value: Int64) { set(Double(value)) }

    func set(_ value: Double) {
        self.value.withLock { $0 = value }
    }

    func increment(by amount: Double) {
        value.withLock { $0 += amount }
    }

    func decrement(by amount: Double) {
        value.withLock { $0 -= amount }
    }

    func record(_ value: Int64) { set(value) }

    func record(_ value: Double) { set(value) }

    func render(name: String, dimensions: String, into text: inout String) {
        text += PrometheusText.sample(name, dimensions, PrometheusText.number(value.withLock { $0 }))
    }
}

/// A histogram with fixed buckets. Recording takes no lock and allocates nothing.
final class PrometheusHistogram: PrometheusMetric, RecorderHandler, TimerHandler {
    /// The upper bounds of the buckets, ascending.
    struct Buckets: Sendable {
        let bounds: [Double]

        static let seconds = Buckets(bounds: Durations.bounds)
        /// Powers of four from 64 B to 64 MiB.
        static let bytes = Buckets(bounds: (3...13).map { Double(1 << (2 * $0)) })
        /// Powers of two up to 4096.
        static let counts = Buckets(bounds: (0...12).map { Double(1 << $0) })

        /// The buckets for the unit in the metric's name.
        static func of(_ name: String) -> Buckets {
            name.hasSuffix("_seconds") ? seconds : name.hasSuffix("_bytes") ? bytes : counts
        }
    }

    static var prometheusType: String { "histogram" }

    private let buckets: Buckets
    /// One per bound, and one for values above the last bound.
    private let counters: [PrometheusCounter]
    private let sum = Atomic<Double>(0)

    init(_ buckets: Buckets) {
        self.buckets = buckets
        counters = (0...buckets.bounds.count).map { _ in PrometheusCounter() }
    }

    var counts: [Int64] { counters.map(\.total) }

    func record(_ value: Int64) { record(Double(value)) }

    func record(_ value: Double) {
        counters[buckets.bounds.firstIndex { value <= $0 } ?? buckets.bounds.count].increment(by: 1)
        var (isAdded, old): (Bool, Double) = (false, sum.load(ordering: .relaxed))
        while !isAdded { (isAdded, old) = sum.compareExchange(expected: old, desired: old + value, ordering: .relaxed) }
    }

    func recordNanoseconds(_ duration: Int64) { record(Double(duration) / 1e9) }

    func render(name: String, dimensions: String, into text: inout String) {
        var total: Int64 = 0
        for (bound, count) in zip(buckets.bounds + [.infinity], counts) {
            total += count
            let bucket = "le=\"\(PrometheusText.number(bound))\""
            text += PrometheusText.sample(
                name + "_bucket", dimensions.isEmpty ? bucket : dimensions + "," + bucket, String(total))
        }
        text += PrometheusText.sample(name + "_sum", dimensions, PrometheusText.number(sum.load(ordering: .relaxed)))
        text += PrometheusText.sample(name + "_count", dimensions, String(total))
    }
}
