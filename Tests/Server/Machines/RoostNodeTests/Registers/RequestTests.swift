import RoostCore
import RoostFrames
import RoostMessages
import RoostNode
import RoostRegisters
import RoostRing
import RoostServerCore
import Testing

/// A sender who may not write sends a message request. It waits, and the sender learns nothing until it is accepted.
@Suite struct RequestTests {
    private var cluster: ShardCluster
    private let alice: UserName
    private let bob: UserName
    private let sender: ShardCluster.Client
    private let reader: ShardCluster.Client

    init() throws {
        cluster = try ShardCluster(nodes: 3)
        alice = try cluster.createUser("alice", devices: [1])
        bob = try cluster.createUser("bob", devices: [2])
        cluster.change(bob, Self.firstMessages(from: .contacts))
        sender = cluster.connect(alice, 1, at: 0)
        reader = cluster.connect(bob, 2, at: 1)
        _ = cluster.received(sender)
        _ = cluster.received(reader)
    }

    private static func firstMessages(from audience: Audience) -> AccountChange {
        var edit = ProfileEdit()
        edit.firstMessages = audience
        return .edit(edit)
    }

    private func sent(_ number: StreamNumber) -> ServerFrame {
        .sent(to: Address(bob), stream: 1, upTo: number)
    }

    private var request: ServerFrame { .request(from: Address(alice), group: nil) }

