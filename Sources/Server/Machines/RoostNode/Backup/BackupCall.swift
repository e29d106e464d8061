import RoostCore
import RoostRing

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

extension GatewayMachine {
    private static let backupDeadline: TimeSpan = .seconds(10)
    /// How long a call waits for the last owner. An account's version is stable only if the same owners list it.
    private static let backupGrace: TimeSpan = .milliseconds(250)

    mutating func relay(_ call: BackupCall, token: UInt64, now: Instant, into actions: inout [ShardAction]) {
        guard let ring, ring.contains(call.slot), case let owners = ring.owners(of: call.slot),
            owners.allSatisfy({ offers(.backup, $0) }), call.owner.map({ owners.contains($0) }) ?? true
        else { return actions.append(.mailboxAnswer(token: token, .unavailable)) }
        let caller: GatewayCall = .mailbox(.backup(call), token: token)
        let timeout: TimeSpan = GatewayMachine.backupDeadline
        stepCalls(now: now, into: &actions) { calls, output in
            if let owner = call.owner {
                calls.start(
                    call.slot, of: Owners([owner]), goal: .one, for: caller, timeout: timeout, now: now, into: &output)
            } else {
                calls.start(
                    call.slot, slot: call.slot, goal: .answers(grace: GatewayMachine.backupGrace), for: caller,
                    timeout: timeout, now: now, into: &output)
            }
        }
    }
}
