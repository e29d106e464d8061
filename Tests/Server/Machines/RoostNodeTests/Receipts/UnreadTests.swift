import RoostCore
import RoostFrames
import RoostMessages
import RoostNode
import RoostRegisters
import RoostServerCore
import Testing

/// The unread count contains the messages that a person can open and did not write.
@Suite struct UnreadTests {
    private var cluster: ShardCluster
    private let alice: UserName
    private let bob: UserName
    private let group = Address(group: 7)

    init() throws {
        cluster = try ShardCluster(nodes: 3)
        alice = try cluster.createUser("alice", devices: [1])
        bob = try cluster.createUser("bob", devices: [2])
    }

    private mutating func unread(_ name: UserName, at index: Int = 0) -> [String] {
        guard case .unread(let conversations) = cluster.ask(.unread(Address(name)), at: index) else { return ["?"] }
        return conversations.map { "\($0.with) \($0.unread)" }
    }

    private mutating func say(
        _ number: StreamNumber, _ kind: MessageHeader.Kind, about: StreamNumber = 0, to: String = "bob",
        _ client: ShardCluster.Client
    ) {
        let reference = MessageReference(
            key: StreamKey(device: 1, stream: 1), number: about, sentAt: cluster.wallTime)
        let header = MessageHeader(kind: kind, about: about > 0 ? reference : nil)
        cluster.say(
            .send(.init(to: to, stream: 1, number: number, content: MessageContent(header, body: [1]))), client)
    }

    private mutating func makeGroup() throws {
        let list = Group.create(by: Address(alice), name: "hens", with: [Address(bob)], id: 1, at: 1)
        _ = cluster.ask(.change(group, .group(.create(try list.get()))))
        cluster.wait(milliseconds: 3000)
    }

    private mutating func join(_ name: UserName, _ change: JoinedGroupsChange) {
        _ = cluster.ask(.change(Address(name).part(JoinedGroups.part), .joined(change)))
    }

    @Test mutating func `reactions, edits, control messages and what was deleted do not count`() {
        let one = cluster.connect(alice, 1)
        for number in 1...3 as ClosedRange<StreamNumber> { say(number, .plain, one) }
        #expect(unread(bob) == ["alice 3"])
        say(4, .edit, about: 1, one)
        say(5, .reaction, about: 1, one)
        #expect(unread(bob) == ["alice 3"])
        say(6, .deletion, about: 2, one)
        #expect(unread(bob) == ["alice 2"])
        say(7, .control, one)
        #expect(unread(bob) == ["alice 2"])
        let reader = cluster.connect(bob, 2)
        cluster.say(.ack(StreamKey(device: 1, stream: 1), upTo: 7), reader)
        for index in 0..<3 { #expect(unread(bob, at: index) == ["alice 2"], "stored is not read") }
        cluster.say(.read(from: "alice", StreamKey(device: 1, stream: 1), upTo: 1), reader)
        #expect(unread(bob) == ["alice 1"])
    }

    @Test mutating func `one's own group messages and group events do not count`() throws {
        try makeGroup()
        let (one, two) = (cluster.connect(alice, 1), cluster.connect(bob, 2, at: 1))
        say(1, .plain, to: group.text, one)
        say(1, .plain, to: group.text, two)
        cluster.wait(milliseconds: 3000)
        #expect(unread(alice) == ["\(group) 1"])
        #expect(unread(bob) == ["\(group) 1"])
    }

    @Test mutating func `a group that the person has left does not count`() throws {
        try makeGroup()
        let entry = JoinedGroups.Entry(group: 7, notedAt: 1)
        join(bob, .add(entry))
        say(1, .plain, to: group.text, cluster.connect(alice, 1))
        cluster.wait(milliseconds: 3000)
        #expect(unread(bob) == ["\(group) 1"])
        join(bob, .remove(entry))
        #expect(unread(bob).isEmpty)
    }
}
