/// People in a group.
extension Scenario {
    /// Three members return to a group in which two have written at once.
    public static let groupWithThreeAway = Scenario(
        "group-with-three-away", "two write at once, an owner of the group dies, and three members return to all of it",
        cast: ["ada", "bob", "cleo", "dan", "eve"]
    ) { run in
        let (ada, bob) = (run["ada"], run["bob"])
        let away = [run["cleo"], run["dan"], run["eve"]]
        let hens = run.group(of: [ada, bob] + away)
        run.come(ada, at: 1)
        run.come(bob, at: 2)
        run.send(12, from: ada, in: hens)
        run.send(12, from: bob, in: hens)
        run.wait(seconds: 2)
        run.killOwner(of: hens)
        run.wait(until: .sent(ada))
        run.wait(until: .sent(bob))
        for role in away { run.come(role) }
        for role in away + [ada, bob] {
            run.wait(until: .receivedInGroup(role, 12, from: ada, hens))
            run.wait(until: .receivedInGroup(role, 12, from: bob, hens))
        }
        run.send(3, from: away[2], in: hens)
        for role in away + [ada, bob] { run.wait(until: .receivedInGroup(role, 3, from: away[2], hens)) }
    }

    /// A member is removed from a group while messages are in flight.
    public static let removedInFlight = Scenario(
        "removed-in-flight", "a member is removed while messages are in flight, and added again",
        cast: ["ada", "bob", "cleo"]
    ) { run in
        let (ada, bob, cleo) = (run["ada"], run["bob"], run["cleo"])
        let hens = run.group(of: [ada, bob, cleo])
        for (place, role) in [ada, bob, cleo].enumerated() { run.come(role, at: place + 1) }
        run.send(4, from: ada, in: hens)
        run.send(12, from: bob, in: hens)
        // Messages that were sent before the removal was requested must come before it: the invariants check that.
        run.wait(seconds: 1)
        let removal = run.remove(bob, from: hens, by: ada)
        run.wait(until: .changed(removal))
        run.wait(until: .informedOf(removal, bob))
        run.wait(until: .informedOf(removal, cleo))
        run.send(1, from: bob, in: hens)
        run.wait(until: .shutOut(bob, hens))
        run.send(5, from: ada, in: hens)
        run.wait(until: .receivedInGroup(cleo, 9, from: ada, hens))
        let comeback = run.add(bob, to: hens, by: ada)
        run.wait(until: .informedOf(comeback, bob))
        run.send(3, from: bob, in: hens)
        run.wait(until: .sent(bob))
        run.send(1, from: ada, in: hens)
        for role in [ada, cleo] { run.wait(until: .receivedInGroup(role, 10, from: ada, hens)) }
    }

    /// Two admins of a group remove each other at once.
    public static let twoAdmins = Scenario(
        "two-admins", "two admins remove each other at once: one stays, and the group continues",
        cast: ["ada", "bob", "cleo"]
    ) { run in
        let (ada, bob, cleo) = (run["ada"], run["bob"], run["cleo"])
        let hens = run.group(of: [ada, bob, cleo])
        for (place, role) in [ada, bob, cleo].enumerated() { run.come(role, at: place + 1) }
        run.send(6, from: ada, in: hens)
        run.send(6, from: bob, in: hens)
        let promotion = run.promote(bob, in: hens, by: ada)
        run.wait(until: .changed(promotion))
        let one = run.remove(bob, from: hens, by: ada)
        let other = run.remove(ada, from: hens, by: bob)
        run.wait(until: .answered(one))
        run.wait(until: .answered(other))
        run.expect(.oneOf(.changed(one), .changed(other)))
        let (left, put, removal) = run.holds(.changed(one)) ? (ada, bob, one) : (bob, ada, other)
        for role in [ada, bob, cleo] { run.wait(until: .informedOf(removal, role)) }
        run.killOwner(of: hens)
        run.send(1, from: put, in: hens)
        run.send(10, from: left, in: hens)
        run.wait(until: .sent(left))
        run.wait(until: .shutOut(put, hens))
        for role in [left, cleo] { run.wait(until: .receivedInGroup(role, 10, from: left, hens)) }
    }
}
