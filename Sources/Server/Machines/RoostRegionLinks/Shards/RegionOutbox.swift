import RoostCore
import RoostMessages

/// Gathers one shard's messages to other regions, and joins those that can cross as one frame.
///
/// Each message names the route that the shard knows. So what it sends before it learns of a loss is dropped too.
public struct RegionOutbox: Sendable {
    /// The parcels for one region, in order.
    public struct Batch: Equatable, Sendable {
        /// The region.
        public let region: ClusterID
        /// The parcels.
        public fileprivate(set) var parcels: [Parcel] = []
    }

    /// A shard sends the copies of a message close together, so only this many parcels are compared.
    private static let searchMax: Int = 8

    private var routes: [NodeID: UInt64] = [:]
    private var batches: [Batch] = []

    /// Makes an outbox that reaches nobody.
    public init() {}

    /// Whether no message waits.
    public var isEmpty: Bool { batches.isEmpty }

    /// Notes an event at the moment at which the shard gets it.
    public mutating func note(_ event: RegionEvent) {
        switch event {
        case .reachable(let node, let route, _): routes[node] = route
        case .unreachable(let node): routes[node] = nil
        case .ring, .restarted: break
        }
    }

    /// Queues a message that the shard has exported. It is dropped if the node is unreachable.
    public mutating func send(_ message: PeerMessage, to node: NodeID, in region: ClusterID) {
        guard let route = routes[node] else { return }
        let place: Int = batches.firstIndex { $0.region == region } ?? batches.count
        if place == batches.count { batches.append(Batch(region: region)) }
        for index in batches[place].parcels.indices.suffix(Self.searchMax).reversed() {
            // The message must not overtake an earlier one to the same node.
            if batches[place].parcels[index].targets.contains(where: { $0.route == route }) { break }
            if batches[place].parcels[index].join(message, route: route) { return }
        }
        let target = Parcel.Target(route: route, recipients: Array(message.recipients.indices))
        batches[place].parcels.append(Parcel(message: message, targets: [target]))
    }

    /// Removes and returns all that waits.
    public mutating func take() -> [Batch] { exchange(&batches, with: []) }
}

extension Parcel {
    /// Adds a node if its message is the same, apart from the recipients of a fan-out.
    fileprivate mutating func join(_ other: PeerMessage, route: UInt64) -> Bool {
        guard targets.count < Limits.membersMax else { return false }
        if other == message {
            targets.append(Target(route: route, recipients: Array(message.recipients.indices)))
            return true
        }
        guard case .fanOut(var whole) = message, case .fanOut(let part) = other, whole.token == part.token,
            whole.group == part.group, whole.messages == part.messages
        else { return false }
        let known: [Address: Int] = Dictionary(zip(whole.recipients.map(\.member), 0...)) { first, _ in first }
        let places: [Int] = part.recipients.map { recipient in
            if let place = known[recipient.member], whole.recipients[place] == recipient { return place }
            whole.recipients.append(recipient)
            return whole.recipients.count - 1
        }
        message = .fanOut(whole)
        targets.append(Target(route: route, recipients: places))
        return true
    }
}
