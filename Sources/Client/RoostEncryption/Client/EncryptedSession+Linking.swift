import RoostCore

/// How a new device comes to trust its account's chain.
extension EncryptedSession {
    /// Makes the code that this new device shows to the person.
    public mutating func startLinking(
        now: WallTime, random: inout some Randomness
    ) -> (code: LinkCode, actions: [Action]) {
        let started: Linking = link.poll.start(after: linking, keys, now: now, random: &random)
        linking = started
        continueLinking(now: now)
        return (started.code, finish())
    }

    mutating func continueLinking(now: WallTime) {
        guard let linking, link.isOnline, !isListed, let request = link.poll.next(for: linking, keys, now: now) else {
            return
        }
        ask(request)
    }

    mutating func linkAnswered(_ answer: Answer, now: WallTime) {
        guard let asked = linking else { return }
        switch link.poll.take(answer, for: asked, keys, now: now) {
        case .waits: break
        case .offered: tell(.linkOffered)
        case .answered(let tag):
            linking?.answer = tag
            fetchKeys(of: user)
        case .ended(let kept):
            linking = kept
            tell(.linkExpired)
        }
    }

    /// Trusts a chain that this device has begun, or that a device with the code has confirmed. The server could have
    /// made any other.
    mutating func checkOwnChain(now: WallTime) {
        let chain = keys.ownChain
        guard !isListed else { return }
        guard chain.index(removing: keys.own.device) == nil, !isVerified(user) else { return tell(.removed) }
        let index = keys.isAdded ? chain.index(adding: keys.own.device) : nil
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
        showEarlyMessages(wasLeftOut: link.poll.wasAway(now: now))
    }
}
