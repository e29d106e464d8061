import RoostCore
import RoostFrames

/// The connections between people and their nodes. Frames do not overtake each other.
final class ClientSockets: Planner {
    let agenda: Agenda
    private let people: Population
    /// When the last frame of each connection and direction arrives.
    private var lastArrival: [Int: Instant] = [:]

    init(agenda: Agenda, people: Population) { (self.agenda, self.people) = (agenda, people) }

    func send(_ frame: ClientFrame, person: Int, connection: Int) {
        guard let node = people[person].link.ends?.node else { return }
        let arrival: Instant = arrival(on: connection * 2)
        agenda.add(.clientFrame(node: node, person: person, connection: connection, frame), at: arrival)
    }

    /// When something arrives that a node writes now.
    func arrival(atClient connection: Int) -> Instant { arrival(on: connection * 2 + 1) }

    private func arrival(on direction: Int) -> Instant {
        let latency = TimeSpan(nanoseconds: 20_000 + random.next() % 2_000_000)
        let arrival: Instant = max(now + latency, lastArrival[direction] ?? .zero)
        lastArrival[direction] = arrival
        return arrival
    }
}
