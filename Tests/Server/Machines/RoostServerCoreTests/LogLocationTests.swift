import RoostServerCore
import Testing

@Suite struct LogLocationTests {
    @Test func `locations sort in the order of the log`() {
        let ordered = [
            LogLocation(segment: 1, blockOffset: 9, index: 9), LogLocation(segment: 2, blockOffset: 3, index: 9),
            LogLocation(segment: 2, blockOffset: 8, index: 0), LogLocation(segment: 2, blockOffset: 8, index: 1),
        ]
        #expect(ordered.reversed().sorted() == ordered)
    }
}
