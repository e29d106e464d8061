import RoostCore
import RoostFrames
import RoostRegisters
import Testing

/// What happens to sessions and mailboxes when an account is disabled or deleted, and the limits on sending.
@Suite struct AccountStateTests {
    private func codes(_ frames: [ServerFrame]) -> [ErrorCode] {
        frames.compactMap { frame in
            if case .error(let error) = frame { return error.code }
            return nil
        }
    }

    @Test func `a disabled user is logged out, keeps the queue, and gets it when enabled again`() throws {
        var cluster = try ShardCluster(nodes: 3)
        let (alice, bob) = (try cluster.createUser("alice", devices: [1]), try cluster.createUser("bob", devices: [2]))
        let (sender, reader) = (cluster.connect(alice, 1), cluster.connect(bob, 2, at: 1))
        cluster.change(bob, .setDisabled(true))
        #expect(codes(cluster.received(reader)) == [.accountDisabled])
        #expect(cluster.closeCode(reader) == .accountDisabled)
        _ = cluster.received(sender)
        cluster.send(1, to: "bob", from: sender)
        #expect(cluster.received(sender) == [.sent(to: Address(bob), stream: 1, upTo: 1)])
        let refused = cluster.connect(bob, 2, at: 2)
        #expect(codes(cluster.received(refused)) == [.accountDisabled])
        #expect(cluster.closeCode(refused) == .accountDisabled)
        // Others learn nothing of this: their secret is simply wrong.
        let stranger = cluster.connect(bob, 3)
        #expect(codes(cluster.received(stranger)) == [.unauthenticated])
        cluster.change(bob, .setDisabled(false))
        #expect(cluster.messages(cluster.connect(bob, 2)) == [1])
    }

    @Test func `a new token for a device closes the connection that used the old one`() throws {
        var cluster = try ShardCluster(nodes: 3)
        let bob = try cluster.createUser("bob", devices: [2, 3])
        let (thief, other) = (cluster.connect(bob, 2, at: 1), cluster.connect(bob, 3, at: 2))
        func renew(_ secret: UInt8) -> AccountChange {
            .putDevice(.init(id: 2, secretHash: [UInt8](repeating: secret, count: 32), addedAt: 1))
        }
        cluster.change(bob, renew(9))
        #expect(codes(cluster.received(thief)) == [.unauthenticated])
        #expect(cluster.closeCode(thief) == .unauthenticated)
        #expect(cluster.closeCode(other) == nil)
        // An owner that missed the change reports it at the next subscription.
        let late = cluster.connect(bob, 3, at: 1)
        cluster.setCut(true, 1)
        cluster.change(
            bob, .putDevice(.init(id: 3, secretHash: [UInt8](repeating: 8, count: 32), addedAt: 1)))
        cluster.setCut(false, 1)
        #expect(cluster.closeCode(late) == nil)
        cluster.link(1)
        #expect(cluster.closeCode(late) == .unauthenticated)
    }

    @Test func `an idle device is removed when another one connects, a week after the warning`() throws {
        var cluster = try ShardCluster(nodes: 3)
        cluster.setDeviceIdleDays(30)
        let (alice, bob) = (
            try cluster.createUser("alice", devices: [1]), try cluster.createUser("bob", devices: [2, 3])
        )
        cluster.send(1, to: "bob", from: cluster.connect(alice, 1))
        var warned: [[DeviceID]] = []
        for days in [0, 6, 1] {
            cluster.wallTime = cluster.wallTime + .days(days)
            for case .welcome(let welcome) in cluster.received(cluster.connect(bob, 2)) {
                warned.append(welcome.endingDevices.map(\.id))
            }
        }
        #expect(warned == [[3], [3], []])
        #expect(codes(cluster.received(cluster.connect(bob, 3))) == [.unauthenticated])
    }

    @Test func `a closing account accepts nothing more, and a deleted one has no mailbox`() throws {
        var cluster = try ShardCluster(nodes: 3)
        let (alice, bob) = (try cluster.createUser("alice", devices: [1]), try cluster.createUser("bob", devices: [2]))
        let sender = cluster.connect(alice, 1)
        cluster.send(1, to: "bob", from: sender)
        cluster.send(2, to: "bob", from: sender)
        #expect(cluster.pending == [2, 2, 2])
        let reader = cluster.connect(bob, 2, at: 1)
        _ = (cluster.received(sender), cluster.received(reader))
        cluster.change(bob, .close)
        #expect(codes(cluster.received(reader)) == [.deviceRemoved])
        cluster.send(3, to: "bob", from: sender)
        #expect(codes(cluster.received(sender)) == [.unknownUser])
        #expect(cluster.pending == [2, 2, 2])
        cluster.change(bob, .delete)
        #expect(cluster.pending == [0, 0, 0])
        let again = cluster.connect(alice, 1, at: 2)
        _ = cluster.received(again)
        cluster.send(3, to: "bob", from: again)
        #expect(codes(cluster.received(again)) == [.unknownUser])
        let refused = cluster.connect(bob, 2)
        #expect(codes(cluster.received(refused)) == [.unauthenticated])
    }

