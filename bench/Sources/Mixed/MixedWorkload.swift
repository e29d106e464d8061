import Foundation
import Histogram
import NIOCore
import RoostConnection
import RoostCore

/// The people of one event loop, and the schedule of their messages. Everything runs on that loop.
final class MixedWorkload {
    let loop: any EventLoop
    let service: ChatService
    let nodes: [NodeAddress]
    let plan: MixedPlan
    let padding: [UInt8]
    var random: SeededRandom
    /// Chooses the conversations. No draw depends on timing, so a seed gives the same mix of messages in each run.
    private var choices: SeededRandom
    var counts = MixedCounts()
    /// The time from writing a message to its `sent`, in microseconds.
    var sentLatency = MixedWorkload.histogram
    /// The time to the delivery receipt, in microseconds. It includes readers who are offline.
    var deliveredLatency = MixedWorkload.histogram
    /// The time until a person who is online gets the message, in microseconds, from one person and in a group.
    var shownLatency = MixedWorkload.histogram
    var shownInGroupsLatency = MixedWorkload.histogram
    /// The time from when a message was due until this loop got to it, in microseconds.
    private(set) var lateness: Histogram<UInt64> = MixedWorkload.histogram
    private(set) var receivedInWarmup: Int = 0
    private(set) var people: [SimulatedUser] = []
    /// Those of the people who write, and those who are away until the end.
    private var writers: [SimulatedUser] = []
    private var absent: [SimulatedUser] = []
    private let leavingPercent: Double
    private var arrivals: Arrivals?
    private var clock: RepeatedTask?
    private var wakers: RepeatedTask?
    private var wakeTurn = 0

    /// Of ten messages, this many begin with a typing notice half a second before.
    private static let typedOfTen = 3
    private static let typingTime = TimeAmount.milliseconds(500)
    /// The interval for writing due messages and for running the clients' timers.
    private static let tick = TimeAmount.milliseconds(2)
    private static let wakeInterval = TimeAmount.milliseconds(10)
    /// Each person's timers run in one of this many intervals. Thousands at once would hold up the messages.
    private static let wakeTurns = 10

    private static var histogram: Histogram<UInt64> {
        Histogram(highestTrackableValue: 3_600_000_000, numberOfSignificantValueDigits: .three)
    }

    init(
        loop: any EventLoop, service: ChatService, nodes: [NodeAddress], plan: MixedPlan, bytes: Int,
        leavingPercent: Double, seed: UInt64
    ) {
        self.loop = loop
        self.service = service
        self.nodes = nodes
        self.plan = plan
        self.leavingPercent = leavingPercent
        random = SeededRandom(seed: seed)
        choices = SeededRandom(seed: seed &+ 2)
        var padding = SeededRandom(seed: seed &+ 1)
        self.padding = (0..<max(0, service.bodyBytes(forWire: bytes) - MixedMessage.headerBytes)).map { _ in
            UInt8(truncatingIfNeeded: padding.next())
        }
    }

    func add(_ index: Int) -> SimulatedUser {
        let user = SimulatedUser(index: index, workload: self)
        people.append(user)
        if plan.absent.contains(index) { absent.append(user) } else { writers.append(user) }
        return user
    }

    var ready: Int { people.count { $0.isReady } }

    /// Starts the timers. Clients need them for pings and retries.
    func startClocks() {
        let bound = NIOLoopBound(self, eventLoop: loop)
        wakers = loop.scheduleRepeatedTask(initialDelay: MixedWorkload.wakeInterval, delay: MixedWorkload.wakeInterval)
        { _ in bound.value.wakeSome() }
    }

    private func wakeSome() {
        wakeTurn = (wakeTurn + 1) % MixedWorkload.wakeTurns
        for index in stride(from: wakeTurn, to: people.count, by: MixedWorkload.wakeTurns) { people[index].wake() }
    }

