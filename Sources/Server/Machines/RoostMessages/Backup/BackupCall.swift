import RoostCore

/// A request of `roost backup` or `roost restore` to the owners of a slot. A node only relays it, so the command does
/// the work and holds the large accounts.
public struct BackupCall: Equatable, Sendable {
    /// The answer of one owner.
    public struct Answer: Equatable, Sendable {
        /// The owner.
        public let owner: NodeID
        /// What it says.
        public let kind: GatewayReply.Kind

        /// Makes an answer.
        public init(owner: NodeID, kind: GatewayReply.Kind) { (self.owner, self.kind) = (owner, kind) }
    }

    /// The requests that a node relays. It sets their tokens.
    public enum Kind: Equatable, Sendable {
        /// Lists the accounts, at a majority or more.
        case list(after: Address?)
        /// Reads accounts from one owner.
        case pull(ReplicaRequest.PullChanges, from: NodeID)
        /// Reads messages from one owner.
        case fetch(ReplicaRequest.Fetch, from: NodeID)
        /// Writes to a majority or more.
        case restore(RestoredData)
    }

    /// The slot.
    public let slot: Slot
    /// The request.
    public let kind: Kind

    /// Makes a call.
    public init(slot: Slot, kind: Kind) { (self.slot, self.kind) = (slot, kind) }

    /// The only owner that is asked; `nil` if all are.
    public var owner: NodeID? {
        switch kind {
        case .pull(_, let owner), .fetch(_, let owner): owner
        case .list, .restore: nil
        }
    }

    /// Whether it belongs to a restore.
    public var writes: Bool { if case .restore = kind { true } else { false } }

    /// The request as an owner gets it.
    public func request(token: GatewayToken) -> ReplicaRequest.Kind {
        switch kind {
        case .list(let after):
            return .listAccounts(token: token, after: after)
        case .pull(var pull, _):
            pull.token = token
            return .pullChanges(pull)
        case .fetch(var fetch, _):
            fetch.token = token
            return .fetch(fetch)
        case .restore(let data):
            return .restore(token: token, data)
        }
    }
}
