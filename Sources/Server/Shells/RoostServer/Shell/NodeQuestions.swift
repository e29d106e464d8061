import NIOCore
import RoostCore
import RoostPeerCodec
import RoostTransport
import Synchronization

/// Lets the shells of the nodes ask each other. It needs no majority, and repeats nothing. Safe on any thread.
final class NodeQuestions: Sendable {
    enum Answer: Equatable, Sendable {
        case answered([UInt8])
        /// The node has an older release, or is still starting.
        case unsupported
        /// No answer came in time. The node may still have acted on the question.
        case silent
    }

    typealias Handler = @Sendable ([UInt8]) async throws -> [UInt8]

    private struct State {
        var handlers: [String: Handler] = [:]
        var open: [UInt64: (peer: NodeID, waiter: CheckedContinuation<Answer, Never>)] = [:]
        var running: [String: Int] = [:]
    }

    private static let timeout = TimeAmount.seconds(1)
    /// For each topic, so that one that hangs blocks no other.
    private static let runningMax: Int = 256

    private let node: NodeID
    private let shards: [ShardShell]
    private let loop: any EventLoop
    private let isOffered: Bool
    private let state = Mutex(State())

    /// Peers answer only if this node's hello offers questions.
    init(node: NodeID, shards: [ShardShell], loop: any EventLoop, isOffered: Bool) {
        (self.node, self.shards, self.loop, self.isOffered) = (node, shards, loop, isOffered)
    }

    func answer(_ topic: String, with handler: @escaping Handler) {
        precondition(topic.utf8.count <= QuestionFrame.topicBytesMax, "the topic \(topic) is too long")
        state.withLock { $0.handlers[topic] = handler }
    }

    /// Asks a node, or this one. Returns within a second.
    func ask(_ peer: NodeID, _ topic: String, _ body: [UInt8] = []) async -> Answer {
        guard isOffered || peer == node, body.count <= QuestionFrame.bodyBytesMax else { return .unsupported }
        // Random, so that an answer to this node's earlier process fits no question.
        let token: UInt64 = SystemRandomNumberGenerator.seed()
        return await withCheckedContinuation { waiter in
            state.withLock { $0.open[token] = (peer, waiter) }
            loop.scheduleTask(in: Self.timeout) { self.finish(token, of: peer, .silent) }
            send(QuestionFrame(.question, token: token, topic: topic, body: body), to: peer)
        }
    }

    func ask(all peers: [NodeID], _ topic: String, _ body: [UInt8] = []) async -> [NodeID: Answer] {
        let tasks: [Task<Answer, Never>] = peers.map { peer in Task { await self.ask(peer, topic, body) } }
        var answers: [NodeID: Answer] = [:]
        for (peer, task) in zip(peers, tasks) { answers[peer] = await task.value }
        return answers
    }

    func received(_ frame: QuestionFrame, from peer: NodeID) {
        switch frame.kind {
        case .question: Task { send(await reply(to: frame), to: peer) }
        case .answer: finish(frame.token, of: peer, .answered(frame.body))
        case .unknownTopic: finish(frame.token, of: peer, .unsupported)
        case .failure: finish(frame.token, of: peer, .silent)
        }
    }

    private func reply(to question: QuestionFrame) async -> QuestionFrame {
        guard let handler = state.withLock({ $0.handlers[question.topic] }) else {
            return QuestionFrame(.unknownTopic, token: question.token)
        }
        let running: Int = state.withLock { state in
            state.running[question.topic, default: 0] += 1
            return state.running[question.topic, default: 0]
        }
        defer { state.withLock { $0.running[question.topic, default: 0] -= 1 } }
        let failure = QuestionFrame(.failure, token: question.token)
        guard running <= Self.runningMax else { return failure }
        do {
            let body: [UInt8] = try await handler(question.body)
            return body.count <= QuestionFrame.bodyBytesMax
                ? QuestionFrame(.answer, token: question.token, body: body) : failure
        } catch {
            return failure
        }
    }

    private func send(_ frame: QuestionFrame, to peer: NodeID) {
        guard peer != node else { return received(frame, from: node) }
        let shard: ShardShell = shards[LinkLanes(shardCount: shards.count).host(of: 0, to: peer)]
        shard.loop.execute {
            let link: PeerLink? = shard.links[peer]
            guard link?.sendNow(frame) != true, frame.kind == .question else { return }
            self.finish(frame.token, of: peer, link?.isUp == true ? .unsupported : .silent)
        }
    }

    private func finish(_ token: UInt64, of peer: NodeID, _ answer: Answer) {
        let open = state.withLock { $0.open[token]?.peer == peer ? $0.open.removeValue(forKey: token) : nil }
        open?.waiter.resume(returning: answer)
    }
}
