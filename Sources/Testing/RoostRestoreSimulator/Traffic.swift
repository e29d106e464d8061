import RoostCore
import RoostDevice
import RoostRegisters
import RoostSimulator

/// People who write, read and stay away while time passes. All of them are in all groups.
final class Traffic {
    private static let turn: TimeSpan = .milliseconds(20)
    private static let names: [String] = ["alice", "bob", "carol", "dave"]

    let ledger: TextLedger = TextLedger()
    var mutant: RestoreMutant?
    private let hosts: SimulatedHosts
    private var random: SeededRandom
    private var people: [Chatter] = []
    private var groups: [Address] = []
    private var textsLeft: Int = 0

    /// Registers the people, and creates their groups.
    init(hosts: SimulatedHosts, seed: UInt64) {
        (self.hosts, random) = (hosts, SeededRandom(seed: seed))
        for name in Traffic.names.prefix(3 + random.below(2)).compactMap({ UserName($0) }) { register(name) }
        for _ in 0..<random.below(3) { makeGroup() }
        for person in people { person.watch(groups) }
    }

    func anyUserOrGroup() -> Address { (people.map(\.user) + groups)[random.below(people.count + groups.count)] }

    /// People write this many texts from now on, about ten a second.
    func talk(texts: Int) { textsLeft = texts }

    /// Some people stay away, so that messages wait for them.
    func sendSomeAway() {
        for person in people.shuffled(using: &random).prefix(1 + random.below(people.count / 2)) {
            person.stayAway(until: .distantFuture)
        }
    }

    func callBack(withinMilliseconds span: Int = 1000) {
        for person in people { person.comeBack(at: hosts.cluster.now + .milliseconds(UInt64(random.below(span)))) }
    }

    /// Everybody writes once more to everybody. Only a later message shows the gap in a group's stream.
    func writeLastTexts() {
        textsLeft = 0
        for person in people { for to in recipients(of: person) { write(by: person, to: to) } }
    }

    /// Lets a random time pass.
    func pause(upToMilliseconds most: Int) { pass(.milliseconds(UInt64(random.below(most)))) }

    /// Lets time pass, until a condition holds or a rule is broken.
    func pass(_ span: TimeSpan, until isDone: () -> Bool = { false }) {
        let end: Instant = hosts.cluster.now + span
        while hosts.cluster.now < end, hosts.cluster.violations.isEmpty, !isDone() {
            hosts.cluster.advance(by: Traffic.turn)
            act(people[random.below(people.count)])
            var arrivals: [[SimulatedCluster.Arrival]] = Array(repeating: [], count: people.count)
            for (connection, var arrival) in hosts.cluster.takeArrivals() {
                if let mutant, case .frame(let frame) = arrival { arrival = .frame(mutant.tamper(with: frame)) }
                arrivals[connection].append(arrival)
            }
            for (person, own) in zip(people, arrivals) { person.turn(own, now: hosts.cluster.now) }
        }
    }

    private func act(_ person: Chatter) {
        if random.below(10) == 0 { person.read() }
        guard textsLeft > 0, random.below(5) == 0, let to = recipients(of: person).randomElement(using: &random)
        else { return }
        textsLeft -= 1
        write(by: person, to: to)
        guard random.below(20) == 0 else { return }
        person.stayAway(until: hosts.cluster.now + .milliseconds(UInt64(random.below(3000))))
    }

    private func recipients(of person: Chatter) -> [Address] {
        people.map(\.user).filter { $0 != person.user } + groups
    }

    private func write(by person: Chatter, to: Address) {
        person.write(to: to, readers: to.isGroup ? people.map(\.user) : [to])
    }

    private func register(_ name: UserName) {
        let token: AccessToken = hosts.register(name)
        let session: ClientSession = ClientSession(state: .init(), seed: random.next(), window: random.below(2) * 2)
        people.append(Chatter(connection: people.count, token: token, session: session, hosts: hosts, ledger: ledger))
    }

    private func makeGroup() {
        let group: Address = Address(group: GroupID(random.next() | 1))
        let others: [Address] = people.dropFirst().map(\.user)
        guard case .success(let list) = Group.create(by: people[0].user, name: "all", with: others, id: 1, at: 1),
            case .value = hosts.cluster.ask(.change(group, .group(.create(list))))
        else { return hosts.violate(.liveness, "\(group) was not made") }
        groups.append(group)
    }
}