    @Test func `an owner that was away when the account was closed does not keep a stream open`() throws {
        var cluster = try ShardCluster(nodes: 3)
        let (alice, bob) = (try cluster.createUser("alice", devices: [1]), try cluster.createUser("bob", devices: [2]))
        let sender = cluster.connect(alice, 1)
        cluster.setCut(true, 2)
        cluster.change(bob, .close)
        cluster.setCut(false, 2)
        _ = cluster.received(sender)
        cluster.send(1, to: "bob", from: sender)
        #expect(codes(cluster.received(sender)) == [.unknownUser])
    }

    @Test func `a device that sends too fast is told how long to wait, and can then continue`() throws {
        var cluster = try ShardCluster(nodes: 1, device: Rate(burst: 2, interval: .seconds(1)))
        let (alice, bob) = (try cluster.createUser("alice", devices: [1]), try cluster.createUser("bob", devices: [2]))
        let sender = cluster.connect(alice, 1)
        _ = cluster.received(sender)
        for number in 1...3 as ClosedRange<StreamNumber> { cluster.send(number, to: "bob", from: sender) }
        let frames = cluster.received(sender)
        #expect(frames.contains(.sent(to: Address(bob), stream: 1, upTo: 2)))
        guard case .error(let error) = frames.last else { return #expect(Bool(false), "\(frames)") }
        #expect(error.code == .rateLimited && error.number == 3 && error.retryAfterMilliseconds == 1001)
        cluster.wait(milliseconds: 1100)
        cluster.send(3, to: "bob", from: sender)
        #expect(cluster.received(sender) == [.sent(to: Address(bob), stream: 1, upTo: 3)])
    }

    @Test func `a user who names many unknown recipients must wait, also on a new connection`() throws {
        var cluster = try ShardCluster(nodes: 1, unknownRecipients: Rate(burst: 3, interval: .seconds(1)))
        let (alice, bob) = (try cluster.createUser("alice", devices: [1]), try cluster.createUser("bob", devices: [2]))
        let sender = cluster.connect(alice, 1)
        _ = cluster.received(sender)
        for name in ["a", "b"] { cluster.send(1, to: name, from: sender) }
        cluster.say(.query(id: 1, to: "c", stream: 1), sender)
        #expect(codes(cluster.received(sender)) == [.unknownUser, .unknownUser, .unknownUser])
        let again = cluster.connect(alice, 1)
        _ = cluster.received(again)
        cluster.send(1, to: "bob", from: again)
        cluster.say(.query(id: 1, to: "bob", stream: 1), again)
        let frames = cluster.received(again)
        #expect(codes(frames) == [.rateLimited, .rateLimited])
        for case .error(let error) in frames { #expect(error.retryAfterMilliseconds == 1001) }
        let other = cluster.connect(bob, 2)
        _ = cluster.received(other)
        cluster.send(1, to: "alice", from: other)
        #expect(cluster.received(other).contains(.sent(to: Address(alice), stream: 1, upTo: 1)))
        cluster.wait(milliseconds: 1100)
        cluster.send(1, to: "bob", from: again)
        #expect(cluster.received(again).contains(.sent(to: Address(bob), stream: 1, upTo: 1)))
    }

    @Test func `parallel guesses reveal nothing beyond the limit, and conversations continue`() throws {
        var cluster = try ShardCluster(nodes: 2, unknownRecipients: Rate(burst: 1, interval: .seconds(600)))
        let (alice, bob) = (try cluster.createUser("alice", devices: [1]), try cluster.createUser("bob", devices: [2]))
        cluster.send(1, to: "bob", from: cluster.connect(alice, 1))
        let sender = cluster.connect(alice, 1)
        cluster.setCut(true, 1)
        for name in ["a", "b", "c"] { cluster.send(1, to: name, from: sender) }
        cluster.setCut(false, 1)
        cluster.wait(milliseconds: 2000)
        #expect(codes(cluster.received(sender)) == [.unknownUser, .rateLimited, .rateLimited])
        cluster.send(2, to: "bob", from: sender)
        #expect(cluster.received(sender).contains(.sent(to: Address(bob), stream: 1, upTo: 2)))
    }

    @Test func `watching reveals no names beyond the limit, and names in use cost nothing`() throws {
        var cluster = try ShardCluster(nodes: 2, unknownRecipients: Rate(burst: 2, interval: .seconds(600)))
        let (alice, bob) = (try cluster.createUser("alice", devices: [1]), try cluster.createUser("bob", devices: [2]))
        _ = cluster.connect(bob, 2)
        let watcher = cluster.connect(alice, 1)
        func watch(_ names: [String]) -> (seesBob: Bool, errors: [ErrorCode]) {
            cluster.say(.watch([]), watcher)
            cluster.say(.watch(names), watcher)
            cluster.wait(milliseconds: 1000)
            let frames = cluster.received(watcher)
            return (frames.contains(.presence(user: Address(bob), .online)), codes(frames))
        }
        for _ in 0..<5 { #expect(watch(["bob"]) == (true, [])) }
        #expect(watch(["a", "b", "bob"]) == (false, [.rateLimited]))
        #expect(watch(["bob"]) == (false, [.rateLimited]))
        cluster.send(1, to: "bob", from: watcher)
        #expect(cluster.received(watcher).contains(.sent(to: Address(bob), stream: 1, upTo: 1)))
    }

    @Test func `a session that its client has left unnoticed does not replace the next one`() throws {
        var cluster = try ShardCluster(nodes: 3)
        let alice = try cluster.createUser("alice", devices: [1])
        cluster.setCut(true, 2)
        let left = cluster.connect(alice, 1)
        cluster.wait(milliseconds: 1000)
        cluster.setCut(true, 0)
        cluster.setCut(false, 2)
        let next = cluster.connect(alice, 1, at: 2)
        // Only the owner that never knew the first session answers its gateway.
        cluster.setCut(true, 1)
        cluster.setCut(false, 0)
        cluster.link(0)
        cluster.wait(milliseconds: 1000)
        #expect(cluster.closeCode(left) == .unavailable && cluster.closeCode(next) == nil)
    }

    @Test func `old data of a deleted account is removed from an owner that was away, and does not come back`() throws {
        var cluster = try ShardCluster(nodes: 3)
        let (alice, bob) = (try cluster.createUser("alice", devices: [1]), try cluster.createUser("bob", devices: [2]))
        let sender = cluster.connect(alice, 1)
        cluster.send(1, to: "bob", from: sender)
        cluster.setCut(true, 2)
        cluster.change(bob, .close)
        cluster.change(bob, .delete)
        cluster.setCut(false, 2)
        #expect(cluster.pending == [0, 0, 1])
        cluster.link()
        cluster.wait(milliseconds: 5000)
        #expect(cluster.pending == [0, 0, 0])
    }

    @Test func `the devices of an account share its limit`() throws {
        var cluster = try ShardCluster(nodes: 1, account: Rate(burst: 3, interval: .seconds(1)))
        let (alice, bob) = (
            try cluster.createUser("alice", devices: [1, 3]), try cluster.createUser("bob", devices: [2])
        )
        let (first, second, other) = (cluster.connect(alice, 1), cluster.connect(alice, 3), cluster.connect(bob, 2))
        for client in [first, second, other] { _ = cluster.received(client) }
        cluster.send(1, to: "bob", from: first)
        cluster.send(1, to: "bob", from: second)
        cluster.send(2, to: "bob", from: first)
        #expect(codes(cluster.received(first)).isEmpty)
        cluster.send(2, to: "bob", from: second)
        #expect(codes(cluster.received(second)) == [.rateLimited])
        cluster.send(1, to: "alice", from: other)
        #expect(codes(cluster.received(other)).isEmpty)
    }

    @Test(arguments: ["bob/people", "Bob", "bоb", "@00000000000000000000000000000000", ""])
    func `nothing is sent to an address that is not a user`(to: String) throws {
        var cluster = try ShardCluster(nodes: 1)
        let alice = try cluster.createUser("alice", devices: [1])
        _ = try cluster.createUser("bob", devices: [2])
        let sender = cluster.connect(alice, 1)
        _ = cluster.received(sender)
        cluster.send(1, to: to, from: sender)
        cluster.say(.query(id: 1, to: to, stream: 1), sender)
        #expect(codes(cluster.received(sender)) == [.badUserName, .badUserName])
    }
}
