import NIOCore
import RoostCore
import RoostPeerCodec
import Synchronization

/// Lets the shells of the nodes ask each other. It needs no majority, and repeats nothing. Safe on any thread.
package final class NodeQuestions: Sendable {
    package enum Reply<Answer: Sendable>: Sendable {
        case answered(Answer)
        /// The answer does not have the topic's coding.
        case unreadable
        /// The node has an older release, or is still starting.
        case unsupported
        /// No answer came in time. The node may still have acted on the question.
        case silent

        package var answer: Answer? { if case .answered(let answer) = self { answer } else { nil } }
    }

    /// Puts a frame on the link to a node, or else calls `unsent`.
    package typealias Carrier =
        @Sendable (QuestionFrame, NodeID, _ unsent: @escaping @Sendable (_ isLinkUp: Bool) -> Void) -> Void

    private struct State {
        var open: [UInt64: (peer: NodeID, waiter: CheckedContinuation<Reply<[UInt8]>, Never>)] = [:]
        var running: [String: Int] = [:]
    }

    /// For each topic, so that one that hangs blocks no other.
    private static let runningMax: Int = 256

    private let node: NodeID
    private let carry: Carrier
    private let loop: any EventLoop
    private let isOffered: Bool
    private let handlers = TopicHandlers()
    private let state = Mutex(State())

    /// Peers answer only if this node's hello offers questions.
    package init(node: NodeID, loop: any EventLoop, isOffered: Bool, carry: @escaping Carrier) {
        (self.node, self.loop, self.isOffered, self.carry) = (node, loop, isOffered, carry)
    }

    package func answer<Question, Answer>(
        _ topic: Topic<Question, Answer>, with handler: @escaping @Sendable (Question) async throws -> Answer
    ) {
        precondition(topic.name.utf8.count <= QuestionFrame.topicBytesMax, "the topic \(topic.name) is too long")
        handlers.add(topic, handler)
    }

    /// Asks a node, or this one. Returns within the topic's timeout.
    package func ask<Question, Answer>(_ peer: NodeID, _ topic: Topic<Question, Answer>, _ question: Question) async
        -> Reply<Answer>
    {
        do {
            switch await ask(peer, topic.name, try topic.question.encode(question), within: topic.timeout) {
            case .answered(let body): return .answered(try topic.answer.decode(body))
            case .unsupported: return .unsupported
            case .silent, .unreadable: return .silent
            }
        } catch {
            return .unreadable
        }
    }

    package func ask<Question, Answer>(all peers: [NodeID], _ topic: Topic<Question, Answer>, _ question: Question)
        async
        -> [NodeID: Reply<Answer>]
    {
        let tasks: [Task<Reply<Answer>, Never>] = peers.map { peer in Task { await self.ask(peer, topic, question) } }
        var replies: [NodeID: Reply<Answer>] = [:]
        for (peer, task) in zip(peers, tasks) { replies[peer] = await task.value }
        return replies
    }

    private func ask(_ peer: NodeID, _ topic: String, _ body: [UInt8], within time: TimeAmount) async -> Reply<[UInt8]>
    {
        guard isOffered || peer == node, body.count <= QuestionFrame.bodyBytesMax else { return .unsupported }
        // Random, so that an answer to this node's earlier process fits no question.
        let token: UInt64 = UInt64.random(in: 0...UInt64.max)
        return await withCheckedContinuation { waiter in
            state.withLock { $0.open[token] = (peer, waiter) }
            loop.scheduleTask(in: time) { self.finish(token, of: peer, .silent) }
            send(QuestionFrame(.question, token: token, topic: topic, body: body), to: peer)
        }
    }

    package func received(_ frame: QuestionFrame, from peer: NodeID) {
        switch frame.kind {
        case .question: Task { send(await reply(to: frame), to: peer) }
        case .answer: finish(frame.token, of: peer, .answered(frame.body))
        case .unknownTopic: finish(frame.token, of: peer, .unsupported)
        case .failure: finish(frame.token, of: peer, .silent)
        }
    }

    private func reply(to question: QuestionFrame) async -> QuestionFrame {
        guard let handler = handlers[question.topic] else {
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
        carry(frame, peer) { isLinkUp in
            if frame.kind == .question { self.finish(frame.token, of: peer, isLinkUp ? .unsupported : .silent) }
        }
    }

    private func finish(_ token: UInt64, of peer: NodeID, _ reply: Reply<[UInt8]>) {
        let open = state.withLock { $0.open[token]?.peer == peer ? $0.open.removeValue(forKey: token) : nil }
        open?.waiter.resume(returning: reply)
    }
}
