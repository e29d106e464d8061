import NIOCore
import RoostCore
import RoostMessages
import RoostNode
import RoostRegionLinks
import RoostTransport

/// A shard's end of the links to other regions. It belongs to the shard's loop.
final class ShardRegions {
    enum Input: Sendable {
        case message(PeerMessage, from: NodeID)
        case event(RegionEvent)
    }

    let shell: RegionShell
    var outbox = RegionOutbox()

    init(_ shell: RegionShell) {
        self.shell = shell
    }

    func flush() {
        for batch in outbox.take() { shell.send(batch) }
    }
}

extension ShardShell {
    func attach(_ shell: RegionShell) {
        regions = ShardRegions(shell)
        for peer in links.keys { shareLink(to: peer) }
        loop.scheduleRepeatedTask(initialDelay: .zero, delay: .seconds(2)) { [self] _ in
            stepInTurn { [shard] machine, _ in shell.noteWaiting(machine.waitingAbroad, in: shard) }
        }
    }

    /// Tells the door the state of one of this loop's peer links.
    func shareLink(to peer: NodeID) {
        guard let shell = regions?.shell, isInFirstLane else { return }
        guard let outbox = links[peer]?.outbox, let hello = links[peer]?.peerHello else {
            return shell.localLinkDown(to: peer)
        }
        shell.localLinkUp(to: hello, outbox: outbox)
    }

    func receive(_ inputs: [ShardRegions.Input]) {
        for input in inputs {
            switch input {
            case .message(let message, let origin): receive(message, from: origin)
            case .event(let event):
                stepInTurn { [self] machine, actions in
                    regions?.outbox.note(event)
                    event.apply(to: &machine, now: .now, into: &actions)
                }
            }
        }
    }
}
