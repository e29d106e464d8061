import RoostCore
import RoostFrames
import RoostMessages
import RoostRing
import RoostServerCore
import RoostSession

/// Presence and typing on the gateway side.
extension GatewayMachine {
    // MARK: Watching

    var awaitsVisibility: Bool { watchers.awaitsReply }

    mutating func showPresence(
        _ report: PresenceMessage.Report, source: NodeID, now: Instant, into actions: inout [ShardAction]
    ) {
        watchers.handed(report, source: source, sessions: sessions, now: now, into: &actions)
    }

    mutating func visibilityKnown(
        of user: Address, rule: UInt64, _ permissions: [PresenceMessage.Visibility], now: Instant,
        into actions: inout [ShardAction]
    ) {
        watchers.visibility(user, rule: rule, permissions, sessions: sessions, now: now, into: &actions)
    }

    mutating func askVisibilityAgain(now: Instant, into actions: inout [ShardAction]) {
        watchers.tick(sessions: sessions, now: now, into: &actions)
    }

    // MARK: Typing

    /// Reports that a session's user is typing.
    func sendTyping(
        to: Address, isRecording: Bool, by user: Address, now: Instant, into actions: inout [ShardAction]
    ) {
        send(TypingNotice(from: user, to: to, isRecording: isRecording, stamp: now), into: &actions)
    }

    /// Sends a notice to one owner of its recipient.
    func send(_ notice: TypingNotice, into actions: inout [ShardAction]) {
        guard let ring else { return }
        let slot = slot(of: notice.to, in: ring)
        let owner = routes(in: ring).preferredOwner(of: slot)
        let message = PresenceMessage.typing(slot: slot, version: ring.version(of: slot), notice)
        actions.append(.send(owner, .presence(message)))
    }

    /// Forwards a typing notice to a session of its recipient. `age` is the notice's age.
    mutating func typed(
        _ token: GatewayToken, slot: Slot, _ notice: TypingNotice, age: TimeSpan, by owner: NodeID,
        into actions: inout [ShardAction]
    ) {
        guard isKnown(token, slot: slot, owner: owner, into: &actions), age < Limits.typingLifetime,
            let machine = sessions[token]?.machine, machine.isAuthenticated, machine.user == notice.to
        else { return }
        let left = (Limits.typingLifetime.nanoseconds - age.nanoseconds) / 1_000_000
        guard left > 0 else { return }
        let frame = ServerFrame.Typing(
            from: notice.from, group: notice.group, isRecording: notice.isRecording, milliseconds: UInt32(left))
        actions.append(.frame(token, .typing(frame)))
    }
}
