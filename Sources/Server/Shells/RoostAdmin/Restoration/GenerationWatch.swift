import Hummingbird
import Logging
import RoostAPI
import RoostCore
import RoostMembership
import RoostOverview
import RoostRing
import RoostTransport
import ServiceLifecycle

/// Finds running nodes of another generation: a cluster with this one's origin and another id.
///
/// Gossip only says where to ask, because a datagram can be replayed and names no origin. The proof is a call over TLS.
actor GenerationWatch: AdminFeature, Service {
    private struct Introduction: Codable, Sendable {
        let address: String
        let facts: RegionFacts
    }

    private struct Sighting {
        let node: OtherGeneration
        /// The addresses of its cluster's members.
        let seeds: [String]
        let at: Instant
    }

    /// Tells the other side, which may get no gossip from this one.
    private static let meet = Topic<Introduction, Void>("generation", .json, .emptyObject, timeout: .seconds(3))
    /// Long enough for one lost call.
    private static let memory: TimeSpan = .seconds(15)

    private let desk: RegionDesk
    private let logger: Logger
    private var sightings: [String: Sighting] = [:]

    init(desk: RegionDesk, logger: Logger) {
        self.desk = desk
        self.logger = logger
    }

    nonisolated func add(to router: Router<ResourceContext>) {
        // Without a key, anybody could call.
        guard desk.control.clusterKeys != nil else { return }
        desk.calls.answer(Self.meet) { _ = await self.note($0, own: try await self.desk.facts()) }
    }

    nonisolated func run() async throws {
        try await keep([measuring(logger) { try await self.look() }])
    }

    /// `nil` if there are none.
    func others() -> [OtherGeneration]? {
        forgetSilent()
        return sightings.isEmpty ? nil : sightings.values.map(\.node).sorted { $0.address < $1.address }
    }

    private func forgetSilent() {
        sightings = sightings.filter { Instant.now.since($0.value.at) < Self.memory }
    }

    private func look() async throws {
        forgetSilent()
        let addresses: Set<String> = desk.control.foreignGossip.take().union(sightings.keys)
            .union(sightings.values.flatMap(\.seeds))
        guard !addresses.isEmpty else { return }
        let own = Introduction(address: desk.control.local.address, facts: try await desk.facts())
        await withDiscardingTaskGroup { tasks in
            for address in addresses { tasks.addTask { await self.visit(address, as: own) } }
        }
    }

    private func visit(_ address: String, as own: Introduction) async {
        do {
            let facts: RegionFacts = try await desk.calls.ask(
                node: address, of: RegionCalls.anyCluster, RegionDesk.describe, ())
            guard note(Introduction(address: address, facts: facts), own: own.facts) else { return }
            try await desk.calls.ask(node: address, of: RegionCalls.anyCluster, Self.meet, own)
        } catch {
            // The node is gone, or its release does not know the question.
        }
    }

    /// Returns whether the node is of another generation.
    private func note(_ other: Introduction, own: RegionFacts) -> Bool {
        guard let here = own.own.entries.first, let there = other.facts.own.entries.first,
            there.origin == here.origin, there.id != here.id
        else {
            sightings[other.address] = nil
            return false
        }
        if sightings[other.address] == nil {
            guard sightings.count < ForeignGossip.addressesMax else { return true }
            logger.error(
                "nodes from before and after a restore run side by side: see roost status --check",
                metadata: ["address": "\(other.address)", "cluster": "\(there.id)"])
        }
        let isNewer: Bool? = other.facts.follows(own) ? true : own.follows(other.facts) ? false : nil
        sightings[other.address] = Sighting(
            node: OtherGeneration(address: other.address, isNewer: isNewer), seeds: there.seeds, at: .now)
        return true
    }
}

extension RegionFacts {
    private var isOriginal: Bool { own.entries.allSatisfy { $0.id == $0.origin } }

    /// Whether this cluster surely began after another one of its origin. A rewind hides the time of a restore.
    fileprivate func follows(_ other: RegionFacts) -> Bool {
        other.isOriginal || !isOriginal && isRewind != true && restoredAt ?? 0 > other.restoredAt ?? 0
    }
}
