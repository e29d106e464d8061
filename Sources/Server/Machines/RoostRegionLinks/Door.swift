import RoostCore
import RoostPeerCodec
import RoostRing

/// Takes the links of other regions' nodes, and tells them the ring and the routes to its members.
struct Door: Sendable {
    private struct Visitor: Sendable {
        /// `nil` until it has introduced itself.
        var hello: RegionHello?
        var silentBeats: Int = 0
    }

    /// Longer than a visitor's own patience: this only frees the connections of visitors that have vanished.
    private static let silentBeatsMax: Int = 20

    private var record: EpochRecord?
    private var visitors: [UInt64: Visitor] = [:]
    private var lastVisitor: UInt64 = 0
    private var reached: [NodeID: ReachedNode] = [:]
    /// The node at the end of each route that is still valid.
    private(set) var routes: [UInt64: NodeID] = [:]
    private var lastRoute: UInt64 = 0

    func hello(of visitor: UInt64) -> RegionHello? { visitors[visitor]?.hello }

    // MARK: This region

    mutating func adopt(_ record: EpochRecord, into actions: inout [RegionAction]) {
        let hasSameMembers: Bool = self.record?.members.map(\.id) == record.members.map(\.id)
        self.record = record
        for visitor in visitors.keys.sorted() {
            if let failure = hello(of: visitor).flatMap(objection) { refuse(visitor, failure, into: &actions) }
        }
        tellAll(.ring(record), into: &actions)
        if !hasSameMembers { tellAll(reach, into: &actions) }
    }

    mutating func linkUp(to node: NodeID, boot: BootCounter, capabilities: [String], into actions: inout [RegionAction])
    {
        lastRoute += 1
        let entry = ReachedNode(node: node, route: lastRoute, boot: boot, capabilities: capabilities)
        if let former = reached.updateValue(entry, forKey: node) { routes[former.route] = nil }
        routes[lastRoute] = node
        tellAll(reach, into: &actions)
    }

    mutating func linkDown(to node: NodeID, into actions: inout [RegionAction]) {
        guard let former = reached.removeValue(forKey: node) else { return }
        routes[former.route] = nil
        tellAll(reach, into: &actions)
    }

    private var reach: RegionFrame { .reach(record?.members.compactMap { reached[$0.id] } ?? []) }

    private func tellAll(_ frame: RegionFrame, into actions: inout [RegionAction]) {
        for visitor in visitors.keys.sorted() where hello(of: visitor) != nil {
            actions.append(.write(.incoming(visitor), frame))
        }
    }

    // MARK: Visitors

    mutating func accept() -> UInt64 {
        lastVisitor += 1
        visitors[lastVisitor] = Visitor()
        return lastVisitor
    }

    /// Notes a frame from a visitor. Returns `false` if its connection has ended.
    mutating func heard(_ visitor: UInt64) -> Bool {
        guard let index = visitors.index(forKey: visitor) else { return false }
        visitors.values[index].silentBeats = 0
        return true
    }

    mutating func greet(_ visitor: UInt64, _ hello: RegionHello, own: RegionHello, into actions: inout [RegionAction]) {
        guard let record else { return refuse(visitor, .notLinked, into: &actions) }
        if let failure = objection(to: hello) { return refuse(visitor, failure, into: &actions) }
        guard hello.sharesVersion(with: own) else { return refuse(visitor, .noCommonVersion, into: &actions) }
        visitors[visitor]?.hello = hello
        var answer: RegionHello = own
        answer.target = hello.region
        for frame in [.hello(answer), .ring(record), reach] { actions.append(.write(.incoming(visitor), frame)) }
    }

    private func objection(to hello: RegionHello) -> RegionFailure? {
        guard let record, hello.target == record.clusterID else { return .otherCluster }
        // The shards would take its messages for those of a member.
        guard hello.region != record.clusterID, !record.members.contains(where: { $0.id == hello.origin.node }) else {
            return .malformed
        }
        guard let region = record.regions.first(where: { $0.id == hello.region }) else { return .notLinked }
        return region.isRetired ? .unlinked : nil
    }

    mutating func refuse(_ visitor: UInt64, _ failure: RegionFailure, into actions: inout [RegionAction]) {
        actions.append(.write(.incoming(visitor), .refusal(failure)))
        close(visitor, into: &actions)
    }

    mutating func close(_ visitor: UInt64, into actions: inout [RegionAction]) {
        if visitors.removeValue(forKey: visitor) != nil { actions.append(.close(.incoming(visitor))) }
    }

    mutating func beat(into actions: inout [RegionAction]) {
        for visitor in visitors.keys.sorted() {
            visitors[visitor]?.silentBeats += 1
            if visitors[visitor]?.silentBeats ?? 0 > Self.silentBeatsMax { close(visitor, into: &actions) }
        }
    }
}
