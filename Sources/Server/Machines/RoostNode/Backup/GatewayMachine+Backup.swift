import RoostCore
import RoostMessages
import RoostRing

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

extension GatewayMachine {
    /// Starts a request of the shell. A listing and a backup name their slot, and all others name a mailbox.
    mutating func start(_ request: MailboxRequest, token: UInt64, now: Instant, into actions: inout [ShardAction]) {
        if case .backup(let call) = request { return relay(call, token: token, now: now, into: &actions) }
        let caller = GatewayCall.mailbox(MailboxQuestion(request), token: token)
        guard case .accounts(let slot, _) = request else { return call(caller, now: now, into: &actions) }
        stepCalls(now: now, into: &actions) { calls, output in
            calls.start(
                slot, slot: slot, goal: .quorum, for: caller, timeout: GatewayMachine.operationDeadline, now: now,
                into: &output)
        }
    }
}
