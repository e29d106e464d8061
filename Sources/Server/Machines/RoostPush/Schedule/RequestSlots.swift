import DequeModule

/// Shares the requests that a node has open among servers, so that a slow server delays only its own pushes.
///
/// A server may hold a quarter as many slots as are still free: 32 if it is alone, and an equal share among others. A
/// reserve serves only servers without an open request. When all slots are taken, the servers take turns.
struct RequestSlots: Sendable {
    private static let countMax = 256
    private static let reserved = 96

    private struct Server: Sendable {
        var open = 0
        /// Each route waits at most once.
        var waiting: Deque<Push.Route> = []
    }

    private var servers: [String: Server] = [:]
    /// The servers with waiting routes, in the order of their turns.
    private var turns: Deque<String> = []
    private var open = 0

    /// Takes a slot. Returns false if there is none: then the route waits for ``grant()``.
    mutating func take(for route: Push.Route, at server: String) -> Bool {
        if servers[server]?.waiting.isEmpty ?? true {
            if hasRoom(at: server) {
                occupy(server)
                return true
            }
            turns.append(server)
        }
        servers[server, default: Server()].waiting.append(route)
        return false
    }

    mutating func release(at server: String) {
        open -= 1
        servers[server]?.open -= 1
        if let known = servers[server], known.open == 0, known.waiting.isEmpty { servers[server] = nil }
    }

    /// Gives a slot to the next waiting route; `nil` if there is no such route or slot.
    mutating func grant() -> (route: Push.Route, server: String)? {
        // The search passes only servers with open requests, so it is short.
        guard open < RequestSlots.countMax, let place = turns.firstIndex(where: hasRoom) else { return nil }
        let server = turns.remove(at: place)
        guard let route = servers[server]?.waiting.popFirst() else { return nil }
        occupy(server)
        if servers[server]?.waiting.isEmpty == false { turns.append(server) }
        return (route, server)
    }

    private func hasRoom(at server: String) -> Bool {
        let own = servers[server]?.open ?? 0
        let free = RequestSlots.countMax - open
        return own == 0 ? free > 0 : 4 * own < free - RequestSlots.reserved
    }

    private mutating func occupy(_ server: String) {
        open += 1
        servers[server, default: Server()].open += 1
    }
}
