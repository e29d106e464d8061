import RoostCore
import RoostRegisters

/// People register and create groups, and the answers of registers reach the workloads.
extension Simulation {

    /// The name of a person. In a scenario it depends on the seed, so that people have different owners in each run.
    private func name(of index: Int) -> String { cast.isEmpty ? "person-\(index)" : "\(cast[index])-\(seed % 1000)" }

    /// Registers everybody through two nodes at once.
    mutating func register() {
        for index in 0..<options.people {
            guard let user = UserName(name(of: index)) else { return violate(.liveness, "no such name") }
            let token = AccessToken(user: user, random: &random)
            let window = options.smallWindows > 0 ? 1 + random.below(3) : 0
            people.append(Person(index: index, token: token, window: window, left: options.messages))
            people[index].groupLeft = options.groups > 0 ? options.groupMessages : 0
            // Two nodes try at once, and one of them creates the account.
            for salt in 0..<2 { create(index, salt: UInt8(salt)) }
        }
        for _ in 0..<100 where accounts.isWaiting { step(until: now + .milliseconds(250)) }
        for index in people.indices where !accounts.isMade(people[index].user) { createAtLast(index) }
    }

    /// Everybody connects and writes to some others.
    mutating func letPeopleTalk() {
        makeGroups()
        for index in people.indices {
            for _ in 0..<(1 + random.below(2)) {
                let to = random.below(people.count)
                if !people[index].outbox.contains(where: { $0.to == to }) { people[index].outbox.append(.init(to: to)) }
            }
            agenda.add(.connect(person: index), inMilliseconds: random.below(1000))
            agenda.add(.produce(person: index), inMilliseconds: random.below(1000))
        }
        typists.plan()
    }

    private mutating func create(_ index: Int, salt: UInt8) {
        // Clusters that are not linked yet would both create the name.
        let node: Int = options.lateLink > 0 ? agenda.anyNode(in: index % options.regions) : agenda.anyNode()
        let account: Account = AccountLoad.account(of: people[index].token, salt: salt, Person.privacy(of: index))
        submit(accounts.ask(accounts.plan(people[index].user, .create(account)), at: node))
    }

    /// The outcome of the registration is unknown: repeats it through one node at a time until it is known.
    private mutating func createAtLast(_ index: Int) {
        for _ in 0..<10 {
            create(index, salt: 2)
            for _ in 0..<100 where accounts.isWaiting { step(until: now + .milliseconds(250)) }
            if accounts.isMade(people[index].user) { return }
        }
        violate(.liveness, "\(people[index].name) could not be registered")
    }

    /// Registers an account without devices.
    mutating func register(_ name: UserName) {
        for _ in 0..<10 where !accounts.isMade(Address(name)) {
            let account = Account(name: name, password: AccountLoad.password(salt: 7))
            submit(accounts.ask(accounts.plan(Address(name), .create(account)), at: agenda.anyNode()))
            for _ in 0..<100 where accounts.isWaiting { step(until: now + .milliseconds(250)) }
        }
        if violations.isEmpty, !accounts.isMade(Address(name)) { violate(.liveness, "\(name) could not be registered") }
    }

    mutating func registerAnswered(_ token: UInt64, _ answer: RegisterAnswer) {
        if token >= Guests.firstToken {
            if token == guests.token { guests.registerAnswer = answer }
            return
        }
        if token >= ChainLoad.firstToken { return submit(chainLoad.answered(token, answer)) }
        if token >= MoveLoad.firstToken { return moveLoad.answered(token, answer) }
        if token >= HandleLoad.firstToken { return handleLoad.answered(token, answer) }
        if token >= RelationLoad.firstToken, case .value = answer { return relations.answered(token, isSo: true) }
        if token >= RelationLoad.firstToken { return relations.answered(token, isSo: false) }
        if token >= GroupLoad.firstToken { return groupLoad.answered(token, answer) }
        let answer = AccountAnswer(answer)
        accounts.finish(token, answer)
        devices.linkAnswered(Int(token), answer, isScenario: !cast.isEmpty)
        devices.revocationAnswered(Int(token), answer)
    }

    /// Creates the groups through two nodes at once, until a node confirms them.
    mutating func makeGroups() {
        for index in 0..<options.groups {
            var founders = people.indices.filter { _ in random.below(3) > 0 }
            if founders.isEmpty { founders = [0] }
            groupOrder.add(Address(group: GroupID(random.next() | 1)), founders: founders)
            for person in people.indices { people[person].groupOutbox.append(.init(to: index)) }
            let others = founders.dropFirst().map { people[$0].user }
            let name: GroupName = GroupName("group \(index)") ?? "group"
            let made = Group.create(by: people[founders[0]].user, name: name, with: others, id: random.next(), at: 1)
            guard case .success(let group) = made else { return violate(.liveness, "group \(index) cannot be made") }
            // A real node draws the number of a new group, so two regions never create the same one.
            let region: Int = agenda.anyRegion()
            for _ in 0..<10 where !groupLoad.made.contains(index) {
                for _ in 0..<2 {
                    submit(
                        groupLoad.ask(groupLoad.plan(.create(group), id: 0, of: index), at: agenda.anyNode(in: region)))
                }
                for _ in 0..<100 where !groupLoad.open.isEmpty { step(until: now + .milliseconds(250)) }
            }
            guard groupLoad.made.contains(index) else { return violate(.liveness, "group \(index) was not made") }
        }
    }
}
