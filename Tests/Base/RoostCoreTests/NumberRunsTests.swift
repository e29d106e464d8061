import RoostCore
import Testing

@Suite struct NumberRunsTests {
    private func run(_ from: StreamNumber, _ upTo: StreamNumber) throws -> NumberRuns.Run {
        try #require(NumberRuns.Run(from: from, upTo: upTo))
    }

    @Test func `adjacent runs are merged in any order`() throws {
        var numbers = NumberRuns()
        for (from, upTo) in [(7, 9), (1, 2), (12, 12), (3, 6)] as [(StreamNumber, StreamNumber)] {
            let hasGrown = numbers.insert(try run(from, upTo))
            #expect(hasGrown)
        }
        #expect(numbers.runs == [try run(1, 9), try run(12, 12)])
        #expect(numbers.count == 10)
        let hasGrown = numbers.insert(try run(2, 8))
        #expect(!hasGrown, "the set contains it already")
        #expect(numbers.contains(9) && !numbers.contains(10) && numbers.contains(12))
    }

    @Test func `repeating a union changes nothing`() throws {
        var left = NumberRuns([try run(1, 3)])
        let right = NumberRuns([try run(2, 5), try run(9, 9)])
        let hasGrown = [left.formUnion(right), left.formUnion(right)]
        #expect(hasGrown == [true, false])
        #expect(left.runs == [try run(1, 5), try run(9, 9)])
    }

    @Test func `numbers up to a limit are removed`() throws {
        var numbers = NumberRuns([try run(1, 3), try run(5, 9)])
        #expect(numbers.remaining(above: 6) == 3)
        numbers.remove(upTo: 6)
        #expect(numbers.runs == [try run(7, 9)])
    }

    @Test func `above the limit, the lowest runs are dropped`() throws {
        var numbers = NumberRuns()
        for number in stride(from: 2, through: StreamNumber(clamping: 2 * (NumberRuns.runsMax + 10)), by: 2) {
            numbers.insert(try run(number, number))
        }
        #expect(numbers.runs.count == NumberRuns.runsMax)
        #expect(numbers.runs.first == (try run(22, 22)))
        let hasChanged = numbers.insert(try run(2, 2))
        #expect(!hasChanged, "a run that is dropped at once changes nothing")
    }

    @Test func `descending numbers, 0 and the maximum form no run`() {
        #expect(NumberRuns.Run(from: 3, upTo: 2) == nil)
        #expect(NumberRuns.Run(from: 0, upTo: 2) == nil)
        #expect(NumberRuns.Run(from: 1, upTo: StreamNumber(unchecked: .max)) == nil)
    }
}
