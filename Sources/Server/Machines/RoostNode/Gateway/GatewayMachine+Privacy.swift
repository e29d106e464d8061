import RoostCore
import RoostFrames
import RoostMessages
import RoostRegisters
import RoostServerCore

/// Reads a user's privacy settings for ``SessionPrivacy``: first the account, then the lists of people.
extension GatewayMachine {
    /// Handles an owner's view of the settings.
    mutating func settingsHinted(
        _ session: GatewayToken, _ hint: SessionPrivacy.Settings, now: Instant, into actions: inout [ShardAction]
    ) {
        guard let user = sessions.user(of: session), sessions[session]?.privacy.hinted(hint) == true else { return }
        read(user, for: .settings(session), now: now, into: &actions)
    }

    mutating func accountRead(
        for session: GatewayToken, _ answer: RegisterAnswer, now: Instant, into actions: inout [ShardAction]
    ) {
        guard case .value(let value) = answer, let people = sessions.user(of: session)?.people else {
            return settingsRead(nil, for: session, now: now, into: &actions)
        }
        let privacy = GatewayMachine.account(in: value)?.profile.privacy
        let settings = SessionPrivacy.Settings(
            sharesReads: privacy?.readReceipts ?? false,
            isOpen: privacy?.presence == .everyone && privacy?.firstMessages == .everyone)
        guard settings.isOpen else { return settingsRead(settings, for: session, now: now, into: &actions) }
        sessions[session]?.privacy.accountRead(sharesReads: settings.sharesReads)
        read(people, for: .people(session, settings), now: now, into: &actions)
    }

    mutating func peopleRead(
        for session: GatewayToken, _ settings: SessionPrivacy.Settings, _ answer: RegisterAnswer, now: Instant,
        into actions: inout [ShardAction]
    ) {
        guard case .value(let value) = answer else { return settingsRead(nil, for: session, now: now, into: &actions) }
        var settings = settings
        settings.isOpen = People(stored: value)?.refusesNobody == true
        settingsRead(settings, for: session, now: now, into: &actions)
    }

    private mutating func settingsRead(
        _ decided: SessionPrivacy.Settings?, for session: GatewayToken, now: Instant, into actions: inout [ShardAction]
    ) {
        guard let user = sessions.user(of: session), let index = sessions.index(forKey: session) else { return }
        let wasOpen = sessions.values[index].privacy.settings.isOpen
        if sessions.values[index].privacy.read(decided) {
            read(user, for: .settings(session), now: now, into: &actions)
        } else if !wasOpen, decided?.isOpen == true {
            reportWithheld(by: sessions.values[index], into: &actions)
        }
    }
}
