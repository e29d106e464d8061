import RoostMessages
import RoostSimulator

/// Recorded events of simulations, a few for each kind of frame, from early and late in each run.
struct SampleSet: Sendable {
    /// A recorded event, and the bytes that arrived with it.
    struct Sample: Sendable {
        let event: RecordedEvent
        var bytes: [UInt8] = []
        /// The other clients that have sent frames lately.
        var otherSessions: [GatewayToken] = []
    }

    /// The events of a kind that are captured, counted from the start of a run.
    private static let captured: Set = [1, 2, 4, 7, 12, 20, 32, 50, 80, 128, 200, 400, 800, 1600]

    /// All samples in the order of their capture, each with the choice that selects it.
    private(set) var all: [(choice: UInt8, sample: Sample)] = []
    private var indexes: [[UInt8]: [Int]] = [:]
    private var counts: [[UInt8]: Int] = [:]

    mutating func beginRun() { counts = [:] }

    mutating func add(_ sample: @autoclosure () -> Sample, of kind: [UInt8]) {
        let count = counts[kind, default: 0] + 1
        counts[kind] = count
        guard SampleSet.captured.contains(count) else { return }
        all.append((UInt8(indexes[kind]?.count ?? 0), sample()))
        indexes[kind, default: []].append(all.count - 1)
    }

    /// Returns a sample of this kind, or of any kind if no simulation had this one.
    func sample(of kind: [UInt8], choice: UInt8) -> Sample? {
        if let indexes = indexes[kind] { return all[indexes[Int(choice) % indexes.count]].sample }
        return all.isEmpty ? nil : all[Int(choice) * all.count / 256].sample
    }
}
