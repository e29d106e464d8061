import Crypto
import Foundation
import NIOCore
import NIOPosix
import RoostCore
import RoostTransport

/// A new host's side of a join. Its calls throw ``JoinRefusal``, and may be repeated.
public struct JoinClient: Sendable {
    private let token: JoinToken
    private let identity: MasterKey
    private let name: String
    private let replaces: Bool

    /// Creates a client. A token works for one `identity` only. `replaces` takes the place of a dead namesake.
    public init(token: JoinToken, identity: MasterKey, name: String, replaces: Bool) {
        self.token = token
        self.identity = identity
        self.name = name
        self.replaces = replaces
    }

    /// Binds the token to this host, and fetches the cluster's keys and settings.
    public func claim() async throws -> JoinGrant {
        guard let grant = try await ask(.claim).grant else { throw stranger }
        return grant
    }

    /// Asks the cluster to add this host's waiting node.
    public func enter() async throws {
        _ = try await ask(.enter)
    }

    private var stranger: JoinRefusal {
        JoinRefusal(description: "\(token.address) does not know this token. Make a new one there: roost join-token")
    }

    private func ask(_ step: JoinRequest.Step) async throws -> JoinAnswer {
        let key = try Curve25519.KeyAgreement.PrivateKey(rawRepresentation: identity.derive("roost join host 1"))
        let request: Data = try JoinRequest(
            step: step, host: key.publicKey.rawRepresentation, name: name, replaces: replaces
        )
        .sealed(with: token)
        let sealed: Data = try await exchange(request)
        guard let answer = JoinAnswer.open(sealed, as: key, with: token, request: request) else { throw stranger }
        if let refusal = answer.refusal { throw refusal }
        return answer
    }

    private func exchange(_ request: Data) async throws -> Data {
        guard let (host, port) = HostPort.split(token.address) else { throw stranger }
        do {
            let channel: any Channel = try await ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton)
                .connectTimeout(.seconds(5)).connect(host: host, port: port).get()
            defer { channel.close(promise: nil) }
            return try await channel.eventLoop.flatSubmit { () -> EventLoopFuture<Data> in
                channel.writeAndFlush(JoinFrameReader.frame(request, after: PeerPortSwitch.joinMagic), promise: nil)
                // A change of the ring may take 30 seconds.
                return JoinFrameReader.read(from: channel, bytesMax: 16 << 20, within: .seconds(45))
            }.get()
        } catch {
            throw JoinRefusal(
                description: """
                    \(token.address) does not answer. Check that its node runs, and that port \(port) is open between \
                    the hosts, for TCP and UDP.
                    """, isTemporary: true)
        }
    }
}
