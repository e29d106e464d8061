/// Two people who write to each other.
extension Scenario {
    /// Two people talk, both online.
    public static let bothOnline = Scenario(
        "both-online", "two people talk, both online", cast: ["alice", "bob"]
    ) { run in
        let (alice, bob) = (run["alice"], run["bob"])
        run.come(alice, at: 1)
        run.come(bob, at: 2)
        run.send(20, from: alice, to: bob)
        run.send(15, from: bob, to: alice)
        run.wait(until: .received(bob, 20, from: alice))
        run.wait(until: .received(alice, 15, from: bob))
        run.wait(until: .read(20, of: alice, by: bob))
        run.wait(until: .read(15, of: bob, by: alice))
    }

    /// One writes while the other is away.
    public static let oneAway = Scenario(
        "one-away", "one writes while the other is away, and an owner of the mailbox dies", cast: ["alice", "bob"]
    ) { run in
        let (alice, bob) = (run["alice"], run["bob"])
        run.come(alice, at: 1)
        run.send(20, from: alice, to: bob)
        run.wait(until: .sent(alice))
        run.wait(until: .kept(20))
        run.killOwner(of: bob)
        run.wait(seconds: 2)
        run.come(bob, at: 2)
        run.wait(until: .received(bob, 20, from: alice))
        run.wait(until: .delivered(20, of: alice, to: bob))
        run.wait(until: .read(20, of: alice, by: bob))
    }

    /// Each returns later and gets the other's messages.
    public static let bothAway = Scenario(
        "both-away", "each gets the other's messages later, and all nodes die in between",
        cast: ["alice", "bob"]
    ) { run in
        let (alice, bob) = (run["alice"], run["bob"])
        run.come(alice, at: 1)
        run.send(15, from: alice, to: bob)
        run.wait(until: .sent(alice))
        run.leave(alice)
        // Both are away.
        run.killAll()
        run.wait(seconds: 1)
        run.come(bob, at: 2)
        run.wait(until: .received(bob, 15, from: alice))
        run.send(5, from: bob, to: alice)
        run.wait(until: .sent(bob))
        // Usually long enough to read everything.
        run.wait(seconds: 3)
        run.leave(bob)
        run.killAll()
        run.come(alice, at: 3)
        run.wait(until: .received(alice, 5, from: bob))
        // The ack may be lost with the nodes, because nobody waits for its sync. Then the client repeats it.
        run.come(bob, at: 1)
        run.wait(until: .delivered(15, of: alice, to: bob))
        run.wait(until: .read(15, of: alice, by: bob))
        run.wait(until: .read(5, of: bob, by: alice))
    }

    /// One person moves from node to node while the other writes.
    public static let travelling = Scenario(
        "travelling", "one moves from node to node while the other writes, and an owner is cut off",
        cast: ["alice", "bob"]
    ) { run in
        let (alice, bob) = (run["alice"], run["bob"])
        run.come(alice, at: 1)
        for stop in 1...6 {
            run.travel(bob, to: stop)
            run.send(8, from: alice, to: bob)
            if stop == 3 { run.cutOffOwner(of: bob, seconds: 4) }
            // Every second time the person leaves in the middle of the messages.
            if stop.isMultiple(of: 2) {
                run.wait(seconds: 1)
            } else {
                run.wait(until: .received(bob, 8 * stop - 4, from: alice))
            }
        }
        run.wait(until: .received(bob, 48, from: alice))
        run.wait(until: .delivered(48, of: alice, to: bob))
        run.wait(until: .read(48, of: alice, by: bob))
    }
}
