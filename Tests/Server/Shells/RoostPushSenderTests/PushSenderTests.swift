import Crypto
import Foundation
import NIOCore
import NIOEmbedded
import NIOHTTP2
import NIOPosix
import RoostCore
import RoostMailbox
import RoostPush
import RoostPushSender
import RoostRegisters
import Synchronization
import Testing

@Suite struct PushSenderTests {
    private final class Values: ClusterValues {
        private let values = Mutex<[StoredKind: [UInt8]]>([:])

        func update(_ kind: StoredKind, _ change: @Sendable ([UInt8]) throws -> [UInt8]) async throws -> [UInt8] {
            try values.withLock { values in
                let value = try change(values[kind] ?? [])
                values[kind] = value
                return value
            }
        }
    }

    private static let start: WallTime = 1_700_000_000_000
    private let values = Values()
    private let key = P256.Signing.PrivateKey().pemRepresentation

    /// A further node of one cluster.
    private func node(apns endpoint: Endpoint) throws -> PushSender {
        var configuration = PushSender.Configuration()
        configuration.policy = AddressPolicy(privateNetworks: [try #require(AddressRange("127.0.0.1"))])
        configuration.apns = try APNs(endpoint: endpoint, key: key, keyID: "KEY", team: "TEAM", topic: "hens")
        return PushSender(configuration, values: values, loop: MultiThreadedEventLoopGroup.singleton.next())
    }

    private func send(
        by node: PushSender, to subscription: PushSubscription = .apns(token: "0f"), minute: UInt64 = 0
    ) async throws -> String? {
        var device = WaitingReport.Device(id: 1, tokenMark: 1)
        device.warnedAt = Self.start
        let bob = try #require(Address("bob"))
        let push = try #require(Push(.ending, for: device, of: bob, to: subscription))
        return await node.send(push, wallTime: Self.start + .seconds(60 * minute))?.description
    }

    /// Numbers the tokens in the order of their first use.
    private func tokens(at service: StubService) -> [Int] {
        var known: [String] = []
        return service.state.withLock { $0.authorizations }.map { token in
            if !known.contains(token) { known.append(token) }
            return known.prefix { $0 != token }.count
        }
    }

    @Test func `a token for Web Push serves for two hours`() async throws {
        try await StubService.run { service, endpoint in
            let point = Array(P256.KeyAgreement.PrivateKey().publicKey.x963Representation)
            let subscription = PushSubscription.webPush(endpoint, publicKey: point, secret: Array(0..<16))
            let node = try node(apns: endpoint)
            // At the end the clock is set back.
            for minute: UInt64 in [0, 1, 119, 120, 121, 5] {
                #expect(try await send(by: node, to: subscription, minute: minute) == nil)
            }
            #expect(tokens(at: service) == [0, 0, 0, 1, 1, 2])
        }
    }

    @Test func `all nodes replace a token that Apple calls expired, but not in its first 20 minutes`() async throws {
        try await StubService.run(streamsMax: 100) { service, endpoint in
            service.state.withLock { $0.refusal = "ExpiredProviderToken" }
            let nodes = [try node(apns: endpoint), try node(apns: endpoint)]
            for (place, minute): (Int, UInt64) in [(0, 0), (1, 19), (0, 20), (0, 21), (1, 21), (1, 22)] {
                let failure = try await send(by: nodes[place], minute: minute)
                #expect(failure == "the answer has status 403, ExpiredProviderToken")
            }
            #expect(tokens(at: service) == [0, 0, 0, 1, 0, 1])
        }
    }

    @Test(arguments: [1, 32])
    func `pushes to Apple share one connection, with as many streams as it allows`(streams: Int) async throws {
        try await StubService.run(streamsMax: streams) { service, endpoint in
            service.state.withLock { $0.batch = streams }
            let node = try node(apns: endpoint)
            try await withThrowingTaskGroup(of: String?.self) { tasks in
                for _ in 0..<32 { tasks.addTask { try await send(by: node) } }
                for try await failure in tasks { #expect(failure == nil) }
            }
            let counts = service.state.withLock { [$0.connections.count, $0.authorizations.count] }
            #expect(counts == [1, 32])
        }
    }

    @Test(arguments: [true, false])
    func `a connection that Apple ends is replaced without a failure`(isOrderly: Bool) async throws {
        try await StubService.run(streamsMax: 100) { service, endpoint in
            let node = try node(apns: endpoint)
            #expect(try await send(by: node) == nil)
            let connections = service.state.withLock { $0.connections }
            let first = try #require(connections.first)
            if isOrderly {
                let payload = HTTP2Frame.FramePayload.goAway(lastStreamID: 1, errorCode: .noError, opaqueData: nil)
                try await first.writeAndFlush(HTTP2Frame(streamID: .rootStream, payload: payload)).get()
            } else {
                try await first.close().get()
            }
            for _ in 0..<2 { #expect(try await send(by: node) == nil) }
            let count = service.state.withLock { $0.connections.count }
            #expect(count == 2)
        }
    }

    @Test func `an idle connection stays for as long as it answers pings`() throws {
        let keeper = HTTP2Keeper()
        let channel = EmbeddedChannel(handler: keeper)
        #expect(!keeper.takesStreams)
        try channel.writeInbound(HTTP2Frame(streamID: .rootStream, payload: .settings(.settings([]))))
        for _ in 0..<100 {
            channel.embeddedEventLoop.advanceTime(by: .minutes(3))
            guard case .ping(let data, ack: false)? = try channel.readOutbound(as: HTTP2Frame.self)?.payload else {
                Issue.record("no ping")
                return
            }
            try channel.writeInbound(HTTP2Frame(streamID: .rootStream, payload: .ping(data, ack: true)))
        }
        #expect(keeper.takesStreams)
        channel.embeddedEventLoop.advanceTime(by: .minutes(4))
        #expect(!keeper.takesStreams)
    }
}
