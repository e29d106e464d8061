import RoostControl
import RoostCore
import Testing

@Suite struct DrainMachineTests {
    private var machine: DrainMachine = DrainMachine()
    private var clients: Int = 1000
    private var now: Instant = .zero

    init() {
        machine.begin(notice: .seconds(15), over: .seconds(100), clients: clients, now: now)
    }

    /// Ticks once a second. Returns how many clients have left each time.
    private mutating func pass(seconds: Int, most: Int = .max) -> [Int] {
        var counts: [Int] = []
        for _ in 0..<seconds {
            now = now + .seconds(1)
            let count: Int = min(most, machine.tick(clients: clients, now: now))
            machine.noteDismissed(count)
            clients -= count
            counts.append(count)
        }
        return counts
    }

    @Test mutating func `nobody leaves during the notice, and then all leave at an even pace`() {
        let early: [Int] = pass(seconds: 14)
        #expect(Set(early) == [0])
        #expect(machine.phase == .notice)
        let counts: Set<Int> = Set(pass(seconds: 101).dropFirst())
        #expect(counts.isSubset(of: [9, 10, 11]))
        #expect(machine.dismissed == 1000)
        _ = pass(seconds: 1)
        #expect(machine.phase == .drained)
    }

    @Test mutating func `clients that a busy shard has kept stay due`() {
        _ = pass(seconds: 25, most: 0)
        let count: Int = pass(seconds: 1)[0]
        #expect((109...110).contains(count))
    }

    @Test mutating func `a new pace gives no second notice`() {
        _ = pass(seconds: 20)
        machine.begin(notice: .seconds(15), over: .seconds(2), clients: clients, now: now)
        #expect(machine.phase == .closing)
        _ = pass(seconds: 2)
        #expect(clients == 0)
    }

    @Test mutating func `a node without clients waits only for the notice`() {
        clients = 0
        _ = pass(seconds: 14)
        #expect(machine.timeLeft(now: now) == .seconds(1))
        _ = pass(seconds: 2)
        #expect(machine.phase == .drained)
    }
}
