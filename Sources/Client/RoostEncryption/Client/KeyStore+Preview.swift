import RoostCore

extension KeyStore {
    /// Decrypts messages on a copy of the keys. `shown` is their author's chain from entry 0 on.
    public func preview(_ messages: [Incoming], keys shown: KeysAnswer, now: WallTime) -> [EncryptedSession.Message] {
        var copy: KeyStore = self
        return messages.compactMap { incoming in
            do throws(Refused) {
                try copy.append(Array(shown.entries.dropFirst(copy[shown.user].chain.entries.count)), to: shown.user)
                let opened: Opened = try copy.open(
                    incoming.body, route: incoming.route, lifetimeSeconds: incoming.lifetimeSeconds, now: now)
                return opened.content.isControl
                    ? nil : EncryptedSession.Message(id: opened.id, place: incoming.place, content: opened.content)
            } catch {
                return nil  // It is repaired when it is delivered.
            }
        }
    }
}
