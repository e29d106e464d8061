import NIOCore
import NIOPosix
import RoostAdmin
import RoostCore
import RoostPeerCodec
import Testing

/// Nodes of other releases read these bytes.
@Suite struct TopicTests {
    private static let (own, peer) = (NodeID(high: 1, low: 1), NodeID(high: 2, low: 2))

    private let loop: any EventLoop = MultiThreadedEventLoopGroup.singleton.next()

    /// Returns the question on the link, and what the asker makes of the answer `body`.
    private func exchange<Question, Answer>(
        _ topic: Topic<Question, Answer>, _ question: Question, body: [UInt8]
    ) async throws -> (question: [UInt8], reply: NodeQuestions.Reply<Answer>) {
        let (frames, link) = AsyncStream.makeStream(of: QuestionFrame.self)
        let questions = NodeQuestions(node: Self.own, loop: loop, isOffered: true) { frame, _, _ in link.yield(frame) }
        let asking = Task { await questions.ask(Self.peer, topic, question) }
        let frame: QuestionFrame = try #require(await frames.first { _ in true })
        questions.received(QuestionFrame(.answer, token: frame.token, body: body), from: Self.peer)
        return (frame.body, await asking.value)
    }

    @Test func `a question between nodes has only the bytes of its coding`() async throws {
        let flag = Topic<Void, Bool>("flag", .nothing, .flag(no: [0]), timeout: .seconds(60))
        let (nothing, yes) = try await exchange(flag, (), body: [1])
        #expect(nothing == [] && yes.answer == true)
        #expect(try await exchange(flag, (), body: []).reply.answer == false)
        let json = Topic<[String: Int], Int>("json", .json, .json, timeout: .seconds(60))
        let (object, number) = try await exchange(json, ["a": 1], body: Array("7".utf8))
        #expect(object == Array(#"{"a":1}"#.utf8) && number.answer == 7)
    }

    @Test func `an answer in another coding is unreadable`() async throws {
        let topic = Topic<Void, Int>("json", .nothing, .json, timeout: .seconds(60))
        let reply: NodeQuestions.Reply<Int> = try await exchange(topic, (), body: [1]).reply
        #expect("\(reply)" == "unreadable")
    }

    @Test func `a region's answer without content is the flag for success and an empty object`() async {
        let calls = RegionCalls(tls: nil, loop: loop)
        calls.answer(Topic<Void, Void>("check", .emptyObject, .emptyObject)) {}
        var question = ByteWriter()
        question.write(ClusterID(high: 3, low: 3))
        question.write(RegionCalls.anyCluster)
        question.writeText("check")
        question.writeRaw(Array("{}".utf8))
        #expect(await calls.reply(to: question.bytes) == [1] + Array("{}".utf8))
    }
}
