import RoostControl
import RoostCore
import RoostPeerCodec
import RoostRing

/// All links between one node and other regions.
///
/// The node has one link to each region. The node at its end is the *door*, which passes messages on over its own peer
/// links. Replies take the other node's link back. The whole path behaves like a peer link: a shard's messages to a
/// node stay in order, and none follows a lost one until the shard has heard that the node is reachable again.
public struct RegionLinkMachine: Sendable {
    /// The time between two pings.
    public static let heartbeat = TimeSpan.milliseconds(500)
    private static let originsMax: Int = Region.countMax * Limits.membersMax

    /// When to call ``timerFired(now:into:)`` next.
    public private(set) var nextDeadline = Instant.distantFuture
    private var hello: RegionHello
    private var links: [OutgoingLink] = []
    private var door = Door()
    /// The latest link on which each node's messages have arrived.
    private var origins: [NodeID: RelayedMessage.Origin] = [:]

    /// Makes the machine of a node with this peer address. It rests until a ring lists regions.
    public init(node: NodeID, boot: BootCounter, address: String, offer: VersionOffer) {
        let none = ClusterID(high: 0, low: 0)
        hello = RegionHello(
            region: none, target: none, origin: .init(node: node, boot: boot, link: 0), address: address, offer: offer)
        var unheard: [RegionAction] = []
        door.linkUp(to: node, boot: boot, capabilities: offer.capabilities, into: &unheard)
    }

    /// The links to all regions that are not retired.
    public var states: [RegionState] { links.map(\.state) }

    /// The region at the other end; `nil` unless it is known and accepted.
    public func region(of connection: RegionConnectionID) -> ClusterID? {
        switch connection {
        case .outgoing(let region, _): region
        case .incoming(let visitor): door.hello(of: visitor)?.region
        }
    }

    /// Sends pings, ends silent links and dials.
    public mutating func timerFired(now: Instant, into actions: inout [RegionAction]) {
        guard now >= nextDeadline else { return }
        nextDeadline = now + Self.heartbeat
        for index in links.indices { links[index].beat(now: now, into: &actions) }
        door.beat(into: &actions)
    }

    // MARK: This region

    /// Takes this node's own ring, after its shards.
    public mutating func ringAdopted(_ record: EpochRecord, now: Instant, into actions: inout [RegionAction]) {
        hello.region = record.clusterID
        door.adopt(record, into: &actions)
        var former: [OutgoingLink] = exchange(&links, with: [])
        for region in record.otherRegions {
            let known: OutgoingLink? = former.firstIndex { $0.region.id == region.id }.map { former.remove(at: $0) }
            var link: OutgoingLink = known ?? OutgoingLink(to: region, hello: hello)
            link.region = region
            link.choice.rank = record.members.firstIndex { $0.id == hello.origin.node } ?? 0
            link.dial(into: &actions)
            links.append(link)
        }
        for index in former.indices { former[index].retire(into: &actions) }
        if !record.regions.isEmpty { nextDeadline = min(nextDeadline, now + Self.heartbeat) }
    }

    /// Handles a new connection of the peer link to a node of this region.
    public mutating func localLinkUp(
        to node: NodeID, boot: BootCounter, capabilities: [String], into actions: inout [RegionAction]
    ) {
        door.linkUp(to: node, boot: boot, capabilities: capabilities, into: &actions)
    }

    /// Handles the end of that connection.
    public mutating func localLinkDown(to node: NodeID, into actions: inout [RegionAction]) {
        door.linkDown(to: node, into: &actions)
    }

    /// Sends what a shard has gathered.
    public func send(_ batch: RegionOutbox.Batch, into actions: inout [RegionAction]) {
        if let index = place(of: batch.region) { links[index].send(batch.parcels, into: &actions) }
    }

    /// Takes the place of a batch for which the shell had no room.
    public mutating func droppedBatch(for region: ClusterID, into actions: inout [RegionAction]) {
        guard let index = place(of: region), !links[index].nodes.doorRoutes.isEmpty else { return }
        links[index].end(.overloaded, into: &actions)
    }

    /// Handles a message that a door has passed on. It is dropped if its sender has used a later link: a door that
    /// wakes from a pause still has old messages.
    public mutating func relayed(_ relayed: RelayedMessage, into actions: inout [RegionAction]) {
        let origin: RelayedMessage.Origin = relayed.origin
        if origins[origin.node] != origin {
            guard !isOutdated(origin) else { return }
            if origins.count >= Self.originsMax { origins = [:] }
            origins[origin.node] = origin
        }
        actions.append(.deliver(relayed.message, from: origin.node))
    }

    private func isOutdated(_ origin: RelayedMessage.Origin) -> Bool {
        guard let latest = origins[origin.node], origin.boot <= latest.boot else { return false }
        guard origin.boot < latest.boot else { return origin.link < latest.link }
        // A copy of a data directory may have run briefly. Its region knows which process counts.
        return !links.contains { $0.nodes.path(to: origin.node)?.boot == origin.boot }
    }

    // MARK: Connections

    /// Names a connection that another node has opened.
    public mutating func accepted() -> RegionConnectionID { .incoming(door.accept()) }

    /// Handles the success of a `dial`.
    public mutating func connected(_ connection: RegionConnectionID, into actions: inout [RegionAction]) {
        guard let index = place(of: connection) else { return actions.append(.close(connection)) }
        links[index].connected(into: &actions)
    }

    /// Handles the end of a connection, or the failure of a `dial`.
    public mutating func closed(
        _ connection: RegionConnectionID, _ failure: RegionFailure, into actions: inout [RegionAction]
    ) {
        if case .incoming(let visitor) = connection { door.close(visitor, into: &actions) }
        if let index = place(of: connection) { links[index].end(failure, into: &actions) }
    }

    /// Handles a frame.
    public mutating func received(
        _ frame: RegionFrame, on connection: RegionConnectionID, now: Instant, into actions: inout [RegionAction]
    ) {
        guard case .incoming(let visitor) = connection else {
            if let index = place(of: connection) { links[index].received(frame, now: now, into: &actions) }
            return
        }
        guard door.heard(visitor) else { return }
        switch (door.hello(of: visitor)?.origin, frame) {
        case (nil, .hello(let theirs)):
            door.greet(visitor, theirs, own: hello, into: &actions)
            guard door.hello(of: visitor) != nil, let index = place(of: theirs.region) else { return }
            links[index].choice.visitor = theirs.address
            links[index].dial(into: &actions)
        case (.some, .ping(let time)):
            actions.append(.write(connection, .pong(time)))
        case (let origin?, .parcel(let parcel)):
            for target in parcel.targets {
                guard let node = door.routes[target.route] else { continue }
                let part = RelayedMessage(parcel.message(for: target), from: origin)
                if node == hello.origin.node {
                    relayed(part, into: &actions)
                } else {
                    actions.append(.relay(node, part))
                }
            }
        default:
            door.refuse(visitor, .malformed, into: &actions)
        }
    }

    private func place(of region: ClusterID) -> Int? { links.indices.first { links[$0].region.id == region } }

    private func place(of connection: RegionConnectionID) -> Int? { links.indices.first { links[$0].uses(connection) } }
}
