import RoostCore

/// The nodes whose news still spreads: the least-sent first, and the newest first among equals. There is at most one
/// rumour for each node. Its content is read when it is sent, so it is always current.
struct RumorQueue: Sendable {
    private struct Rumor: Sendable {
        let id: NodeID
        var transmissions: Int
        let number: UInt64

        func goesBefore(_ other: Rumor) -> Bool {
            transmissions == other.transmissions ? number > other.number : transmissions < other.transmissions
        }
    }

    private var rumors: [Rumor] = []
    private var lastNumber: UInt64 = 0

    var isEmpty: Bool { rumors.isEmpty }

    /// Queues news about this node.
    mutating func spread(_ id: NodeID) {
        rumors.removeAll { $0.id == id }
        lastNumber += 1
        rumors.insert(Rumor(id: id, transmissions: 0, number: lastNumber), at: 0)
    }

    /// The result of offering a rumour.
    enum Reply {
        case sent
        case skipped
        /// The rumour has no content any more, or no receiver.
        case obsolete
        /// No further rumour fits.
        case full
    }

    /// Offers the rumours in order. A rumour that was sent `transmissionsMax` times is dropped.
    mutating func transmit(transmissionsMax: Int, _ offer: (NodeID) -> Reply) {
        var sent: [Rumor] = []
        var unsent: [Rumor] = []
        var offered = 0
        offering: while offered < rumors.count {
            var rumor = rumors[offered]
            switch offer(rumor.id) {
            case .sent:
                rumor.transmissions += 1
                if rumor.transmissions < transmissionsMax { sent.append(rumor) }
            case .skipped: unsent.append(rumor)
            case .obsolete: break
            case .full: break offering
            }
            offered += 1
        }
        unsent += rumors[offered...]
        rumors = (sent + unsent).sorted { $0.goesBefore($1) }
    }
}