    /// Each writer sends a message to the contact at this place of its list.
    func greet(contact place: Int) {
        for user in writers where place < plan.contacts[user.index].count {
            user.write(to: .person(plan.contacts[user.index][place]))
        }
    }

    func dismissAbsent() {
        for user in absent { user.leave() }
    }

    /// Some of the absent people come back. Returns how many.
    func recallAbsent(atMost count: Int) -> Int {
        let returning: [SimulatedUser] = absent.suffix(count)
        absent.removeLast(returning.count)
        for user in returning { user.finish() }
        return returning.count
    }

    /// Forgets what was measured so far, except for faults.
    func endWarmup() {
        receivedInWarmup = counts.received
        counts = counts.faults
        let empty: Histogram<UInt64> = MixedWorkload.histogram
        (sentLatency, deliveredLatency, lateness) = (empty, empty, empty)
        (shownLatency, shownInGroupsLatency) = (empty, empty)
    }

    /// The run begins.
    func begin(perSecond rate: Double, seed: UInt64) {
        guard !writers.isEmpty else { return }
        for user in writers { user.begin() }
        arrivals = Arrivals(.poisson, perSecond: rate, from: NIODeadline.now().uptimeNanoseconds, seed: seed)
        let bound = NIOLoopBound(self, eventLoop: loop)
        clock = loop.scheduleRepeatedTask(initialDelay: MixedWorkload.tick, delay: MixedWorkload.tick) { _ in
            bound.value.writeWhatHasCome()
        }
    }

    /// Nobody writes any more, and all writers connect again.
    func finish() {
        clock?.cancel()
        arrivals = nil
        for user in writers { user.finish() }
    }

    func close() {
        wakers?.cancel()
        for user in people { user.client.close() }
    }

    /// The time that a person stays online, so that the chosen percentage disconnects in each second.
    func stay() -> TimeSpan {
        guard leavingPercent > 0 else { return .seconds(1 << 30) }
        let mean = 100 / leavingPercent
        return .milliseconds(UInt64(-log(Double.random(in: Double.ulpOfOne...1, using: &random)) * mean * 1000))
    }

    /// The time that a person stays offline.
    func absence() -> TimeSpan { .milliseconds(UInt64(2000 + random.below(6000))) }

    private func writeWhatHasCome() {
        let now = NIODeadline.now().uptimeNanoseconds
        while let next = arrivals?.next, next <= now, let arrival = arrivals?.take(of: writers.count) {
            lateness.record((NIODeadline.now().uptimeNanoseconds - arrival.at) / 1000)
            // If the chosen sender is offline, the next online person writes.
            let order = (0..<writers.count).lazy.map { self.writers[(arrival.sender + $0) % self.writers.count] }
            if let user = order.first(where: { $0.client.isOnline }) { letWrite(user) }
        }
    }

    private func letWrite(_ user: SimulatedUser) {
        let conversation = choose(for: user.index)
        switch conversation {
        case .person: counts.toPeople += 1
        case .group(let index):
            if plan.groups[index].members.count <= MixedPlan.smallSize {
                counts.toSmallGroups += 1
            } else {
                counts.toLargeGroups += 1
            }
        }
        guard choices.below(10) < MixedWorkload.typedOfTen else { return user.write(to: conversation) }
        user.type(to: conversation)
        let bound = NIOLoopBound(user, eventLoop: loop)
        loop.scheduleTask(in: MixedWorkload.typingTime) { bound.value.write(to: conversation) }
    }

    /// Of a hundred messages, 80 go to one person, 15 to a small group and 5 to a large one.
    private func choose(for person: Int) -> Conversation {
        let (drawn, place) = (choices.below(100), choices.below(1 << 30))
        let groups = drawn < 80 ? [] : drawn < 95 ? plan.smallGroups[person] : plan.largeGroups[person]
        if !groups.isEmpty { return .group(groups[place % groups.count]) }
        let contacts = plan.contacts[person]
        return .person(contacts[place % contacts.count])
    }
}
