import RoostCore
import RoostFrames
import RoostMessages
import RoostSession

/// Why a gateway asks the owners of a slot.
package enum GatewayCall: Sendable {
    case batch(Batch)
    case question(Purpose, Asker)
    /// A read of a stream's messages.
    case fetch(StreamKey, from: StreamNumber, count: Int, Asker)
    /// A question of the shell, which gets the answer with this token.
    case mailbox(MailboxQuestion, token: UInt64)
    /// A request for the promise to refuse the numbers of a gap.
    case gap(Gap, sender: Address)

    /// The session that asks.
    package struct Asker: Sendable {
        let session: GatewayToken
        let user: Address
        let device: DeviceID
    }

    /// A batch of a session's stream, on its way into one mailbox.
    package struct Batch: Sendable {
        let session: GatewayToken
        let key: OutboundKey
        /// Each attempt sets its own token.
        package var request: ReplicaRequest.Replicate
        /// A second call for the same batch keeps this deadline.
        let deadline: Instant
        /// The messages that go to the sender's other devices when this mailbox has them.
        var uncopied: [OutboundMessage] = []
        /// Of a copy: how far its stream is once it is stored.
        var copiedUpTo: StreamNumber = 0
    }

    /// What to do with the owners' knowledge of a stream.
    package enum Purpose: Sendable {
        /// Open one of the session's streams.
        case open(OutboundKey)
        /// Check that the device was sent what it reports as read.
        case checkRead(StreamKey, upTo: StreamNumber, sender: Address)
        /// First half of a query: ask the recipient's mailbox.
        case queryHeld(id: UInt64, OutboundKey)
        /// Second half of a query: ask for the receipts in the user's own mailbox.
        case queryRead(ServerFrame.StreamState)
        /// Continue copying a stream's batch to the user's other devices.
        case copyTop(OutboundKey, [OutboundMessage])
        /// Learn which messages of a former member are in a group's order.
        case ordered(OutboundKey)
    }

    /// The mailbox whose owners are asked.
    var mailbox: Address {
        switch self {
        case .batch(let batch): batch.request.recipient
        case .question(let purpose, let asker): purpose.question(of: asker, token: 0).mailbox
        case .fetch(_, _, _, let asker): asker.user
        case .mailbox(let question, _): question.request(token: 0).mailbox
        case .gap(let gap, _): gap.user
        }
    }

    /// The request for the owners.
    func request(token: GatewayToken, isRepeated: Bool) -> ReplicaRequest.Kind {
        switch self {
        case .batch(let batch):
            var request = batch.request
            request.token = token
            if isRepeated { request.markAsRetry() }
            return .replicate(request)
        case .question(let purpose, let asker):
            return .ask(purpose.question(of: asker, token: token))
        case .fetch(let key, let from, let count, let asker):
            let fetch = ReplicaRequest.Fetch(
                token: token, user: asker.user, device: asker.device, key: key, from: from, count: UInt32(count))
            return .fetch(fetch)
        case .mailbox(let question, _):
            return question.request(token: token).kind
        case .gap(let gap, _):
            return .closeGap(.init(token: token, gap: gap, isFinal: false))
        }
    }
}

extension GatewayCall.Purpose {
    fileprivate func question(of asker: GatewayCall.Asker, token: GatewayToken) -> ReplicaRequest.Question {
        let (user, device) = (asker.user, asker.device)
        return switch self {
        case .open(let key), .queryHeld(_, let key), .ordered(let key):
            .init(token: token, mailbox: key.to, key: StreamKey(device: device, stream: key.stream))
        case .checkRead(let key, _, _):
            .init(token: token, mailbox: user, key: key, device: device)
        case .queryRead(let state):
            .init(
                token: token, mailbox: user, key: StreamKey(device: device, stream: state.stream), reader: state.to)
        case .copyTop(let key, _):
            .init(token: token, mailbox: user, key: .copy(of: device, to: key.to, stream: key.stream))
        }
    }
}
