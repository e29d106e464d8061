import RoostServer
import Testing

/// What a node tells its supervisor.
@Suite struct SupervisorMachineTests {
    @Test func `a start gets more time only while it makes progress`() {
        var machine = SupervisorMachine(hasWatchdog: false)
        let lines = [0, 0, 7, 7].map { machine.lines(for: .init(phase: .starting(recordsReplayed: $0))) }
        #expect(lines.map { $0.contains("EXTEND_TIMEOUT_USEC=120000000") } == [true, false, true, false])
    }

    @Test func `a node that waits for others is ready, and says so once`() {
        var machine = SupervisorMachine(hasWatchdog: false)
        let lines = [["no ring"], ["no ring"], []].map { machine.lines(for: .init(phase: .running, obstacles: $0)) }
        #expect(lines == [["READY=1", "STATUS=no ring"], [], ["STATUS=serving"]])
    }

    @Test func `heartbeats stop only while an event loop is stuck`() {
        var machine = SupervisorMachine(hasWatchdog: true)
        let lines = [false, true, false].map {
            machine.lines(for: .init(phase: .running, obstacles: ["cut off"], isStuck: $0))
        }
        #expect(lines.map { $0.contains("WATCHDOG=1") } == [true, false, true])
    }
}
