import RoostCore
import RoostMailbox
import RoostPush
import Testing

@Suite struct PushMachineTests {
    private static let day: UInt64 = 86_400
    private let world = PushWorld()
    private let bob: Address

    init() throws {
        bob = try world.user()
    }

    @Test func `a message is pushed at once and only once, and then the user is forgotten`() {
        world.message(to: bob)
        world.pass(seconds: Self.day)
        world.tell(.arrived, of: bob)
        world.pass(seconds: 7 * Self.day)
        #expect(world.times == [0])
        #expect(world.machine.userCount == 0)
    }

    @Test func `further messages wait for 15 minutes and cost no reports`() {
        for _ in 0..<100 {
            world.message(to: bob)
            world.pass(seconds: 1)
        }
        #expect(world.inspections == 2)
        world.pass(seconds: Self.day)
        #expect(world.times == [0, 900])
    }

    @Test func `a connection ends the silence`() {
        world.message(to: bob)
        world.visit(by: bob, fetching: true)
        world.pass(seconds: 5)
        world.message(to: bob)
        #expect(world.times == [0, 5])
    }

    @Test func `what a session leaves is pushed after a minute, but at most three times`() {
        world.reports[bob]?.devices[0].isConnected = true
        world.message(to: bob)
        world.reports[bob]?.devices[0].isConnected = false
        for _ in 0..<5 {
            world.visit(by: bob, fetching: false)
            world.pass(seconds: 100)
        }
        #expect(world.times == [60, 160, 260])
    }

    @Test func `a person who keeps reading at another device gets no push`() {
        world.reports[bob]?.devices[1].isConnected = true
        for _ in 0..<10 {
            world.read(by: bob)
            world.message(to: bob)
            world.pass(seconds: 2)
        }
        world.pass(seconds: 10)
        #expect(world.times == [21], "only the last message stayed unread")
    }

    @Test func `a node pushes old messages only after it has caught up`() throws {
        world.message(to: bob, as: .inherited)
        world.pass(seconds: 100)
        world.message(to: try world.user("carol"), as: .inherited)
        #expect(world.times == [60, 100])
    }

    @Test func `a pause that the service asks for holds even after a connection`() {
        (world.answer, world.retryAfter) = ({ _ in .throttled }, .seconds(300))
        world.message(to: bob)
        world.visit(by: bob, fetching: true)
        world.pass(seconds: 100)
        world.message(to: bob)
        world.pass(seconds: 400)
        #expect(world.times == [0, 300])
    }

    @Test func `retries end when the message is read, and the next one is pushed at once`() {
        world.answer = { _ in .failed }
        world.message(to: bob)
        world.pass(seconds: 10)
        world.read(by: bob)
        world.pass(seconds: 90)
        world.message(to: bob)
        #expect(world.times == [0, 5, 100])
    }

    @Test func `retries end with the message's life`() {
        world.answer = { _ in .failed }
        world.reports[bob]?.devices[0].expiry = MessageExpiry(sentAt: world.wall, lifetimeSeconds: 10)
        world.message(to: bob)
        world.pass(seconds: Self.day)
        #expect(world.times == [0, 5])
    }

    @Test func `a webhook is retried under one id for three days`() throws {
        let world = PushWorld(services: [.webhook])
        world.answer = { _ in .failed }
        world.message(to: try world.user())
        world.pass(seconds: 10 * Self.day)
        let pauses = zip(world.times.dropFirst(), world.times).map { $0 - $1 }
        #expect(pauses.min() == 5 && pauses.max() == Self.day)
        #expect(world.times.last == 3 * Self.day - 60)
        #expect(Set(world.sent.map(\.id)).count == 1)
        #expect(world.others == [.expired(try #require(world.sent.last))])
    }

    @Test func `a subscription is dropped if it is gone or its token is`() throws {
        world.answer = { _ in .gone }
        world.message(to: bob)
        let carol = try world.user("carol")
        world.reports[carol]?.devices[0].tokenMark = 5
        world.message(to: carol)
        #expect(world.others == [.prune(bob, gone: try .web(at: "push.example")), .prune(carol, gone: nil)])
        #expect(world.sent.map(\.user) == [bob])
    }

    @Test func `a retry keeps its id although a newer message waits`() {
        world.answer = { _ in .failed }
        for _ in 0..<3 {
            world.message(to: bob)
            world.pass(seconds: 10)
        }
        #expect(world.sent.count == 3 && Set(world.sent.map(\.id)).count == 1)
    }

