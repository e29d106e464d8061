import Foundation
import Logging
import NIOCore
import RoostAPI
import RoostControl
import RoostCore
import RoostRing
import RoostSettings
import RoostStorage
import RoostTransport

/// A member's side of a join. It answers on the peer port, which needs no certificate and which a new host must reach
/// anyway.
package struct JoinDesk: Sendable {
    let settings: NodeSettings
    let control: any NodeControl
    let logger: Logger

    var registers: any RegisterService { control.registers }

    package init(_ settings: NodeSettings, control: any NodeControl, logger: Logger) {
        (self.settings, self.control, self.logger) = (settings, control, logger)
    }

    /// Answers one request. A sender without a token causes no work beyond the attempt to open it.
    @Sendable package func accept(_ channel: any Channel) {
        JoinFrameReader.read(from: channel, bytesMax: 2048, within: .seconds(5))
            .flatMap { (sealed: Data) -> EventLoopFuture<Data> in
                channel.eventLoop.makeFutureWithTask { try await answer(sealed) }
            }
            .flatMap { (answer: Data) -> EventLoopFuture<Void> in channel.writeAndFlush(JoinFrameReader.frame(answer)) }
            .whenComplete { _ in channel.close(promise: nil) }
    }

    private func answer(_ sealed: Data) async throws -> Data {
        for key in control.clusterKeys?.keys ?? [] {
            let token = JoinToken(id: Data(sealed.prefix(JoinToken.idBytes)), key: key, address: settings.advertise)
            guard let request = JoinRequest.open(sealed, with: token), UserName(request.name) != nil else { continue }
            return try await answer(request, id: token.id).sealed(for: request.host, with: token, request: sealed)
        }
        return Data()
    }

    private func answer(_ request: JoinRequest, id: Data) async -> JoinAnswer {
        do {
            let record: EpochRecord? = await control.record()
            let namesake: NodeID? = record?.members.first { $0.name == request.name }?.id
            let statuses: [NodeStatus] = await control.statuses()
            let isSilent: Bool = !statuses.contains { $0.id == namesake && $0.epoch > 0 }
            try await registers.update(JoinTickets.self) { (stored: inout JoinTickets?) in
                var tickets: JoinTickets = stored ?? JoinTickets()
                try tickets.claim(id, for: request, now: WallClock.now.milliseconds)
                if namesake != nil { try JoinDesk.checkReplacement(request, isSilent: isSilent) }
                stored = tickets
            }
            guard request.step == .enter else {
                logger.notice("a host with a join token gets the cluster's keys", metadata: ["name": "\(request.name)"])
                return JoinAnswer(grant: try JoinGrant(settings, statuses: statuses))
            }
            try await enter(request.name, replaces: namesake != nil, statuses: statuses)
            try await registers.update(JoinTickets.self) { (stored: inout JoinTickets?) in
                stored?.tickets.removeAll { $0.host == request.host }
            }
            return JoinAnswer()
        } catch let refusal as JoinRefusal {
            return JoinAnswer(refusal: refusal)
        } catch let failure as KeyFile.Failure {
            return JoinAnswer(refusal: JoinRefusal(description: "The member \(settings.name) \(failure)"))
        } catch {
            let reason: String = (error as? RingRequestError).map { Denial($0).text } ?? "it has no majority"
            return JoinAnswer(refusal: later(reason))
        }
    }

    private static func checkReplacement(_ request: JoinRequest, isSilent: Bool) throws {
        guard !(request.replaces && isSilent) else { return }
        let advice: String =
            isSilent ? "If this host takes its place because its disk is lost, add --replace." : "That member runs."
        throw JoinRefusal(
            description: "A member is already called \(request.name): choose another name with --name. \(advice)",
            isTemporary: request.replaces)
    }

    private func enter(_ name: String, replaces: Bool, statuses: [NodeStatus]) async throws {
        // Gossip proves only UDP. Slots that move to a node without a link would stop in a cluster of one.
        guard statuses.contains(where: { $0.name == name && $0.state == .waiting }) else {
            throw later("it cannot reach the new node. Open this host's peer port, for TCP and UDP")
        }
        switch try await control.change(replaces ? .replace(name, with: name) : .add(name)) {
        case .made: return
        case .refused(let error): throw later(Denial(error).text)
        case .unavailable, .outcomeUnknown, .noRing, .busy: throw later("its voters did not decide in time")
        }
    }

    private func later(_ reason: String) -> JoinRefusal {
        JoinRefusal(
            description: "The cluster cannot add this host now: \(reason). See roost status on \(settings.name).",
            isTemporary: true)
    }
}
