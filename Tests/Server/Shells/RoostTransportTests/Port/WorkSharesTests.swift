import RoostCore
import RoostTransport
import Testing

/// The division of an event loop's work among its clients.
@Suite struct WorkSharesTests {
    /// An event loop with a simulated clock. All work comes as messages.
    private struct Loop {
        var shares = WorkShares(guaranteed: Limits.clientWorkRate)
        var now = Instant.zero + .seconds(1000)
        /// People who each write once a second.
        var people = 50
        /// The percentage of the time in which the loop works.
        var load: UInt64 = 60
        var lateness = TimeSpan.milliseconds(0)
        /// The client of each connection, and the messages that it still wants to send.
        var connections: [(client: UInt64, left: Int)] = []
        var waiting: [WorkShares.Ticket: Int] = [:]
        var delayedPeople = 0
        private var sent: [UInt64: Int] = [:]

        mutating func connect(_ clients: ClosedRange<UInt64>, messages: Int = .max) {
            for client in clients {
                connections.append((client, messages))
                send(on: connections.count - 1)
            }
        }

        /// Returns the messages of each busy client in this time.
        @discardableResult mutating func run(seconds: Int) -> [UInt64: Int] {
            sent = [:]
            for tick in 0..<seconds * 100 {
                now = now + WorkShares.tickInterval
                for person in stride(from: tick % 100, to: people, by: 100)
                where shares.charge(10_000 + UInt64(person), 30, now: now) != nil {
                    delayedPeople += 1
                }
                guard shares.needsTicks else { continue }
                shares.tick(lateness: lateness, processorTime: TimeSpan(nanoseconds: load * 100_000), now: now)
                while let ticket = shares.nextTurn(now: now), let index = waiting.removeValue(forKey: ticket) {
                    send(on: index)
                }
            }
            return sent
        }

        /// The messages a second of all busy clients, once the spare capacity has adapted and the reserve is gone.
        mutating func rate(afterSeconds seconds: Int = 40) -> Int {
            run(seconds: seconds)
            return run(seconds: 3).values.reduce(0, +) / 3
        }

        /// Lets the client of a connection write more messages, behind those that still wait.
        mutating func write(_ messages: Int, on index: Int) {
            connections[index].left += messages
            if !waiting.values.contains(index) { send(on: index) }
        }

        private mutating func send(on index: Int) {
            while connections[index].left > 0 {
                connections[index].left -= 1
                sent[connections[index].client, default: 0] += 1
                guard let ticket = shares.charge(connections[index].client, 30, now: now) else { continue }
                waiting[ticket] = index
                return
            }
        }
    }

    @Test(arguments: [1, 300] as [UInt64])
    func `on a busy loop, a flood gets eight messages a second however many clients take part`(clients: UInt64) {
        var loop = Loop()
        loop.connect(1...clients)
        let (rate, delayed) = (loop.rate(), loop.delayedPeople)
        #expect((7...9).contains(rate) && delayed == 0)
    }

    /// The day of chat of the benchmarks, at its highest rate. Every fifth message is to a group.
    @Test func `a hundred people who write ten messages a second each never wait`() {
        var shares = WorkShares(guaranteed: Limits.clientWorkRate)
        var (random, now) = (SeededRandom(seed: 1), Instant.zero + .seconds(1000))
        let waits = (0..<60_000).count { _ in
            now = now + .milliseconds(1)
            let work = random.below(5) == 0 ? Limits.groupSendWork : Limits.sendWork
            return shares.charge(UInt64(1 + random.below(100)), UInt64(work + 2), now: now) != nil
        }
        #expect(waits == 0)
    }

    @Test func `beside many people, busy clients get a sixteenth of their work`() {
        var loop = Loop()
        loop.people = 1600
        loop.connect(1...3)
        let rate = loop.rate()
        #expect((95...105).contains(rate))
    }

    @Test(arguments: [
        (50, 10, 0, true), (50, 10, 5, false), (4, 95, 2, false), (3, 95, 2, true), (1, 10, 20, true),
        (1, 35, 20, true), (1, 95, 20, false), (0, 95, 20, false),
    ])
    func `the spare capacity grows while the loop has room`(people: Int, load: Int, lateness: Int, grows: Bool) {
        var loop = Loop()
        (loop.people, loop.load, loop.lateness) = (people, UInt64(load), .milliseconds(UInt64(lateness)))
        loop.connect(1...2)
        let rate = loop.rate(afterSeconds: grows ? 3 : 20)
        #expect(grows ? rate > 5000 : rate < 10)
    }

    @Test(arguments: [(8, true), (9, false)] as [(UInt64, Bool)])
    func `beside people, a few bots may fill half of the loop, and a flood a quarter`(clients: UInt64, grows: Bool) {
        var loop = Loop()
        loop.load = 40
        loop.connect(1...clients)
        let rate = loop.rate(afterSeconds: grows ? 3 : 40)
        #expect(grows ? rate > 5000 : rate < 10)
    }

    @Test(arguments: [(0, 2048, 1), (3, 2048, 1), (4, 32, 10)])
    func `a loop with room and few people gives long turns in short slices`(people: Int, turn: Int, milliseconds: Int) {
        var loop = Loop()
        (loop.people, loop.load) = (people, 10)
        loop.connect(1...2)
        loop.run(seconds: 5)
        let (found, next) = (loop.shares.turn, loop.shares.nextTick)
        #expect(found == turn && next == .milliseconds(UInt64(milliseconds)))
    }

    @Test func `more connections give a client no more turns`() {
        var loop = Loop()
        loop.connect(1...4)
        for _ in 0..<20 { loop.connect(1...1) }
        loop.run(seconds: 40)
        let sent = loop.run(seconds: 10)
        #expect(sent.count == 4 && sent.values.allSatisfy { (19...22).contains($0) })
    }

    @Test func `a person's burst goes before a flood, which still moves`() {
        var loop = Loop()
        loop.connect(1...100)
        loop.run(seconds: 60)
        // The guaranteed burst and the reserve cover about 165 of them.
        loop.connect(500...500, messages: 200)
        let (sent, left) = (loop.run(seconds: 7), loop.connections[100].left)
        #expect(left < 5 && sent.count > 10)
    }

    @Test(arguments: [5, 60])
    func `a person who passes the guaranteed rate during a flood catches up`(secondsOfFlood: Int) {
        var loop = Loop()
        loop.connect(1...300)
        loop.run(seconds: secondsOfFlood)
        loop.connect(500...500, messages: 100)
        for _ in 0..<10 {
            loop.write(6, on: 300)
            loop.run(seconds: 1)
        }
        let left = loop.connections[300].left
        #expect(left == 0)
    }

    @Test func `a client that stops is ordinary again, and the ticks end`() {
        var loop = Loop()
        loop.connect(1...5)
        loop.run(seconds: 20)
        for ticket in loop.waiting.keys { loop.shares.withdraw(ticket, now: loop.now) }
        loop.run(seconds: 12)
        let ticket = loop.shares.charge(1, Limits.clientWorkRate.burst, now: loop.now)
        let needsTicks = loop.shares.needsTicks
        #expect(ticket == nil && !needsTicks)
    }
}
