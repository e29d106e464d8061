import RoostCore
import RoostNode
import RoostRegisters
import RoostRing

/// People who are connected to paced nodes in turn, and what they plan to do.
final class Crowd {
    /// A person's timers run in one of this many ticks.
    private static let wakeTurns: Int = 100

    let people: [Person]
    private let nodes: PacedNodes
    private var sockets: [PacedNodes.Socket: Person] = [:]
    private var planned: [Int: [() -> Void]] = [:]
    private var ticks: Int = 0
    private var messages: Int = 0
    private var deliveries: Int = 0

    init(ring: RingTable, people total: Int) throws {
        let accounts: [SeededAccount] = try (0..<total).map { try SeededAccount("person-\($0)") }
        let nodes: PacedNodes = try PacedNodes(ring: ring, accounts: accounts)
        self.nodes = nodes
        people = accounts.enumerated().map { Person($1, at: $0 % nodes.count, of: nodes, seed: UInt64($0 + 1)) }
        pass(seconds: 10)
    }

    /// The group of this size that a person is in.
    static func group(of size: Int, with person: Int) -> Address {
        Address(group: GroupID(UInt64(size) << 32 | UInt64(person / size)))
    }

    /// Puts everybody into one group of this size.
    func createGroups(of size: Int) throws {
        for first in stride(from: 0, to: people.count, by: size) {
            let members: [Address] = people[first..<first + size].map(\.account.address)
            let list = Group.create(by: members[0], name: "hens", with: Array(members[1...]), id: 1, at: 1)
            let request: RegisterRequest = .change(Crowd.group(of: size, with: first), .group(.create(try list.get())))
            nodes.step(first % nodes.count) { $0.registerRequested(request, token: 0, now: $1, into: &$2) }
        }
    }

    func plan(inTicks delay: Int, _ deed: @escaping () -> Void) { planned[ticks + 1 + delay, default: []].append(deed) }

    func connect(_ person: Person) { sockets[person.connect()] = person }

    func disconnect(_ person: Person) {
        if let socket = person.socket { sockets[socket] = nil }
        person.leave()
    }

    func write(_ person: Person, to chat: Address, readers: Int) {
        (messages, deliveries) = (messages + 1, deliveries + readers)
        person.write(to: chat)
    }

    func pass(seconds: Int, eachTick: () -> Void = {}) {
        for _ in 0..<seconds * 1000 {
            ticks += 1
            for (socket, frames) in nodes.advance() { sockets[socket]?.receive(frames) }
            for index in stride(from: ticks % Crowd.wakeTurns, to: people.count, by: Crowd.wakeTurns) {
                people[index].wake()
            }
            for deed in planned.removeValue(forKey: ticks) ?? [] { deed() }
            eachTick()
        }
    }

    /// Counts the work of each node during `load`. Afterwards every message must arrive.
    func count(_ load: () -> Void) -> (work: [Work], messages: Int) {
        let before: Int = messages
        nodes.work = Array(repeating: Work(), count: nodes.count)
        load()
        let result: (work: [Work], messages: Int) = (nodes.work.take() ?? [], messages - before)
        pass(seconds: 10)
        let received: Int = people.reduce(0) { $0 + $1.received }
        precondition(received == deliveries, "people got \(received) of \(deliveries) messages")
        return result
    }
}
