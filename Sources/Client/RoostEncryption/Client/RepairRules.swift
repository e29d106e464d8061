import RoostCore

/// Whom a device may ask for a message, and what it answers.
struct RepairRules {
    let session: EncryptedSession

    /// A question to an identity that is not accepted yet would be dropped, and the next one comes an hour later.
    func canAsk(_ author: UserName) -> Bool {
        let lacksChain: Bool = session.keys[author].chain.entries.isEmpty && session.isFetching(author)
        return session.people[author]?.isUndecided != true && !lacksChain
    }

    /// A question outside a group must not let its author in, or a name's next holder. `nil` if ``Openness`` decides.
    func mayWrite(to author: RepairPeer, about place: Incoming.Place) -> Bool? {
        guard author.group != place.to.ifGroup, place.from != session.user else { return true }
        let person: PersonState = session.people[place.from] ?? PersonState()
        guard place.sentAt >= person.holder.releasedAt else { return false }
        return person.isAccepted && person.talkedAt >= person.holder.releasedAt ? true : nil
    }

    /// If the device was removed, another one of the account may have the messages.
    func devices(for writer: Reader) -> [DeviceID] {
        let listed: [DeviceID] = session.keys[writer.user].chain.readers.map(\.id).filter {
            writer.user != session.user || $0 != session.keys.own.device
        }
        return listed.isEmpty || listed.contains(writer.device) ? [writer.device] : listed
    }

    /// A stranger gets no `gone`: an answer would accept them, and show that this device is online.
    func answer(for id: MessageID, to peer: RepairPeer) -> Content? {
        let (reader, keys): (UserName, KeyStore) = (peer.reader.user, session.keys)
        let releasedAt: WallTime = session.people[reader]?.holder.releasedAt ?? 0
        let copy: SentCopy? = session.copies.all.first {
            $0.message == id && peer.wasAddressed($0.readers, in: $0.to, keys)
                && $0.source?.storedAt ?? .highest >= releasedAt
        }
        let draft: Draft? = session.drafts.first {
            $0.posted?.message == id && peer.wasAddressed($0.posted?.readers ?? [], in: $0.to, keys)
        }
        let content: SecretBytes? = copy?.content ?? draft?.content
        guard content != nil || peer.group != nil || reader == session.user || session.hasAccepted(reader) else {
            return nil
        }
        return .resent(id, ifItFits: content, to: copy?.to ?? draft?.to)
    }
}
