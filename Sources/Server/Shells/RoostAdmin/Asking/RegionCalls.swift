import NIOCore
import RoostAPI
import RoostCore
import RoostRing
import RoostTransport
import Synchronization

/// Lets this node ask any node of another region, and answers such questions. Safe on any thread.
///
/// A question has the ids of both clusters, a topic and a body. An answer has a flag for success, and then a body or a
/// refusal. This layout never changes, so that any two releases can say why they do not fit.
package final class RegionCalls: Sendable {
    private struct State {
        var own: ClusterID = RegionCalls.anyCluster
        var regions: [Region] = []
        /// The seed to ask first, modulo their number.
        var turns: [ClusterID: Int] = [:]
        /// `true` for the regions that can no longer run release 0.7, and `false` while one is being asked.
        var finalized: [ClusterID: Bool] = [:]
    }

    package static let anyCluster = ClusterID(high: 0, low: 0)
    private static let textBytesMax: Int = 4096

    private let pool: RegionCallPool
    private let firstTurn: Int = .random(in: 0..<1 << 16)
    private let handlers = TopicHandlers()
    private let state = Mutex(State())

    package init(tls: PeerTLS?, loop: any EventLoop) { pool = RegionCallPool(tls: tls, loop: loop) }

    package func adopt(_ regions: [Region], of cluster: ClusterID) {
        state.withLock { ($0.own, $0.regions) = (cluster, regions) }
    }

    package var own: ClusterID { state.withLock { $0.own } }

    /// `nil` if the cluster was never linked to another.
    package var linkedAs: ClusterID? { state.withLock { $0.regions.isEmpty ? nil : $0.own } }

    /// The other regions that are not retired.
    package var others: [Region] {
        state.withLock { state in state.regions.active.filter { [own = state.own] in $0.id != own } }
    }

    // MARK: Answering

    package func answer<Question, Answer>(
        _ topic: Topic<Question, Answer>, with handler: @escaping @Sendable (Question) async throws -> Answer
    ) {
        handlers.add(topic, handler)
    }

    package func reply(to question: [UInt8]) async -> [UInt8] {
        var writer = ByteWriter()
        do {
            let body: [UInt8] = try await carryOut(question)
            writer.write(true)
            writer.writeRaw(body)
        } catch {
            let refusal: Denial = Denial(any: error)
            writer.write(false)
            writer.writeText(refusal.codeName)
            writer.writeText(refusal.text)
        }
        return writer.bytes
    }

    private func carryOut(_ question: [UInt8]) async throws -> [UInt8] {
        var reader = ByteReader(question)
        let (caller, callee): (ClusterID, ClusterID) = (try reader.readUniqueID(), try reader.readUniqueID())
        let topic: String = try reader.readText(limit: Self.textBytesMax)
        guard callee.isZero || callee == own else { throw Denial.retry("its address leads to another cluster") }
        if let region = state.withLock({ $0.regions }).first(where: { $0.id == caller && $0.isRetired }) {
            throw Denial(RegionPlan.Refusal.retired(region.name))
        }
        guard let handler = handlers[topic] else {
            throw Denial.retry("its node does not know the question: it is still starting, or of an older release")
        }
        return try await handler(try reader.readRaw(reader.left))
    }

    // MARK: Asking

    /// Whether a node of release 0.7 does not know the topic. Only these words tell it from a later one that starts.
    static func isUnknownToOldRelease(_ refusal: Denial) -> Bool {
        refusal.text.hasSuffix("its node is still starting, or has an older release")
    }

    /// Whether no other region can run release 0.7. It does not wait for them, but asks for the next call.
    package func knowsAllAsFinalized() -> Bool {
        let unknown: [Region] = others.filter { region in state.withLock { $0.finalized[region.id] != true } }
        for region in unknown where state.withLock({ $0.finalized[region.id] == nil }) {
            state.withLock { $0.finalized[region.id] = false }
            Task {
                let answer: Bool?
                do { answer = try await keepsBacklogs(region) ? true : nil } catch { answer = nil }
                state.withLock { $0.finalized[region.id] = answer }
            }
        }
        return unknown.isEmpty
    }

    /// Asks one seed after the other, or this node for its own region. Throws a `Denial`.
    @discardableResult
    package func ask<Question, Answer>(_ region: Region, _ topic: Topic<Question, Answer>, _ question: Question)
        async throws
        -> Answer
    {
        try topic.answer.decode(
            try await ask(region, topic.name, topic.question.encode(question), within: topic.timeout))
    }

    /// Asks one node. Throws its `Denial`, or a `RegionCallFailure`.
    package func ask<Question, Answer>(
        node address: String, of cluster: ClusterID, _ topic: Topic<Question, Answer>, _ question: Question,
        within time: TimeAmount? = nil
    ) async throws -> Answer {
        let bytes: [UInt8] = self.question(topic.name, try topic.question.encode(question), for: cluster)
        let answer: [UInt8] = try await pool.ask(address, bytes, by: .now() + (time ?? topic.timeout))
        return try topic.answer.decode(try Self.body(of: answer))
    }

    private func ask(_ region: Region, _ topic: String, _ body: [UInt8], within time: TimeAmount) async throws
        -> [UInt8]
    {
        let bytes: [UInt8] = question(topic, body, for: region.id)
        if region.id == own { return try Self.body(of: await reply(to: bytes)) }
        let end: NIODeadline = .now() + time * 2
        let first: Int = state.withLock { $0.turns[region.id] } ?? firstTurn
        var refusal = Denial.retry("no address is known")
        for turn in first..<first + region.seeds.count where .now() < end && refusal.isTemporary {
            let seed: String = region.seeds[turn % region.seeds.count]
            do {
                return try Self.body(of: try await pool.ask(seed, bytes, by: min(end, .now() + time)))
            } catch {
                let silence: Denial? = (error as? RegionCallFailure).map { .retry("\(seed) \($0.text)") }
                // A seed that is down must not hide the region's release.
                if silence == nil || !Self.isUnknownToOldRelease(refusal) { refusal = silence ?? Denial(any: error) }
                state.withLock { $0.turns[region.id] = turn % region.seeds.count + 1 }
            }
        }
        throw Denial(refusal.kind, refusal.codeName, "region \(region.name): \(refusal.text)")
    }

    /// Runs `work` for all regions at once, and yields the results as they come. It goes on if the reader stops.
    package static func each<Value: Sendable>(
        _ regions: [Region], _ work: @escaping @Sendable (Region) async throws -> Value
    ) -> AsyncPrefixSequence<AsyncStream<(Region, Result<Value, Denial>)>> {
        let (results, collector) = AsyncStream.makeStream(of: (Region, Result<Value, Denial>).self)
        for region in regions {
            Task {
                do {
                    collector.yield((region, .success(try await work(region))))
                } catch {
                    collector.yield((region, .failure(Denial(any: error))))
                }
            }
        }
        return results.prefix(regions.count)
    }

    private func question(_ topic: String, _ body: [UInt8], for cluster: ClusterID) -> [UInt8] {
        var writer = ByteWriter()
        writer.write(own)
        writer.write(cluster)
        writer.writeText(topic)
        writer.writeRaw(body)
        return writer.bytes
    }

    private static func body(of answer: [UInt8]) throws -> [UInt8] {
        var reader = ByteReader(answer)
        guard try !reader.readBool() else { return try reader.readRaw(reader.left) }
        let (code, text) = (try reader.readText(limit: textBytesMax), try reader.readText(limit: textBytesMax))
        throw Denial(["UNAVAILABLE", "OUTCOME_UNKNOWN"].contains(code) ? .unavailable : .conflict, code, text)
    }
}
