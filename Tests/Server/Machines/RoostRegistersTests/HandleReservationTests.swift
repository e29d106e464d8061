import RoostCore
import RoostRegisters
import Testing

/// Claiming an e-mail address or a telephone number while others do the same, or stop halfway.
@Suite struct HandleReservationTests {
    static let handle = Handle(email: "a@example.org")
    static let other = Handle(email: "b@example.org")

    /// A claim that runs step by step.
    struct Claimant {
        let user: UserName
        let claim: HandleClaim
        var reservation: HandleReservation
        var next: RegisterRequest?
        var outcome: HandleReservation.Outcome?

        init(_ user: UserName, _ handle: Handle, id: UInt64) {
            self.user = user
            claim = HandleClaim(handle: handle, id: UniqueID(high: 7, low: id))
            reservation = HandleReservation(user: user, claim: claim)
            next = reservation.first
        }

        /// Carries out one request and its answer. Returns false if the claim had already ended.
        mutating func step(_ table: inout RegisterTable, answer: RegisterAnswer? = nil) -> Bool {
            guard let request = next else { return false }
            let found = table.perform(request)
            switch reservation.answered(answer ?? found) {
            case .ask(let request): next = request
            case .ended(let outcome):
                next = nil
                self.outcome = outcome
            }
            return true
        }

        mutating func run(_ table: inout RegisterTable) {
            while step(&table) {}
        }

        var hasTaken: Bool {
            if case .taken = outcome { return true }
            return false
        }
    }

