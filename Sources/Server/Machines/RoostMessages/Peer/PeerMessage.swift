import RoostCore

/// A message between nodes about users' data. Requests are routed by slot to its owners; replies are routed by token to
/// a gateway operation or session.
public enum PeerMessage: Equatable, Sendable {
    /// A request to a replica.
    case request(ReplicaRequest)
    /// A reply to a gateway.
    case reply(GatewayReply)
    /// Group messages for the mailboxes that it names. Every shard with one of them gets its part.
    case fanOut(FanOut)
    /// To all gateways of a node: messages from this replica may have been lost, so subscribe again.
    case subscribeAgain
    /// A message about presence or typing.
    case presence(PresenceMessage)
    /// A message about a new identity.
    case identity(IdentityMessage)
    /// Several small messages. Every shard with one of them gets its part.
    case list(PeerList)

    /// Whether the message needs no packet of its own. It leaves with the next one on its link, at the latest with the
    /// heartbeat. The order on the link stays the same.
    public var canWaitForHeartbeat: Bool {
        guard case .request(let request) = self, case .receiptsKnown = request.kind else { return false }
        return true
    }

    /// The name of its innermost case, such as `replicate`, for counts. Reflection is too slow for the message path.
    public var kindName: String {
        let value: Any =
            switch self {
            case .request(let request): request.kind
            case .reply(let reply): reply.kind
            case .presence(let presence): presence
            case .fanOut, .list, .subscribeAgain, .identity: self
            }
        return Mirror(reflecting: value).children.first?.label ?? "\(value)"
    }
}
