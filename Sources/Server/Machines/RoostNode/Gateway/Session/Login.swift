import RoostCore
import RoostFrames
import RoostMessages
import RoostRegisters
import RoostRing
import RoostSession

/// The check of a session's token against its account.
package struct Login {
    static let disabled = ErrorFrame(.accountDisabled, "the account is disabled: contact the operator of this service")
    private static let restoring: ErrorFrame = .init(.unavailable, "the server is being restored: try again later")

    /// Notes the device's connection. The account is changed at most once a day for this, or when another device has
    /// been idle for too long.
    private(set) var visit: AccountChange?
    private let session: GatewayToken
    private let token: AccessToken
    private let answer: RegisterAnswer
    private let idleDays: Int
    private let stored: Account?
    /// The account after the visit.
    private var account: Account?

    package init(
        of session: GatewayToken, with token: AccessToken, _ answer: RegisterAnswer, idleDays: Int, _ view: GatewayView,
        now: Instant
    ) {
        (self.session, self.token, self.answer, self.idleDays) = (session, token, answer, idleDays)
        stored = answer.decided.flatMap(Account.init(stored:))
        account = stored
        guard idleDays > 0, stored?.allows(token) == true, !view.isRestoring(for: Address(token.user)) else { return }
        let time: WallTime = view.clock.visitTime(now: now)
        let rewoundAt: WallTime = min(view.rewind(of: Address(token.user))?.restoredAt ?? 0, time)
        account?.renewVisits(at: rewoundAt)
        account?.visit(by: token.device, wallTime: time, idleDays: idleDays)
        if account != stored {
            visit = .visit(token.device, wallTime: time, idleDays: idleDays, afterRewindAt: rewoundAt)
        }
    }

    /// Welcomes the session, or refuses it.
    package func admit(_ state: inout GatewaySession, _ view: GatewayView, into output: inout [SessionAction]) {
        // The connection may be older than the restore, which has not written all devices and removals yet.
        guard !view.isRestoring(for: Address(token.user)) else {
            return state.machine.refused(Login.restoring, into: &output)
        }
        guard let stored, let account, account.allows(token) else {
            return state.machine.refused(refusal, into: &output)
        }
        let (user, privacy) = (Address(token.user), stored.profile.privacy)
        state.privacy = .init(.init(sharesReads: privacy.readReceipts, isOpen: privacy.presence == .everyone))
        state.tokenMark = stored.tokenMark(of: token.device) ?? 0
        state.batches.devicesChanged(count: stored.devices.count)
        let addedAt = account.devices.first { $0.id == token.device }?.addedAt ?? 0
        let restoration = view.restoration(of: user).flatMap { addedAt < $0.restoredAt ? $0 : nil }
        state.machine.authenticated(
            user: user, device: token.device, ownDevices: account.devices.map(\.id), nodes: view.nodesToTell(session),
            endingDevices: account.endingDevices(idleDays: idleDays),
            hasLargeGroups: view.ring.map { $0.clusterVersion >= EpochRecord.scaleVersion } ?? false,
            backupAt: restoration?.backupAt ?? 0, restoredAt: restoration?.restoredAt ?? 0,
            lostTimes: view.ring?.lostTimes ?? [], into: &output)
    }

    private var refusal: ErrorFrame {
        switch answer {
        // Only clients with a valid token of a device learn that the account is disabled.
        case .value where stored?.state == .disabled && stored?.isToken(token) == true: Login.disabled
        // The token may be valid, and a client drops a token that is refused.
        case .value(let value) where stored == nil && !value.isEmpty:
            .init(.unavailable, "this node cannot read your account: tell the operator")
        case .value, .refused: .init(.unauthenticated, "the token is not valid: log in again")
        case .unavailable, .outcomeUnknown:
            .init(.unavailable, "this node cannot reach your account: connect to another node")
        }
    }
}
