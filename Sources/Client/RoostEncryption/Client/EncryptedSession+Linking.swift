import RoostCore

/// How a new device comes to trust its account's chain.
extension EncryptedSession {
    /// The time between two questions for the old device's answer.
    private static let pollPause = TimeSpan.seconds(1)

    /// Makes the code that this new device shows to the person.
    public mutating func startLinking(
        now: WallTime, random: inout some Randomness
    ) -> (code: LinkCode, actions: [Action]) {
        let valid = linking.flatMap { $0.answer != nil || !$0.hasExpired(now: now) ? $0 : nil }
        let started = valid ?? Linking(code: LinkCode(random: &random), startedAt: now)
        linking = started
        (link.isOffered, link.pollAt) = (false, 0)
        continueLinking(now: now)
        return (started.code, finish())
    }

    mutating func continueLinking(now: WallTime) {
        guard let linking, linking.answer == nil, link.isOnline, !isListed, now >= link.pollAt else { return }
        link.pollAt = .highest
        let tag = linking.code.request(from: keys.own.party)
        ask(link.isOffered ? .fetchLink : .requestLink(keys: keys.own.keys.bytes, tag: tag))
    }

    mutating func linkAnswered(_ answer: Answer, now: WallTime) {
        guard let hasExpired = linking?.hasExpired(now: now) else { return }
        link.pollAt = now + EncryptedSession.pollPause
        switch answer {
        case .done:
            link.isOffered = true
            tell(.linkOffered)
        case .link(keys.own.device, _, _, let tag?):
            linking?.answer = tag
            fetchKeys(of: user)
        case .link(keys.own.device, _, _, nil) where !hasExpired, .unavailable, .refused("RATE_LIMITED", _): break
        default:
            linking = nil
            tell(.linkExpired)
        }
    }

    /// Trusts a chain that this device has begun, or that a device with the code has confirmed. The server could have
    /// made any other.
    mutating func checkOwnChain() {
        let chain = keys.ownChain
        guard !isListed else { return }
        guard chain.index(removing: keys.own.device) == nil, !isVerified(user) else { return tell(.removed) }
        let index = chain.keys(of: keys.own.device) == keys.own.keys ? chain.index(adding: keys.own.device) : nil
        if index != 0 {
            guard let code = linking?.code, let answer = linking?.answer else {
                if !link.hasReportedLinking { tell(.mustBeLinked) }
                link.hasReportedLinking = true
                return
            }
            guard let index, SecretBytes(answer) == SecretBytes(code.answer(to: chain.heads[index + 1])) else {
                linking = nil
                return tell(.linkForged)
            }
        }
        linking = nil
        changePerson(user) { $0.verifiedIdentity = chain.identity }
        showEarlyMessages()
    }
}

extension Linking {
    fileprivate func hasExpired(now: WallTime) -> Bool {
        now.since(startedAt) >= LinkCode.lifetime
    }
}
