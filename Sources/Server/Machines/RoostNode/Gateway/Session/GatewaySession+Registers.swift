import RoostCore
import RoostFrames
import RoostRegisters
import RoostServerCore
import RoostSession

/// What a session makes of the registers that it has read.
extension GatewaySession {
    mutating func answered(
        _ read: SessionRead, _ answer: RegisterAnswer, _ view: GatewayView, now: Instant,
        into output: inout [SessionAction]
    ) -> SessionNeed? {
        guard let user = machine.user else { return nil }
        switch read {
        case .settings:
            guard let value = answer.decided, let people = user.people else { return settingsRead(nil, of: user) }
            let stored = Account(stored: value)?.profile.privacy
            let settings = SessionPrivacy.Settings(
                sharesReads: stored?.readReceipts ?? false,
                isOpen: stored?.presence == .everyone && stored?.firstMessages == .everyone)
            guard settings.isOpen else { return settingsRead(settings, of: user) }
            privacy.accountRead(sharesReads: settings.sharesReads)
            return .read(people, .people(settings))
        case .people(var settings):
            guard let value = answer.decided else { return settingsRead(nil, of: user) }
            settings.isOpen = People(stored: value)?.refusesNobody == true
            return settingsRead(settings, of: user)
        case .token:
            guard let value = answer.decided else {
                // The token may have been changed to lock out exactly this connection, so it is closed to be safe.
                machine.expel(.init(.unavailable, "the token could not be checked: connect again"), into: &output)
                return nil
            }
            // The owners tell removed devices themselves.
            if let mark = Account(stored: value)?.tokenMark(of: machine.device), mark != tokenMark {
                machine.expel(.init(.unauthenticated, "the device has a new token: log in"), into: &output)
            }
            return nil
        case .acceptance(let other):
            // After a refusal the lists are full, so the settings decide.
            if case .refused = answer { return nil }
            guard let value = answer.decided else { return .accept(other) }
            guard let name = other.user, let key = user.people, let people = People(stored: value),
                people.accepted.time(of: name) == nil
            else { return nil }
            return .change(key, .people(.accept(name, at: view.clock.wallTime)), read)
        case .sender(let key, let query):
            let purpose: GatewayCall.Purpose = query.map { .queryHeld(id: $0, key) } ?? .open(key)
            guard let value = answer.decided else {
                let text = "this node cannot reach the group: try again, here or through another node"
                return failed(purpose, .init(.unavailable, text), now: now, into: &output)
            }
            if let group = Group(stored: value), group.contains(user) {
                batches.note(group.version, of: key.to)
                return .ask(purpose)
            }
            guard query == nil, machine.hasRetries(on: key) else {
                return failed(
                    purpose, .init(.notAMember, "you are not in the group \(key.to)"), now: now, into: &output)
            }
            let removal: SessionRead = .removal(key, deadline: now + GatewayMachine.operationDeadline)
            return answered(removal, answer, view, now: now, into: &output)
        case .removal(let key, let deadline):
            // An owner of the group may hold the messages, and the sequencer may still place them ahead of the removal.
            // Once the removal is published, a majority knows which messages it has placed, and it places no others.
            if let value = answer.decided {
                let memberships = Group(stored: value)?.members.filter { $0.address == user } ?? []
                if memberships.isEmpty { return .ask(.ordered(key)) }
                if now < deadline, !memberships.contains(where: \.isPresent) { return .readLater(key.to, read) }
            }
            return .fail(key, "the members of the group are changing: resend the message as a retry")
        }
    }

    private mutating func settingsRead(_ decided: SessionPrivacy.Settings?, of user: Address) -> SessionNeed? {
        let wasOpen: Bool = privacy.settings.isOpen
        if privacy.read(decided) { return .read(user, .settings) }
        return !wasOpen && decided?.isOpen == true ? .reportWithheld : nil
    }
}
