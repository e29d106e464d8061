import RoostCore
import RoostMessages
import RoostServerCore

/// Puts the bookkeeping that one step sends to a node into lists. The order of the messages to each node stays.
package enum ListPacker {
    /// A list whose action is still its first message.
    private struct Open {
        let place: Int
        var messages: [PeerMessage]
    }

    /// Packs the actions from `start` on. Other regions number their slots differently, and get no lists.
    package static func pack(_ actions: inout [ShardAction], from start: Int, _ view: inout GatewayView) {
        guard actions.count - start > 1 else { return }
        var open = DenseTable<NodeID, Open>()
        var end: Int = start
        for place in start..<actions.count {
            if case .send(let peer, let message) = actions[place] {
                let fits: Bool = message.fitsList
                if let index = open.index(forKey: peer) {
                    if fits, open.values[index].messages.count < PeerList.countMax {
                        open.values[index].messages.append(message)
                        continue
                    }
                    close(open.values[index], to: peer, in: &actions)
                    open.removeValue(forKey: peer)
                }
                if fits, view.takesLists(peer) { open[peer] = Open(place: end, messages: [message]) }
            }
            actions.swapAt(end, place)
            end += 1
        }
        actions.removeLast(actions.count - end)
        for (peer, list) in open.elements { close(list, to: peer, in: &actions) }
    }

    private static func close(_ list: Open, to peer: NodeID, in actions: inout [ShardAction]) {
        if list.messages.count > 1 { actions[list.place] = .send(peer, .list(PeerList(list.messages))) }
    }
}
