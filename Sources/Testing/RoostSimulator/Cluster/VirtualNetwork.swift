import RoostCore

/// The links between nodes, and what blocks them. A link behaves like TCP: it is ordered while it is open, and all
/// bytes in flight are lost when it breaks.
struct VirtualNetwork: Sendable {
    /// One direction between two nodes, by their indices.
    struct Route: Hashable, Comparable, Sendable {
        let from: Int
        let to: Int

        init(_ from: Int, _ to: Int) { (self.from, self.to) = (from, to) }

        var reversed: Route { Route(to, from) }

        static func < (one: Route, other: Route) -> Bool { (one.from, one.to) < (other.from, other.to) }
    }

    private struct Link: Sendable {
        /// Distinguishes this connection from earlier ones of the same route.
        let number: Int
        /// When the last message in flight arrives; the next one arrives later.
        var lastArrival: Instant
        /// Messages that were sent while the route was blocked: TCP keeps them until it heals or the link is closed.
        var held: [[UInt8]] = []
        var heldBytes = 0
    }

    /// The link number for bytes that had already arrived when the link broke.
    static let arrived = -1
    /// The longest silence before a link is closed.
    static let timeout = TimeSpan.seconds(3)

    private var links: [Route: Link] = [:]
    private var lastNumber = 0
    /// Routes that lose everything, once for each cut, because cuts overlap.
    private(set) var cuts: [Route] = []
    /// The same for routes whose links are held back, while datagrams pass.
    private(set) var clogs: [Route] = []

    // MARK: Links

    /// The number of a route's link; `nil` if it has none.
    func link(_ route: Route) -> Int? { links[route]?.number }

    mutating func open(_ route: Route, now: Instant) {
        lastNumber += 1
        links[route] = Link(number: lastNumber, lastArrival: now)
    }

    mutating func close(_ route: Route) { links[route] = nil }

    /// Keeps a message if it cannot leave now.
    /// - Returns: the bytes that wait in the link; `nil` if the message may leave.
    mutating func hold(_ bytes: [UInt8], on route: Route) -> Int? {
        guard isBlocked(route) || links[route]?.held.isEmpty == false else { return nil }
        links[route]?.held.append(bytes)
        links[route]?.heldBytes += bytes.count
        return links[route]?.heldBytes
    }

    /// Removes and returns the messages that wait in a link, if nothing blocks them any more.
    mutating func takeUnblocked(on route: Route) -> [[UInt8]] {
        guard let held = links[route]?.held, !isBlocked(route) else { return [] }
        links[route]?.held = []
        links[route]?.heldBytes = 0
        return held
    }

    /// When the next message of a link arrives: not before the given time, and after the previous one.
    mutating func arrival(on route: Route, earliest: Instant) -> Instant {
        let arrival = max(earliest, (links[route]?.lastArrival ?? .zero) + TimeSpan(nanoseconds: 1))
        links[route]?.lastArrival = arrival
        return arrival
    }

    // MARK: Faults

    func isCut(_ route: Route) -> Bool { cuts.contains(route) }

    /// Whether no connection can begin: TCP needs both directions.
    func isCutEitherWay(_ route: Route) -> Bool { isCut(route) || isCut(route.reversed) }

    /// Whether a link's bytes wait.
    func isBlocked(_ route: Route) -> Bool { isCutEitherWay(route) || clogs.contains(route) }

    mutating func cut(_ route: Route) { cuts.append(route) }

    mutating func clog(_ route: Route) { clogs.append(route) }

    /// Ends one cut of the route, if it has any.
    mutating func heal(_ route: Route) {
        if let index = cuts.firstIndex(of: route) { cuts.remove(at: index) }
    }

    /// Ends one clog of the route, if it has any.
    mutating func unclog(_ route: Route) {
        if let index = clogs.firstIndex(of: route) { clogs.remove(at: index) }
    }
}

typealias Route = VirtualNetwork.Route
