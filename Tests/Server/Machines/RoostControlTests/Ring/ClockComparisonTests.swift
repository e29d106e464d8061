import RoostControl
import Testing

@Suite struct ClockComparisonTests {
    @Test(
        arguments: [
            ([], []), ([0, 7_200_000], [0, 0]), ([0, 5, 7_200_000], [0, 0, 7_199_995]),
            ([0, -3_600_000, 20], [0, -3_600_000, 0]),
            ([0, 7_200_000, 7_200_100], [-7_200_000, 0, 0]), ([0, 1500, -1500], [0, 0, 0]),
        ] as [([Int64], [Int64])])
    func `a clock that differs from most others is found`(leads: [Int64], offsets: [Int64]) {
        #expect(ClockComparison.offsets(leads) == offsets)
    }
}
