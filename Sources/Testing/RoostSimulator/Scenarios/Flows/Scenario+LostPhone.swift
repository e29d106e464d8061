/// People who lose a telephone.
extension Scenario {
    /// A phone is lost, and a new one replaces it.
    public static let lostPhone = Scenario(
        "lost-phone", "the other device has all messages, none waits for the lost phone, and a new phone works",
        cast: ["alice", "bob"]
    ) { run in
        let (alice, tablet) = (run["alice"], run["bob"])
        let phone = run.link(tablet)
        run.come(alice, at: 1)
        run.come(tablet, at: 2)
        run.come(phone, at: 3)
        run.send(5, from: alice, to: tablet)
        run.send(3, from: phone, to: alice)
        run.wait(until: .received(phone, 5, from: alice))
        run.wait(until: .received(alice, 3, from: phone))
        run.leave(phone)
        // The phone is lost.
        run.send(10, from: alice, to: tablet)
        run.send(4, from: tablet, to: alice)
        run.wait(until: .received(tablet, 15, from: alice))
        run.wait(until: .sent(tablet))
        run.wait(until: .delivered(15, of: alice, to: tablet))
        run.wait(until: .kept(10))
        run.revoke(phone)
        // The finder tries to log in.
        run.come(phone)
        run.wait(until: .out(phone))
        run.wait(until: .nothingKept)
        let new = run.link(tablet)
        run.come(new, at: 3)
        run.send(5, from: alice, to: tablet)
        run.send(2, from: tablet, to: alice)
        run.wait(until: .received(new, 20, from: alice))
        run.wait(until: .received(tablet, 20, from: alice))
        run.wait(until: .received(alice, 6, from: tablet))
    }
}
