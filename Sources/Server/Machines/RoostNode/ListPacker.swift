import RoostCore
import RoostMessages
import RoostServerCore

/// Puts the bookkeeping that one step sends to a node into lists. The order of the messages to each node stays.
package struct ListPacker: Sendable {
    /// A list whose action is still its first message.
    private struct Open: Sendable {
        let place: Int
        var messages: [PeerMessage]
    }

    private var open = DenseTable<NodeID, Open>()

    package init() {}

    /// Packs the actions from `start` on. Other regions number their slots differently, and get no lists.
    package mutating func pack(_ actions: inout [ShardAction], from start: Int, _ view: inout GatewayView) {
        guard actions.count - start > 1 else { return }
        var end: Int = start
        for place in start..<actions.count {
            if case .send(let peer, let message) = actions[place] {
                let fits: Bool = message.fitsList
                if let index = open.index(forKey: peer) {
                    if fits, open.values[index].messages.count < PeerList.countMax {
                        open.values[index].messages.append(message)
                        continue
                    }
                    close(peer, in: &actions)
                }
                if fits, view.takesLists(peer) { open[peer] = Open(place: end, messages: [message]) }
            }
            actions.swapAt(end, place)
            end += 1
        }
        actions.removeLast(actions.count - end)
        while let peer = open.keys.last { close(peer, in: &actions) }
    }

    private mutating func close(_ peer: NodeID, in actions: inout [ShardAction]) {
        guard let list = open.removeValue(forKey: peer), list.messages.count > 1 else { return }
        actions[list.place] = .send(peer, .list(PeerList(list.messages)))
    }
}
