import OrderedCollections
import RoostConsensus
import RoostCore
import RoostFrames
import RoostMessages
import RoostRegisters
import RoostRing
import RoostServerCore
import RoostSession

/// Checks the tokens of sessions against their accounts.
extension GatewayMachine {
    mutating func authenticate(
        _ session: GatewayToken, token text: String, now: Instant, into actions: inout [ShardAction]
    ) {
        guard let token = AccessToken(text) else {
            step(session, now: now, into: &actions) { machine, output in
                machine.refused(
                    .unauthenticated, .init(.unauthenticated, "this is not a token of this service: log in"),
                    into: &output)
            }
            return
        }
        read(Address(token.user), for: .session(session, token), now: now, into: &actions)
    }

    mutating func authenticated(
        _ session: GatewayToken, _ token: AccessToken, _ answer: RegisterAnswer, now: Instant,
        into actions: inout [ShardAction]
    ) {
        var account: Account?
        if case .value(let value) = answer { account = GatewayMachine.account(in: value) }
        if let privacy = account?.profile.privacy {
            sessions[session]?.privacy = .init(
                .init(sharesReads: privacy.readReceipts, isOpen: privacy.presence == .everyone))
        }
        sessions[session]?.tokenMark = account?.tokenMark(of: token.device) ?? 0
        sessions[session]?.hasOtherDevices = account?.devices.count ?? 0 > 1
        let nodes = nodesToTell(session)
        if let known = account, known.allows(token) {
            account = visited(known, by: token.device, now: now, into: &actions)
        }
        let endingDevices = account?.endingDevices(idleDays: deviceIdleDays) ?? []
        let hasLargeGroups = ring.map { $0.clusterVersion >= EpochRecord.scaleVersion } ?? false
        let addedAt = account?.devices.first { $0.id == token.device }?.addedAt ?? 0
        let restoration = restoration(of: Address(token.user)).flatMap { addedAt < $0.restoredAt ? $0 : nil }
        step(session, now: now, into: &actions) { machine, output in
            switch answer {
            case .value where account?.allows(token) == true:
                machine.authenticated(
                    user: Address(token.user), device: token.device, ownDevices: account?.devices.map(\.id) ?? [],
                    nodes: nodes, endingDevices: endingDevices, hasLargeGroups: hasLargeGroups,
                    backupAt: restoration?.backupAt ?? 0, restoredAt: restoration?.restoredAt ?? 0, into: &output)
            case .value(let value) where GatewayMachine.isDisabled(value, token):
                machine.refused(
                    .accountDisabled, .init(.accountDisabled, GatewayMachine.disabledText), into: &output)
            case .value(let value) where account == nil && !value.isEmpty:
                // The token may be valid, and a client drops a token that is refused.
                machine.refused(
                    .unavailable, .init(.unavailable, "this node cannot read your account: tell the operator"),
                    into: &output)
            case .value, .refused:
                machine.refused(
                    .unauthenticated, .init(.unauthenticated, "the token is not valid: log in again"), into: &output)
            case .unavailable, .outcomeUnknown:
                machine.refused(
                    .unavailable,
                    .init(.unavailable, "this node cannot reach your account: connect to another node"),
                    into: &output)
            }
        }
    }

    /// Handles an owner's report of a new token for the session's device. The change may not have been decided, so this
    /// reads the account.
    mutating func tokenChanged(_ session: GatewayToken, now: Instant, into actions: inout [ShardAction]) {
        guard let user = sessions[session]?.machine.user else { return }
        read(user, for: .token(session), now: now, into: &actions)
    }

    mutating func tokenRead(
        _ session: GatewayToken, _ answer: RegisterAnswer, now: Instant, into actions: inout [ShardAction]
    ) {
        guard let device = sessions[session]?.machine.device else { return }
        var mark: UInt64?
        if case .value(let value) = answer {
            mark = GatewayMachine.account(in: value)?.tokenMark(of: device)
            // The owners tell removed devices themselves.
            guard let mark, mark != sessions[session]?.tokenMark else { return }
        }
        step(session, now: now, into: &actions) { machine, output in
            if mark == nil {
                // The token may have been changed to lock out exactly this connection, so it is closed to be safe.
                machine.expel(
                    .unavailable, .init(.unavailable, "the token could not be checked: connect again"),
                    into: &output)
            } else {
                machine.expel(
                    .unauthenticated, .init(.unauthenticated, "the device has a new token: log in"), into: &output)
            }
        }
    }

    /// Notes a device's connection in its account. The account is changed at most once a day for this, or when another
    /// device has been idle for too long.
    private mutating func visited(
        _ account: Account, by device: DeviceID, now: Instant, into actions: inout [ShardAction]
    ) -> Account {
        guard deviceIdleDays > 0 else { return account }
        var visited = account
        let time: WallTime = visitTime(now: now)
        let lost: Restoration? = restoration(of: Address(account.name))
        let rewoundAt: WallTime = min(lost?.isRewind == true ? lost?.restoredAt ?? 0 : 0, time)
        visited.renewVisits(at: rewoundAt)
        visited.visit(by: device, wallTime: time, idleDays: deviceIdleDays)
        guard visited != account else { return account }
        let change = AccountChange.visit(device, wallTime: time, idleDays: deviceIdleDays, afterRewindAt: rewoundAt)
        propose(.account(change), key: Address(account.name), for: .nobody, now: now, into: &actions)
        return visited
    }

    static let disabledText = "the account is disabled: contact the operator of this service"

    /// Whether to tell the client that the account is disabled. Only clients with a valid token of a device learn this.
    private static func isDisabled(_ value: [UInt8], _ token: AccessToken) -> Bool {
        guard let account = account(in: value) else { return false }
        return account.state == .disabled && account.isToken(token)
    }

    static func account(in value: [UInt8]) -> Account? {
        guard !value.isEmpty else { return nil }
        do throws(ByteReaderError) {
            return try Account(decoding: value)
        } catch {
            return nil
        }
    }
}
