import RoostCore
import RoostFrames
import RoostMessages
import RoostRegisters

/// The connections and requests of the clients of a ``SimulatedCluster``.
struct Guests {
    static let firstToken: UInt64 = 1 << 45

    var links: [(connection: Int, link: HostileClient.Link)] = []
    var arrivals: [(connection: Int, arrival: SimulatedCluster.Arrival)] = []
    /// The token of the one request that is awaited.
    var token = Guests.firstToken
    var registerAnswer: RegisterAnswer?
    var mailboxAnswer: MailboxAnswer?
}

extension Simulation {
    mutating func sendToGuest(_ frame: ServerFrame, _ link: HostileClient.Link) {
        guard let connection = guests.links.first(where: { $0.link == link })?.connection else { return }
        guests.arrivals.append((connection, .frame(frame)))
    }

    mutating func closeGuest(_ link: HostileClient.Link, _ code: CloseCode) {
        guard let index = guests.links.firstIndex(where: { $0.link == link }) else { return }
        guests.arrivals.append((guests.links.remove(at: index).connection, .closed(code)))
        agenda.add(.process(node: link.node, incarnation: link.incarnation, .clientGone(link.token)), at: now)
    }
}
