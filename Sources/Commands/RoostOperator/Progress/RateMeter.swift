/// Measures how fast an amount grows over the last 30 seconds, and estimates how long the rest will take.
public struct RateMeter: Equatable, Sendable {
    /// The length of the window.
    public static let windowSeconds = 30.0

    private struct Sample: Equatable {
        let seconds: Double
        let amount: Double
    }

    private var samples: [Sample] = []

    /// Creates a meter without samples.
    public init() {}

    /// Records the amount at a time. If the amount fell, it is a different one and the meter restarts.
    public mutating func note(_ amount: Double, atSeconds seconds: Double) {
        if let last = samples.last, amount < last.amount || seconds < last.seconds { samples = [] }
        samples.append(Sample(seconds: seconds, amount: amount))
        let start = seconds - RateMeter.windowSeconds
        // The last sample before the window stays, so that the rate covers the whole window.
        while samples.count > 2, samples[1].seconds <= start { samples.removeFirst() }
    }

    /// The growth per second; `nil` until the samples span one second.
    public var perSecond: Double? {
        guard let first = samples.first, let last = samples.last, last.seconds - first.seconds >= 1 else { return nil }
        return (last.amount - first.amount) / (last.seconds - first.seconds)
    }

    /// How long `amount` more will take at this rate; `nil` if unknown.
    public func seconds(for amount: Double) -> Double? {
        guard amount > 0 else { return 0 }
        guard let perSecond, perSecond > 0 else { return nil }
        return amount / perSecond
    }
}