    @Test mutating func `messages of a request wait, and arrive in order when it is accepted`() {
        cluster.send(1, to: "bob", from: sender)
        cluster.send(2, to: "bob", from: sender)
        #expect(cluster.received(sender) == [sent(1), sent(2)])
        #expect(cluster.received(reader) == [request], "one request, however many messages it has")
        #expect(cluster.pending == [2, 2, 2])
        cluster.say(.query(id: 7, to: "bob", stream: 1), sender)
        #expect(
            cluster.received(sender) == [
                .state(.init(id: 7, to: Address(bob), stream: 1, heldUpTo: 2, deliveredUpTo: 0, readUpTo: 0))
            ])
        cluster.change(bob, .accept(alice, at: 1))
        #expect(cluster.messages(reader) == [1, 2])
        cluster.say(.ack(StreamKey(device: 1, stream: 1), upTo: 2), reader)
        #expect(cluster.receipts(sender).map(\.deliveredUpTo) == [2])
        cluster.send(3, to: "bob", from: sender)
        #expect(cluster.messages(reader) == [3])
    }

    @Test mutating func `an owner that missed a block and a drop does not deliver the dropped messages`() {
        cluster.change(bob, .accept(alice, at: 1))
        cluster.leave(reader)
        cluster.send(1, to: "bob", from: sender)
        cluster.setCut(true, 1)
        cluster.change(bob, .add(alice, .blocked))
        #expect(cluster.ask(.drop(user: Address(bob), from: Address(alice))) == .erased)
        cluster.setCut(false, 1)
        let again = cluster.connect(bob, 2, at: 1)
        #expect(cluster.frames[again.token]?.last == .drained)
        #expect(cluster.messages(again).isEmpty)
    }

    @Test mutating func `a contact needs no permission, unless the user accepts first messages from nobody`() {
        cluster.change(bob, .add(alice, .contacts))
        cluster.send(1, to: "bob", from: sender)
        #expect(cluster.messages(reader) == [1])
        cluster.say(.ack(StreamKey(device: 1, stream: 1), upTo: 1), reader)
        cluster.change(bob, Self.firstMessages(from: .nobody))
        cluster.send(2, to: "bob", from: sender)
        #expect(cluster.received(reader) == [request])
    }

    @Test mutating func `a request waits for an offline user, can be listed, and does not count as unread`() throws {
        cluster.leave(reader)
        cluster.send(1, to: "bob", from: sender)
        cluster.send(2, to: "bob", from: sender)
        let later = cluster.connect(bob, 2, at: 2)
        #expect(cluster.received(later).last == .drained)
        #expect(cluster.ask(.unread(Address(bob))) == .unread([]))
        guard case .requests(let requests) = cluster.ask(.requests(Address(bob))) else {
            Issue.record("nobody answered")
            return
        }
        #expect(requests.map(\.sender) == [Address(alice)])
        #expect(requests.map(\.messages) == [2])
        let shown = cluster.ask(.request(user: Address(bob), from: Address(alice)))
        guard case .request(let request?, let messages) = shown, request == requests.first else {
            Issue.record("the request is not shown: \(String(describing: shown))")
            return
        }
        #expect(messages.map { MessageContent(bytes: $0.body).parts.body } == [[1], [2]])
        #expect(cluster.received(sender) == [sent(1), sent(2)], "the sender does not learn that somebody looked at it")
        cluster.change(bob, .accept(alice, at: 1))
        #expect(cluster.messages(later) == [1, 2])
        #expect(cluster.ask(.request(user: Address(bob), from: Address(alice))) == .request(nil, []))
    }

    @Test mutating func `declining drops the request and later messages for some time, without telling the sender`() {
        cluster.send(1, to: "bob", from: sender)
        let end = cluster.wallTime + .seconds(1)
        cluster.change(bob, .decline(alice, until: end))
        #expect(cluster.ask(.drop(user: Address(bob), from: Address(alice))) == .erased)
        cluster.send(2, to: "bob", from: sender)
        #expect(cluster.received(sender) == [sent(1), sent(2)])
        #expect(cluster.pending == [0, 0, 0])
        #expect(cluster.received(reader) == [request])
        cluster.wallTime = end
        cluster.send(3, to: "bob", from: sender)
        #expect(cluster.received(sender) == [sent(3)])
        #expect(cluster.received(reader) == [request], "a new request")
        cluster.change(bob, .accept(alice, at: 1))
        #expect(cluster.messages(reader) == [3])
    }

    @Test mutating func `a request is never delivered if its sender is blocked`() {
        cluster.send(1, to: "bob", from: sender)
        cluster.change(bob, .add(alice, .blocked))
        #expect(cluster.received(reader) == [request], "not even before it is dropped")
        #expect(cluster.ask(.drop(user: Address(bob), from: Address(alice))) == .erased)
        cluster.change(bob, .remove(alice, .blocked))
        #expect(cluster.received(reader).isEmpty)
    }

    @Test mutating func `an answer from somebody that one has written to is not a request`() {
        cluster.send(1, to: "alice", from: reader)
        #expect(cluster.messages(sender) == [1])
        cluster.send(1, to: "bob", from: sender)
        #expect(cluster.messages(reader) == [1])
    }

    @Test mutating func `writing to somebody accepts their waiting request`() {
        cluster.send(1, to: "bob", from: sender)
        _ = cluster.received(reader)
        cluster.send(1, to: "alice", from: reader)
        #expect(cluster.messages(reader) == [1])
    }

    @Test mutating func `a session gets accepted messages even if its node does not know of the acceptance`() {
        cluster.send(1, to: "bob", from: sender)
        cluster.setCut(true, 1)
        cluster.change(bob, .accept(alice, at: 1))
        cluster.setCut(false, 1)
        _ = cluster.received(reader)
        cluster.send(2, to: "bob", from: sender)
        cluster.wait(milliseconds: 1000)
        #expect(cluster.messages(reader) == [1, 2])
    }

    @Test mutating func `a restarted node still holds back what it held back before`() throws {
        cluster.send(1, to: "bob", from: sender)
        for node in 0..<3 { try cluster.restart(node) }
        let later = cluster.connect(bob, 2, at: 0)
        #expect(cluster.messages(later).isEmpty)
        cluster.change(bob, .accept(alice, at: 1))
        #expect(cluster.messages(later) == [1])
    }

    @Test mutating func `the sender learns that a message has expired when the request is accepted, not before`() {
        let content = MessageContent(MessageHeader(lifetimeSeconds: 1), body: [9])
        cluster.say(.send(.init(to: "bob", stream: 1, number: 1, content: content, isRetry: false)), sender)
        _ = cluster.received(sender)
        cluster.wait(milliseconds: 3000, at: cluster.wallTime + .seconds(5))
        #expect(cluster.receipts(sender).isEmpty)
        cluster.change(bob, .accept(alice, at: 1))
        #expect(cluster.receipts(sender).map { $0.expired.contains(1) } == [true])
    }

    /// Regression: seed 6482.
    @Test mutating func `a device that knows of a held message gets its expiry notice only after the acceptance`() {
        let key = StreamKey(device: 1, stream: 1)
        let content = MessageContent(MessageHeader(lifetimeSeconds: 1), body: [9])
        cluster.say(.send(.init(to: "bob", stream: 1, number: 1, content: content, isRetry: false)), sender)
        cluster.wait(milliseconds: 3000, at: cluster.wallTime + .seconds(5))
        let slot = cluster.ring.slot(of: Address(bob))
        cluster.reply(
            .announce(slot: slot, key: key, sender: Address(alice), number: 1, watermark: 0), by: 0, to: reader)
        cluster.wait(milliseconds: 1000)
        #expect(cluster.messages(reader).isEmpty, "after its ack, the message would count as delivered")
        cluster.change(bob, .accept(alice, at: 1))
        #expect(cluster.receipts(sender).map { $0.expired.contains(1) } == [true])
        #expect(cluster.messages(reader) == [1])
    }
}
