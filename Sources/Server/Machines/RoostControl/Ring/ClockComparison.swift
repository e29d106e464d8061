/// Compares the wall clocks of the nodes, to find those that must be set.
public enum ClockComparison {
    /// Differences up to this are ignored. They may come from message delays and are harmless.
    public static let toleranceMilliseconds: Int64 = 2000

    /// How far each clock is ahead of the median, in milliseconds. 0 within the tolerance, and if fewer than three
    /// nodes have answered.
    /// - Parameter leads: how far each clock is ahead of a common reference clock.
    /// - Returns: the offsets, in the same order.
    public static func offsets(_ leads: [Int64]) -> [Int64] {
        // If only two clocks differ, there is no telling which one is right.
        guard leads.count > 2 else { return leads.map { _ in 0 } }
        let middle = leads.sorted()[leads.count / 2]
        return leads.map { lead in
            let offset = lead - middle
            return abs(offset) > toleranceMilliseconds ? offset : 0
        }
    }
}
