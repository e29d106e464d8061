import RoostCore
import RoostSession

/// Why a gateway asks the owners of a slot.
enum GatewayCall: Sendable {
    case batch(Batch)
    case question(Purpose, session: GatewayToken)
    /// A read of a stream's messages, from this number on.
    case fetch(StreamKey, from: StreamNumber, session: GatewayToken)
    /// A question of the shell, which gets the answer with this token.
    case mailbox(MailboxQuestion, token: UInt64)

    /// A batch of a session's stream, on its way into one mailbox.
    struct Batch: Sendable {
        let session: GatewayToken
        let key: OutboundKey
        var request: ReplicaRequest.Replicate
        /// It stays the same when the request is replaced.
        let deadline: Instant
    }

    /// What to do with the owners' knowledge of a stream.
    enum Purpose: Sendable {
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
    }

    /// Whether the call works on the current batch of this stream.
    func isOfBatch(_ key: OutboundKey, of session: GatewayToken) -> Bool {
        switch self {
        case .batch(let batch): batch.session == session && batch.key == key
        case .question(.copyTop(let copied, _), let asker): asker == session && copied == key
        case .question, .fetch, .mailbox: false
        }
    }
}
