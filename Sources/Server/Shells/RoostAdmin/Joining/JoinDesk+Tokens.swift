import Foundation
import Hummingbird
import RoostAPI
import RoostCore
import RoostSettings
import RoostTransport

/// The answer of `POST /admin/v1/join-tokens`.
public struct JoinTokenAnswer: Codable, Sendable {
    /// The secret for `roost setup --join`.
    public let token: String
    /// The peer port that the new host must reach.
    public let address: String
    /// When the token expires, in milliseconds since 1970.
    public let expiresAtMs: UInt64

    /// A week.
    public static let lifetimeSecondsMax = 7 * 24 * 3600
}

/// Operators make and revoke join tokens.
extension JoinDesk: AdminFeature {
    private struct TokenRequest: Decodable {
        let lifetimeS: Int?
    }

    package func add(to router: Router<ResourceContext>) {
        router.answer(post: "/admin/v1/join-tokens") { (body: TokenRequest) in
            try await makeToken(seconds: body.lifetimeS ?? 3600)
        }
        router.post("/admin/v1/join-tokens/revoke") { _, _ -> Response in
            try await registers.update(JoinTickets.self) { (stored: inout JoinTickets?) in stored = nil }
            return Response.json(["revoked": true])
        }
    }

    private func makeToken(seconds: Int) async throws -> JoinTokenAnswer {
        guard (1...JoinTokenAnswer.lifetimeSecondsMax).contains(seconds) else {
            throw Denial.badAdminRequest("lifetimeS must be 1 to \(JoinTokenAnswer.lifetimeSecondsMax)")
        }
        guard await control.record() != nil else { throw Denial.noRing }
        guard let key = control.clusterKeys?.active, settings.tls.peerCertificate.isEmpty else {
            throw Denial(
                .conflict, "IMPOSSIBLE",
                "join tokens need --cluster-key, and no --peer-certificate: start the new node by hand, then run roost add"
            )
        }
        let id = Data((0..<JoinToken.idBytes).map { _ in UInt8.random(in: .min ... .max) })
        let now: UInt64 = WallClock.now.milliseconds
        let ticket = JoinTickets.Ticket(id: id, expiresAtMs: now + UInt64(seconds) * 1000)
        try await registers.update(JoinTickets.self) { (stored: inout JoinTickets?) in
            var tickets: JoinTickets = stored ?? JoinTickets()
            guard tickets.add(ticket, now: ExpiryClock.now.milliseconds) else {
                throw Denial(
                    .conflict, "IMPOSSIBLE", "\(JoinTickets.countMax) tokens are open: run roost join-token --revoke")
            }
            stored = tickets
        }
        return JoinTokenAnswer(
            token: JoinToken(id: id, key: key, address: settings.advertise).text, address: settings.advertise,
            expiresAtMs: ticket.expiresAtMs)
    }
}