    private static func table(_ names: [String]) throws -> (RegisterTable, [UserName]) {
        var table = RegisterTable()
        let users = try names.map { try #require(UserName($0)) }
        for user in users {
            _ = table.perform(
                .change(Address(user), .account(.create(Account(name: user, password: .none)))))
        }
        return (table, users)
    }

    /// Checks the invariant: an account has a handle if its own record and the handle's register agree, and no other
    /// account has it.
    private static func check(_ table: RegisterTable, _ users: [UserName], _ handle: Handle) throws -> UserName? {
        let holder = try table.holder(of: handle)
        var owners: [UserName] = []
        for user in users {
            let account = try table.account(user)
            guard let claim = account.taken.first(where: { $0.handle == handle }) else { continue }
            owners.append(user)
            #expect(holder == HandleHolder(user: user, id: claim.id), "\(user) has it, the register says otherwise")
        }
        #expect(owners.count <= 1)
        return owners.first
    }

    @Test func `of two claims in a row, the second is told that the handle belongs to another account`() throws {
        var (table, users) = try Self.table(["alice", "bob"])
        let handle = try #require(Self.handle)
        var alice = Claimant(users[0], handle, id: 1)
        alice.run(&table)
        #expect(alice.hasTaken)
        var bob = Claimant(users[1], handle, id: 2)
        bob.run(&table)
        #expect(bob.outcome == .anothers)
        #expect(try table.account(users[1]).pending.isEmpty)
        #expect(try Self.check(table, users, handle) == users[0])
    }

    @Test func `claiming another handle releases the first, and claiming the same one again changes nothing`() throws {
        var (table, users) = try Self.table(["alice", "bob"])
        let (handle, other) = (try #require(Self.handle), try #require(Self.other))
        var first = Claimant(users[0], handle, id: 1)
        first.run(&table)
        var again = Claimant(users[0], handle, id: 2)
        again.run(&table)
        #expect(again.hasTaken)
        #expect(try table.account(users[0]).taken == [first.claim])
        #expect(try table.account(users[0]).pending.isEmpty)
        var second = Claimant(users[0], other, id: 3)
        second.run(&table)
        #expect(second.hasTaken)
        #expect(try table.holder(of: handle) == nil)
        var bob = Claimant(users[1], handle, id: 4)
        bob.run(&table)
        #expect(bob.hasTaken)
        #expect(try Self.check(table, users, handle) == users[1])
        #expect(try Self.check(table, users, other) == users[0])
    }

    @Test func `without an active account nothing can be claimed`() throws {
        var (table, users) = try Self.table(["alice"])
        let handle = try #require(Self.handle)
        var nobody = Claimant(try #require(UserName("nobody")), handle, id: 1)
        nobody.run(&table)
        #expect(nobody.outcome == .noAccount)
        _ = table.perform(.change(Address(users[0]), .account(.close)))
        var alice = Claimant(users[0], handle, id: 2)
        alice.run(&table)
        #expect(alice.outcome == .noAccount)
        #expect(try table.holder(of: handle) == nil)
    }

    @Test func `anybody can replace a deleted account's claim`() throws {
        var (table, users) = try Self.table(["alice", "bob"])
        let handle = try #require(Self.handle)
        var alice = Claimant(users[0], handle, id: 1)
        alice.run(&table)
        for change in [AccountChange.close, .delete] {
            _ = table.perform(.change(Address(users[0]), .account(change)))
        }
        #expect(try table.holder(of: handle) == HandleHolder(user: users[0], id: alice.claim.id))
        var bob = Claimant(users[1], handle, id: 2)
        bob.run(&table)
        #expect(bob.hasTaken)
        #expect(try Self.check(table, users, handle) == users[1])
    }

    /// Alice stops before, between or after any two of her steps. The last one may or may not have been carried out.
    @Test(arguments: 0...6)
    func `after a crash between any two steps one account has it, and a new attempt completes it`(steps: Int) throws {
        var (table, users) = try Self.table(["alice", "bob"])
        let (handle, other) = (try #require(Self.handle), try #require(Self.other))
        // She has another handle before, so that releasing it is among the steps.
        var before = Claimant(users[0], other, id: 1)
        before.run(&table)
        var alice = Claimant(users[0], handle, id: 2)
        for _ in 0..<steps { _ = alice.step(&table) }
        var bob = Claimant(users[1], handle, id: 3)
        bob.run(&table)
        let owner = try Self.check(table, users, handle)
        // Once the register names her, nobody else gets the handle. Before that, he does.
        #expect(steps < 3 ? bob.hasTaken : bob.outcome == .anothers)
        #expect(owner == (steps < 3 ? users[1] : steps < 4 ? nil : users[0]))
        var again = Claimant(users[0], handle, id: 4)
        again.run(&table)
        #expect(again.hasTaken == (steps >= 3))
        #expect(try Self.check(table, users, handle) == (steps < 3 ? users[1] : users[0]))
        _ = try Self.check(table, users, other)
    }

    /// Every order of the steps of two concurrent claims, each of which may also stop after any step.
    @Test(arguments: [false, true])
    func `exactly one of two concurrent claims wins, in every order of their steps`(areTheSame: Bool) throws {
        let (table, users) = try Self.table(["alice", "bob"])
        let handle = try #require(Self.handle)
        var endings = 0
        var winners: Set<UserName> = []
        func explore(_ table: RegisterTable, _ claimants: [Claimant], mayVanish: Bool) throws {
            let open = claimants.indices.filter { claimants[$0].next != nil }
            let owner = try Self.check(table, users, handle)
            guard !open.isEmpty else {
                endings += 1
                guard let owner else { return #expect(Bool(false), "nobody has the handle") }
                winners.insert(owner)
                let reported = claimants.filter(\.hasTaken)
                #expect(reported.allSatisfy { $0.user == owner })
                #expect(!reported.isEmpty || claimants.contains { $0.outcome == nil })
                return
            }
            for index in open {
                var (table, claimants) = (table, claimants)
                _ = claimants[index].step(&table)
                try explore(table, claimants, mayVanish: mayVanish)
            }
            if mayVanish, open.count == 2 {
                for index in open {
                    var claimants = claimants
                    claimants[index].next = nil
                    // The other claim completes. Then the one that stopped tries again.
                    var table = table
                    claimants[1 - index].run(&table)
                    var again = Claimant(claimants[index].user, handle, id: 9)
                    again.run(&table)
                    #expect(try Self.check(table, users, handle) != nil)
                    #expect(again.outcome != .contended && again.outcome != .unreadable)
                }
            }
        }
        let claimants = [
            Claimant(users[0], handle, id: 1), Claimant(areTheSame ? users[0] : users[1], handle, id: 2),
        ]
        try explore(table, claimants, mayVanish: true)
        #expect(endings > 20)
        #expect(winners.count == (areTheSame ? 1 : 2))
    }

    @Test(arguments: 0..<200 as Range<UInt64>)
    func `many claims on few handles never share one, even if some stop or get no answer`(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        var (table, users) = try Self.table(["alice", "bob", "carol"])
        let handles = [try #require(Self.handle), try #require(Self.other)]
        var claimants: [Claimant] = []
        for id in 1...12 as ClosedRange<UInt64> {
            claimants.append(Claimant(users[random.below(3)], handles[random.below(2)], id: id))
        }
        for _ in 0..<200 {
            let index = random.below(claimants.count)
            switch random.below(20) {
            case 0: claimants[index].next = nil
            case 1: _ = claimants[index].step(&table, answer: .outcomeUnknown)
            case 2:
                let user = users[random.below(3)]
                if let claim = try table.account(user).taken.first {
                    _ = table.perform(.change(Address(user), .account(.dropClaim(claim))))
                    if random.below(2) == 0 { _ = table.perform(HandleReservation.release(claim, of: user)) }
                }
            default: _ = claimants[index].step(&table)
            }
            for handle in handles { _ = try Self.check(table, users, handle) }
        }
    }

    @Test func `if the outcome of changing the register is unknown, it is read once`() throws {
        var (table, users) = try Self.table(["alice", "bob"])
        let (handle, other) = (try #require(Self.handle), try #require(Self.other))
        // The change was made.
        var alice = Claimant(users[0], handle, id: 1)
        for _ in 0..<2 { _ = alice.step(&table) }
        _ = alice.step(&table, answer: .outcomeUnknown)
        alice.run(&table)
        #expect(alice.hasTaken)
        #expect(try Self.check(table, users, handle) == users[0])
        // The change was not made, because another claim was first.
        var bob = Claimant(users[1], other, id: 2)
        for _ in 0..<2 { _ = bob.step(&table) }
        var rival = Claimant(users[0], other, id: 3)
        rival.run(&table)
        _ = bob.step(&table, answer: .outcomeUnknown)
        bob.run(&table)
        #expect(bob.outcome == .anothers)
        #expect(try Self.check(table, users, other) == users[0])
        // The outcome is unknown again, so the claim must be started again.
        var lost = Claimant(users[1], try #require(Handle(email: "c@example.org")), id: 5)
        for _ in 0..<2 { _ = lost.step(&table) }
        _ = lost.step(&table, answer: .outcomeUnknown)
        _ = lost.step(&table, answer: .value([]))
        _ = lost.step(&table, answer: .outcomeUnknown)
        #expect(lost.outcome == .unavailable)
    }

    @Test func `a release does not affect a later holder`() throws {
        var (table, users) = try Self.table(["alice", "bob"])
        let handle = try #require(Self.handle)
        var alice = Claimant(users[0], handle, id: 1)
        alice.run(&table)
        _ = table.perform(.change(Address(users[0]), .account(.dropClaim(alice.claim))))
        var bob = Claimant(users[1], handle, id: 2)
        bob.run(&table)
        #expect(
            table.perform(HandleReservation.release(alice.claim, of: users[0]))
                == .refused(reason: HandleChange.isAnothers))
        #expect(try Self.check(table, users, handle) == users[1])
    }
}
