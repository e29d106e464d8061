/// Mailboxes that reach their limits.
extension Scenario {
    /// One person writes to a sleeping one without end, and a friend also has a message.
    public static let neverStops = Scenario(
        "never-stops", "one person writes to a sleeping one without end, and a friend's message still arrives",
        cast: ["mallory", "alice", "bob"], mailboxMessages: 40
    ) { run in
        let (mallory, alice, bob) = (run["mallory"], run["alice"], run["bob"])
        run.know(alice, by: bob)
        run.wait(until: .knows(bob, alice))
        run.come(mallory, at: 1)
        run.come(alice, at: 2)
        run.send(60, from: mallory, to: bob)
        run.wait(until: .kept(10))
        run.wait(seconds: 5)
        run.send(5, from: alice, to: bob)
        run.wait(until: .sent(alice))
        run.come(bob, at: 3)
        run.wait(until: .received(bob, 5, from: alice))
        run.wait(until: .received(bob, 60, from: mallory))
    }

    /// An old phone lies in a drawer.
    public static let drawer = Scenario(
        "drawer", "an old phone in a drawer blocks no messages, and learns later that it has missed some",
        cast: ["alice", "bob"], mailboxMessages: 40, laggingMessages: 10
    ) { run in
        let (alice, tablet) = (run["alice"], run["bob"])
        let phone = run.link(tablet)
        run.come(alice, at: 1)
        run.come(tablet, at: 2)
        run.send(80, from: alice, to: tablet)
        run.send(30, from: tablet, to: alice)
        run.wait(until: .received(tablet, 80, from: alice))
        run.wait(until: .received(alice, 30, from: tablet))
        run.wait(until: .keptAtMost(10))
        run.come(phone, at: 3)
        run.wait(until: .received(phone, 80, from: alice))
        run.wait(until: .nothingKept)
    }
}
