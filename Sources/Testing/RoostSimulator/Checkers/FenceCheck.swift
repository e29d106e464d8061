import RoostConsensus
import RoostCore
import RoostMessages
import RoostNode
import RoostRing

/// I4: answers are counted together only within one slot version, and a replica serves no other version than its own.
final class FenceCheck {
    private var requests: [GatewayToken: ReplicaRequest] = [:]
    /// Whether an operator takes backups in this run.
    var hasBackups: Bool = false
    /// In such a run, the nodes that each fetch without a device has gone to.
    private var sources: [GatewayToken: Set<NodeID>] = [:]

    /// The latest request with this token, if its answers are counted towards a majority.
    func request(_ token: GatewayToken) -> ReplicaRequest? { requests[token] }

    /// Notes a request that a node sends. Returns what is wrong with it; `nil` if nothing is.
    func sent(_ request: ReplicaRequest, by index: Int, to peer: NodeID) -> String? {
        if hasBackups, case .fetch(let fetch) = request.kind, fetch.device == nil {
            sources[fetch.token, default: []].insert(peer)
        }
        guard let token = request.countedToken, let known = requests.updateValue(request, forKey: token),
            known.version != request.version, known.ballot == request.ballot
        else { return nil }
        // A backup fetches from a single owner, so it counts nothing together.
        guard sources[token]?.count != 1 else { return nil }
        return "n\(index) asks under versions \(known.version) and \(request.version) as one operation: \(request.kind)"
    }

    /// Checks the confirmation of messages, which may have waited for their account while the ring changed.
    func confirmed(_ reply: GatewayReply, by node: SimulatedNode) -> String? {
        guard case .replicated = reply.kind, let request = requests[reply.token],
            node.table?.version(of: request.slot) != request.version
        else { return nil }
        return "n\(node.index) confirms messages under the former version \(request.version) of slot \(request.slot)"
    }

    /// Splits a list with a stale request, because `served` needs the actions of that request alone.
    static func parts(of message: PeerMessage, ring: RingTable?) -> [PeerMessage] {
        guard case .list(let list) = message else { return [message] }
        for case .request(let request) in list.messages
        where request.countedToken != nil && ring?.version(of: request.slot) != request.version { return list.messages }
        return [message]
    }

    /// Checks what a replica does with a request. One with another version must change nothing and get no answer that
    /// counts. Returns what is wrong; `nil` if nothing is.
    static func served(
        _ request: ReplicaRequest, by index: Int, ring: RingTable?, _ actions: ArraySlice<ShardAction>
    ) -> String? {
        guard request.countedToken != nil else { return nil }
        let version = ring?.version(of: request.slot)
        guard version != request.version else { return nil }
        let replica = "n\(index), at version \(version ?? 0) of slot \(request.slot),"
        for action in actions {
            switch action {
            case .append:
                return "\(replica) logs for a request of \(request.version)"
            case .send(_, .reply(let reply)):
                if case .stale = reply.kind { continue }
                return "\(replica) serves a request of \(request.version)"
            case .send, .frame, .close, .read, .freed, .cleaned, .merged, .restored, .lost, .rewind, .checkLog,
                .registerAnswer,
                .mailboxAnswer:
                continue
            }
        }
        return nil
    }
}

extension ReplicaRequest {
    /// The ballot of a register's round: answers are counted separately for each ballot.
    fileprivate var ballot: Ballot? {
        switch kind {
        case .prepareRegister(_, _, let ballot), .acceptRegister(_, _, let ballot, _): ballot
        case .replicate, .ask, .askUnread, .askRequests, .askReaders, .fetch, .readRegister, .subscribe, .unsubscribe,
            .forget, .acknowledge, .receipt, .receiptsKnown, .pull, .pullChanges, .compare, .confirm, .collect, .finish,
            .accountCheck, .erase, .closeGap, .listAccounts, .restore, .exportAccount:
            nil
        }
    }

    /// The gateway's token of a request whose answers are counted towards a majority.
    fileprivate var countedToken: GatewayToken? {
        switch kind {
        case .replicate, .ask, .askUnread, .askRequests, .askReaders, .fetch, .readRegister, .prepareRegister,
            .acceptRegister, .collect, .finish, .accountCheck, .erase, .exportAccount, .closeGap:
            kind.token
        case .subscribe, .unsubscribe, .forget, .acknowledge, .receipt, .receiptsKnown, .pull, .pullChanges, .compare,
            .confirm, .listAccounts, .restore:
            nil
        }
    }
}
