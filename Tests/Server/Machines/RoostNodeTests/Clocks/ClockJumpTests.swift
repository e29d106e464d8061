import Foundation
import RoostCore
import RoostFrames
import RoostMessages
import RoostNode
import Testing

@Suite struct TrustedTimeTests {
    private let start: WallTime = 1_700_000_000_000
    private let hour = TimeSpan.seconds(3600)

    private func restarted(_ memory: TrustedTime.Memory?) -> TrustedTime {
        TrustedTime(memory, wait: .days(1), now: .zero)
    }

    private var running: TrustedTime {
        var time = restarted(nil)
        time.follow(start, now: .zero)
        return time
    }

    @Test func `small steps and steps back are believed at once`() {
        var time = running
        for clock in [start + hour, start - .days(700)] {
            let believed = time.follow(clock, now: .zero)
            #expect(believed == clock && time.waitLeft == nil)
        }
    }

    @Test func `a jump that is put right leaves no trace`() {
        var time = restarted(running.memory)
        let first = time.follow(start + .days(730), now: .zero)
        let second = time.follow(start + .days(730) + .seconds(70), now: .zero + .seconds(70))
        #expect(first == start && second == start + .seconds(70))
        time = restarted(time.memory)
        let third = time.follow(start + .seconds(80), now: .zero)
        #expect(third == start + .seconds(80) && time.waitLeft == nil)
    }

    @Test func `a jump is believed after the wait, however often the clock is read`() {
        var time = running
        let jumped = start + .days(21)
        for step in UInt64(0)...10_000 { time.follow(jumped, now: Instant(nanoseconds: step * 100_000)) }
        #expect(time.waitLeft == .seconds(86_399))
        #expect(time.time(for: jumped + hour * 23, now: .zero + hour * 23) == start + hour * 23)
        #expect(time.time(for: jumped + hour * 24, now: .zero + hour * 24) == jumped + hour * 24)
    }

    @Test func `a second jump gains nothing from the wait for the first`() {
        var time = running
        time.follow(start + .days(2), now: .zero)
        time.follow(start + .days(730), now: .zero + hour * 23)
        let believed = time.follow(start + .days(730) + hour, now: .zero + hour * 24)
        #expect(believed == start + .days(3) && time.waitLeft == .days(1))
    }

    @Test func `a host that runs eight hours a day stays less than a week behind`() {
        var time = running
        for day in 1...30 {
            time = restarted(time.memory)
            time.follow(start + .days(day), now: .zero)
            let believed = time.follow(start + .days(day) + hour * 8, now: .zero + hour * 8)
            #expect(believed + .days(7) > start + .days(day))
        }
    }

    @Test func `the first format of the file is read`() throws {
        let text = """
            {"data":{"believedMs":1700000000000,"doubtedMs":1800000000000,"waitedMs":3600000},\
            "messages":{"believedMs":1800000000000,"waitedMs":0}}
            """
        let memory = try JSONDecoder().decode(ExpiryTimes.Memory.self, from: Data(text.utf8))
        var times = ExpiryTimes(memory, wait: .days(1), now: .zero)
        let believed = times.follow(1_800_000_000_000, now: .zero)
        #expect(believed.data == start && believed.messages == 1_800_000_000_000)
        #expect(times.data.waitLeft == hour * 23)
    }
}

/// All clocks of a cluster jump two years ahead, while a message with a lifetime of a day waits.
@Suite struct ClockJumpTests {
    private static let twoYears: UInt64 = 730 * 86_400_000

    private func jumped(nodes: Int, wait: TimeSpan) throws -> (ShardCluster, bob: UserName) {
        var cluster = try ShardCluster(nodes: nodes)
        let alice = try cluster.createUser("alice", devices: [1])
        let bob = try cluster.createUser("bob", devices: [2])
        cluster.leads = Array(repeating: 0, count: nodes)
        for node in 0..<nodes {
            let clock = cluster.wallTime
            cluster.act(at: node) { machine, now, _ in
                var times = ExpiryTimes(nil, wait: wait, now: now)
                times.follow(clock, now: now)
                machine.setExpiryTimes(times)
            }
        }
        cluster.wait(milliseconds: 2000)
        let sender = cluster.connect(alice, 1)
        for (number, header) in [(StreamNumber(1), MessageHeader(lifetimeSeconds: 86_400)), (2, .plain)] {
            let content = MessageContent(header, body: [1])
            cluster.say(.send(.init(to: "bob", stream: 1, number: number, content: content)), sender)
        }
        cluster.leave(sender)
        cluster.leads = Array(repeating: Self.twoYears, count: nodes)
        cluster.wait(milliseconds: 45_000)
        return (cluster, bob)
    }

    @Test(arguments: 1...3) func `it is neither shown nor dropped, and arrives when the clocks are right`(nodes: Int)
        throws
    {
        var (cluster, bob) = try jumped(nodes: nodes, wait: .days(1))
        let early = cluster.connect(bob, 2)
        cluster.wait(milliseconds: 25_000)
        #expect(cluster.deliveries(early).isEmpty)
        cluster.leave(early)
        cluster.leads = Array(repeating: 0, count: nodes)
        cluster.wait(milliseconds: 45_000)
        let client = cluster.connect(bob, 2)
        #expect(cluster.deliveries(client).map(\.content.header.kind) == [.plain, .plain])
    }

    @Test func `it expires after the wait, and the stream goes on`() throws {
        var (cluster, bob) = try jumped(nodes: 1, wait: .seconds(55))
        let client = cluster.connect(bob, 2)
        #expect(cluster.deliveries(client).isEmpty)
        cluster.wait(milliseconds: 25_000)
        #expect(cluster.deliveries(client).map(\.content.header.kind) == [.expired, .plain])
    }

    @Test(arguments: [0, 1]) func `a device that is due by the clock alone stays during the wait`(days: Int) throws {
        var cluster = try ShardCluster(nodes: 1)
        let carol = try cluster.createUser("carol", devices: [1, 2])
        cluster.setDeviceIdleDays(30)
        cluster.leads = [0]
        let clock = cluster.wallTime
        cluster.act(at: 0) { machine, now, _ in
            var times = ExpiryTimes(nil, wait: .days(days), now: now)
            times.follow(clock, now: now)
            machine.setExpiryTimes(times)
        }
        // The first visit warns of the idle device. A week later, the second would remove it.
        for lead in [0, Self.twoYears, 0] {
            cluster.leads = [lead]
            let client = cluster.connect(carol, 1)
            cluster.wait(milliseconds: 1000)
            cluster.leave(client)
        }
        let idle = cluster.connect(carol, 2)
        #expect((cluster.closeCode(idle) == nil) == (days > 0))
    }
}
