import RoostCore
import RoostMailbox
import RoostNode
import Testing

@Suite("The events for push notifications")
struct WaitingWatchTests {
    @Test func `a new notifier hears of its user, and of only the first message`() throws {
        var bench = try ReplicaBench()
        var watch = WaitingWatch()
        watch.turnOn(everybody: true)
        watch.setNotifier(of: bench.slot, true)
        _ = watch.noteInherited(&bench.accounts, now: .zero)
        for _ in 0..<2 { watch.noteArrival(at: 0, &bench.accounts) }
        let events: [WaitingEvent]? = watch.takeEvents()?.map(\.event)
        #expect(events == [.inherited, .arrived])
    }
}
