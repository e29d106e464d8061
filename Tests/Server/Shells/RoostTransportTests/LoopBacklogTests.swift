import NIOCore
import NIOEmbedded
import RoostCore
import RoostTransport
import Testing

/// A loop polls between the slices of its work. Each task here takes a millisecond on a played clock.
@Suite struct LoopBacklogTests {
    private final class Work {
        var now = Instant.zero
        var done: [Int] = []

        func run(_ number: Int) {
            now = now + .milliseconds(1)
            done.append(number)
        }
    }

    private let loop: EmbeddedEventLoop
    private let work: Work
    private let backlog: LoopBacklog

    init() {
        let (loop, work) = (EmbeddedEventLoop(), Work())
        (self.loop, self.work) = (loop, work)
        backlog = LoopBacklog(on: loop) { work.now }
    }

    private func add(_ numbers: Range<Int>) {
        for number in numbers {
            if backlog.isFree(now: work.now) { work.run(number) } else { backlog.append { work.run(number) } }
        }
    }

    @Test func `one slice runs between two polls, and new work does not overtake`() {
        backlog.loopWillPoll()
        add(0..<25)
        var counts: [Int] = []
        for number in 25..<28 {
            loop.advanceTime(by: .milliseconds(1))
            counts.append(work.done.count)
            backlog.loopWillPoll()
            add(number..<number + 1)
        }
        #expect(counts == [10, 20, 27])
        #expect(work.done == Array(0..<28))
    }

    @Test func `interrupted work goes first, also on a loop that reports no polls`() {
        add(0..<10)
        add(11..<40)
        backlog.prepend { work.run(10) }
        loop.advanceTime(by: .milliseconds(1))
        #expect(work.done == Array(0..<40))
    }

    @Test func `a backlog beyond its limit does not wait for a poll`() {
        backlog.loopWillPoll()
        add(0..<LoopBacklog.tasksMax + 50)
        loop.advanceTime(by: .milliseconds(1))
        #expect(work.done.count == 50)
    }
}
