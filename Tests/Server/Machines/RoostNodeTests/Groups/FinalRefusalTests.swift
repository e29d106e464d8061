import RoostCore
import RoostFrames
import RoostNode
import RoostRegisters
import Testing

/// A final refusal says that nobody gets the message.
@Suite struct FinalRefusalTests {
    private var cluster: ShardCluster
    private let alice: UserName
    private let bob: UserName
    private let group: Address

    init() throws {
        cluster = try ShardCluster(nodes: 3)
        alice = try cluster.createUser("alice", devices: [1])
        bob = try cluster.createUser("bob", devices: [2])
        group = try cluster.createGroup(7, of: [alice, bob])
    }

    private mutating func leave(at node: Int = 0) {
        _ = cluster.ask(.change(group, .group(.edit(.leave, by: Address(bob), id: 2, at: 2))), at: node)
    }

    private func send(_ number: StreamNumber, isRetry: Bool = false) -> ClientFrame {
        .send(.init(to: group.text, stream: 1, number: number, body: [UInt8(number.rawValue)], isRetry: isRetry))
    }

    /// The numbers of bob's messages that alice gets.
    private mutating func delivered() -> [StreamNumber] {
        let reader = cluster.connect(alice, 1)
        return cluster.deliveries(reader).map(\.content.header).filter { $0.kind == .plain }.compactMap(
            \.origin?.number)
    }

    @Test mutating func `a retry after the removal is sent if the group has the message`() {
        let first = cluster.connect(bob, 2)
        cluster.say(send(1), first)
        cluster.leave(first)
        leave()
        cluster.wait(milliseconds: 3000)
        let second = cluster.connect(bob, 2, at: 1)
        cluster.say([send(1, isRetry: true), send(2, isRetry: true), send(3)], second)
        #expect(cluster.outcomes(second) == ["sent 1", "notAMember 2", "givenUp 3"])
        #expect(delivered() == [1])
    }

    @Test(arguments: 0..<3) mutating func `a message that only one owner has taken gets its true outcome`(node: Int) {
        let sender = cluster.connect(bob, 2, at: node)
        cluster.say(send(1), sender)
        cluster.wait(milliseconds: 3000)
        _ = cluster.received(sender)
        cluster.setSlow(node, true)
        leave(at: (node + 1) % 3)
        cluster.say(send(2), sender)
        cluster.setSlow(node, false)
        cluster.wait(milliseconds: 6000)
        #expect(cluster.outcomes(sender) == (delivered() == [1, 2] ? ["sent 2"] : ["notAMember 2"]))
    }

    /// Only `node` takes bob's second message, which is refused. It does not hear that he is added again.
    private mutating func addAgain(afterStrayAt node: Int) -> ShardCluster.Client {
        let sender = cluster.connect(bob, 2, at: node)
        cluster.say(send(1), sender)
        cluster.wait(milliseconds: 3000)
        cluster.setSlow(node, true)
        leave(at: (node + 1) % 3)
        cluster.wait(milliseconds: 4000)
        cluster.say(send(2), sender)
        cluster.setSlow(node, false)
        cluster.wait(milliseconds: 2000)
        #expect(cluster.outcomes(sender) == ["sent 1", "notAMember 2"])
        cluster.setSlow(node, true)
        let add = Group.Edit.add([Address(bob)])
        _ = cluster.ask(.change(group, .group(.edit(add, by: Address(alice), id: 3, at: 3))), at: (node + 1) % 3)
        cluster.setSlow(node, false)
        return sender
    }

    @Test(arguments: 0..<3) mutating func `a refused message does not replace the next one of its number`(node: Int) {
        let sender = addAgain(afterStrayAt: node)
        cluster.say(.send(.init(to: group.text, stream: 1, number: 2, body: [99])), sender)
        cluster.wait(milliseconds: 6000)
        #expect(cluster.outcomes(sender) == ["sent 2"])
        let contents = cluster.deliveries(cluster.connect(alice, 1)).map(\.content.parts)
        #expect(contents.filter { $0.0.kind == .plain }.map { Array($0.1) } == [[1], [99]])
    }

    @Test mutating func `a new message after the removal is refused`() {
        let sender = cluster.connect(bob, 2)
        cluster.say(send(1), sender)
        leave()
        cluster.wait(milliseconds: 3000)
        cluster.say(send(2), sender)
        #expect(cluster.outcomes(sender) == ["sent 1", "notAMember 2"])
    }

    @Test mutating func `an edit that was stored in time is not too late when it is repeated`() {
        let about = MessageReference(key: StreamKey(device: 2, stream: 1), number: 1, sentAt: cluster.wallTime)
        func edit(_ number: StreamNumber, isRetry: Bool) -> ClientFrame {
            let content = MessageContent(MessageHeader(kind: .edit, about: about), body: [1])
            return .send(.init(to: "alice", stream: 1, number: number, content: content, isRetry: isRetry))
        }
        let first = cluster.connect(bob, 2)
        cluster.say(edit(1, isRetry: false), first)
        cluster.leave(first)
        cluster.wallTime = cluster.wallTime + .seconds(3600)
        for numbers in [[1, 2], [2]] as [[StreamNumber]] {
            let later = cluster.connect(bob, 2, at: 1)
            for number in numbers { cluster.say(edit(number, isRetry: true), later) }
            #expect(cluster.outcomes(later) == numbers.map { $0 == 1 ? "sent 1" : "tooLate 2" })
            cluster.leave(later)
        }
    }
}
