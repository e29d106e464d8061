import RoostCore
import RoostOverview
import Testing

@Suite struct FiguresTests {
    @Test func `the percentiles of the cluster come from the samples of all nodes`() {
        var scene = Scene()
        scene.parts[0].activity.sent = Scene.samples(upTo: 0.001)
        scene.parts[1].activity.sent = Scene.samples(upTo: 0.1)
        #expect(scene.survey().sent == Latency(count: 200, p50Ms: 1, p99Ms: 99))
    }

    @Test func `a burst leaves the window after ten seconds`() {
        var (window, totals) = (ActivityWindow(start: .zero), Activity())
        totals.traffic.logins = 100
        let rates: [Double] = [5, 10, 15].map {
            window.recent(totals: totals, now: .zero + .seconds($0)).traffic.logins
        }
        #expect(rates == [10, 10, 0])
    }

    @Test func `steady growth has a forecast, and one large file has none`() {
        func hours(_ free: (Int) -> Int) -> Double? {
            var forecast = DiskForecast()
            return (0...60).map { minute in
                let disk = DiskFigures(path: "/", freeBytes: free(minute), totalBytes: 0, reserveBytes: 36_000)
                return forecast.completed(disk, now: .zero + .seconds(UInt64(60 * minute)))
            }.last?.hoursLeft
        }
        #expect(hours { 144_000 - 600 * $0 } == 2)
        #expect(hours { $0 < 50 ? 144_000 : 40_000 } == nil)
    }

    @Test func `the ten fullest mailboxes are listed once, and a smaller one can be the oldest`() {
        var waiting = Waiting()
        for extra in [1, 2, 0] {
            for size in 1...20 {
                let time = WallTime(unchecked: UInt64(size))
                waiting.add(Waiting.Mailbox(user: "u\(size)", messages: 10 * size + extra, bytes: 0, oldestAtMs: time))
            }
        }
        #expect(waiting.fullest.map(\.messages) == Array(stride(from: 202, through: 112, by: -10)))
        #expect(waiting.oldestAtMs == 1)
    }

    @Test func `a service fails after failures in a row, until a success or a long silence`() {
        var health = ServiceHealth(failuresMin: 2)
        health.failed("a", now: .zero)
        #expect(health.state(now: .zero).reason == nil)
        health.failed("b", now: .zero + .seconds(5))
        #expect(health.state(now: .zero + .seconds(9)).failingForSeconds == 9)
        #expect(health.state(now: .zero + .days(1)).reason == nil)
        health.succeeded()
        #expect(health.state(now: .zero + .seconds(9)).reason == nil)
    }

    @Test func `the history and the changes keep only their latest entries`() {
        var scene = Scene()
        for round in 1...200 {
            scene.nodes[1].release = "\(round)"
            scene.survey(after: 5)
        }
        let view: Overview = scene.survey(after: 1)
        #expect(view.history.count == 180 && view.changes.count == 50)
        #expect(view.changes.first?.text == "n2 has changed from release 199 to 200")
    }

    @Test func `the time left of a move ignores its pause`() {
        var scene = Scene()
        for (isPaused, left, pause) in [(true, 90, 0), (false, 90, 600), (false, 60, 10)] {
            scene.move = RingFigures.Move(planned: 100, left: left, isPaused: isPaused, bytesPerSecondMax: 0)
            scene.survey(after: UInt64(pause))
        }
        #expect(scene.survey().ring?.move?.secondsLeft == 20)
    }
}