    @Test func `a new subscription starts without silence`() throws {
        world.message(to: bob)
        world.message(to: try world.user(at: "new.example"), as: .accountChanged)
        #expect(world.sent.map(\.server) == ["https://push.example", "https://new.example"])
    }

    @Test func `a push that changes its server while it waits gives its turn back`() throws {
        world.answer = { _ in nil }
        for number in 0..<33 { world.message(to: try world.user("u\(number)")) }
        world.message(to: bob)
        world.message(to: try world.user("u32", at: "new.example"), as: .accountChanged)
        world.finishOldest()
        #expect(world.sent.suffix(2).map(\.user.text) == ["u32", "bob"])
    }

    @Test func `an idle device is warned once`() {
        world.reports[bob]?.devices[0].warnedAt = world.wall
        for _ in 0..<3 {
            world.tell(.accountChanged, of: bob)
            world.pass(seconds: Self.day)
        }
        #expect(world.sent.map(\.kind) == [.ending])
    }

    @Test func `slow servers delay only their own pushes`() throws {
        world.answer = { [bob] in $0.user == bob ? .accepted : nil }
        for number in 0..<1000 { world.message(to: try world.user("u\(number)", at: "slow\(number / 50).example")) }
        world.message(to: bob)
        #expect(world.sent.last?.user == bob)
        #expect(world.open.count { $0.server == "https://slow0.example" } == 32)
        while !world.open.isEmpty { world.finishOldest() }
        #expect(world.sent.count == 1001)
    }

    @Test(arguments: [
        ("fcm.googleapis.com", 40), ("wns2-par02p.notify.windows.com", 40), ("fcm.googleapis.com:81", 0),
        ("a.notify.windows.com.example", 0),
    ])
    func `any number of slow servers leaves room for the well-known services`(host: String, sent: Int) throws {
        world.answer = { $0.server.contains("slow") ? nil : .accepted }
        for number in 0..<600 { world.message(to: try world.user("u\(number)", at: "slow\(number).example")) }
        for number in 0..<40 { world.message(to: try world.user("honest\(number)", at: host)) }
        #expect(world.open.count == 256)
        #expect(world.sent.count == 256 + sent)
    }

    @Test func `pushes wait for their turn at a well-known service too`() throws {
        world.answer = { _ in nil }
        for number in 0..<40 { world.message(to: try world.user("u\(number)", at: "web.push.apple.com")) }
        #expect(world.open.count == 32)
        while !world.open.isEmpty { world.finishOldest() }
        #expect(world.sent.count == 40)
    }

    @Test func `busy servers get equal shares`() throws {
        world.answer = { _ in nil }
        for number in 0..<900 { world.message(to: try world.user("u\(number)", at: "busy\(number / 150).example")) }
        for _ in 0..<300 { world.finishOldest() }
        let shares = Dictionary(grouping: world.open, by: \.server).values.map(\.count)
        #expect(shares.count == 6 && shares.allSatisfy { (14...18).contains($0) }, "\(shares)")
    }

    @Test func `a push that waits for its turn is dropped if the message is read meanwhile`() throws {
        world.answer = { _ in nil }
        let users = try (0..<600).map { try world.user("u\($0)", at: "slow\($0).example") }
        for user in users + [bob] { world.message(to: user) }
        for user in users { world.read(by: user) }
        world.finishOldest()
        #expect(world.sent.dropFirst(256).map(\.user) == [bob])
    }

    @Test(arguments: 1...20 as ClosedRange<UInt64>)
    func `after any history, a new message is pushed and nothing stays behind`(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        let users = try (0..<50).map { try world.user("u\($0)") }
        world.answer = { _ in [nil, nil, nil, .failed, .accepted][random.below(5)] }
        for _ in 0..<1000 {
            let user = users[random.below(users.count)]
            switch random.below(16) {
            case 0: world.read(by: user)
            case 1...3: world.visit(by: user, fetching: random.below(2) == 0)
            case 4: world.reports[user]?.devices[1].isConnected.toggle()
            case 5: world.tell(.accountChanged, of: try world.user(user.text, at: "other.example"))
            case 6: if !world.open.isEmpty { world.finishOldest() }
            case 7...8: world.pass(seconds: 1 << UInt64(random.below(10)))
            default: world.message(to: user)
            }
        }
        world.answer = { _ in .accepted }
        world.pass(seconds: 1)
        let before = world.sent.count
        for user in users { world.message(to: user) }
        while !world.open.isEmpty { world.finishOldest() }
        world.pass(seconds: 910)
        #expect(Set(world.sent[before...].map(\.user)) == Set(users))
        world.pass(seconds: 8 * Self.day)
        #expect(world.machine.userCount == 0)
    }
}
