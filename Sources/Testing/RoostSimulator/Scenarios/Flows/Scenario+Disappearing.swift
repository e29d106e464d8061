/// Messages with a lifetime.
extension Scenario {
    /// Messages expire while their reader is away, and their sender is told.
    public static let disappearing = Scenario(
        "disappearing", "messages expire while their reader and all nodes are away, and their sender is told",
        cast: ["alice", "bob"], lifetimeSeconds: 6
    ) { run in
        let (alice, bob) = (run["alice"], run["bob"])
        run.come(alice, at: 1)
        run.send(20, from: alice, to: bob)
        run.wait(until: .sent(alice))
        run.leave(alice)
        run.killAll()
        run.wait(seconds: 8)
        run.come(alice, at: 3)
        run.wait(until: .informedOfExpiry(alice, for: bob))
        // The expired ones keep their numbers, and the others arrive.
        run.come(bob, at: 2)
        run.wait(until: .received(bob, 20, from: alice))
        run.wait(until: .delivered(20, of: alice, to: bob))
        run.wait(until: .nothingKept)
    }
}
