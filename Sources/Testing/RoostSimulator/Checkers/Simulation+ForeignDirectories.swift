import RoostControl
import RoostPeerCodec

/// An outdated or copied directory must stay silent: no peer gets data about users from it, or a vote.
extension Simulation {
    /// A node sends a frame on an open link.
    mutating func checkForeignNode(_ frame: PeerFrame, from index: Int) {
        guard let foreignDirectory = nodes[index].foreignDirectory else { return }
        switch frame {
        case .message(let message):
            violate(.directories, "n\(index), \(foreignDirectory.rawValue), says \(message)")
        case .control(.epochPromised), .control(.epochAccepted):
            violate(.directories, "n\(index), \(foreignDirectory.rawValue), votes on the next ring")
        case .control, .hello, .ping, .pong, .question, .relayed:
            break
        }
    }
}
