import RoostCore

extension KeyStore {
    /// A decrypted message.
    public struct Opened: Equatable, Sendable {
        /// The name of the message. Drop a message whose id you have seen before.
        public let id: MessageID
        /// What it says.
        public let content: Content
        /// The chains, or the chain and the list, that the sender knew.
        public let view: ChainView
        /// How they compare with those that this device knows. If they are not the same, fetch what is missing and
        /// compare again.
        public let agreement: ChainView.Agreement
        /// Whether to write ``Content/answer`` to the sending device, so that it gets new keys or learns of our
        /// devices. Answer only people whom this person has written to or accepted, and at most once an hour.
        public let needsAnswer: Bool
    }

    private static let answerAfter: UInt32 = 100

    /// Decrypts a message to this person, or one that another device of this account has written to somebody, or one
    /// to single devices of a group.
    ///
    /// - Parameters:
    ///   - body: the bytes that arrived.
    ///   - route: as the server says.
    ///   - lifetimeSeconds: as the server says; 0 for no limit.
    ///   - hasWaited: the message had to wait for its chain. In a group, its author was a member at its place.
    ///   - now: the current time.
    /// - Returns: The message.
    /// - Throws: The reason for refusing it.
    public mutating func open(
        _ body: [UInt8], route: Route, lifetimeSeconds: UInt32 = 0, hasWaited: Bool = false, now: WallTime
    ) throws(Refused) -> Opened {
        let message = try PersonBody(body)
        guard let slot = message.slots.first(where: { $0.device == own.device }) else {
            throw Refused(.noSlot, "the message was not encrypted for this device")
        }
        let list: MemberList? = try route.to.isGroup ? self.list(admitting: route, hasWaited: hasWaited) : nil
        // A sender can put our slot into a message to somebody else.
        guard let recipient = list == nil ? route.to.user : own.user, route.from == own.user || recipient == own.user
        else {
            throw Refused(.tampered, "the message is for \(route.to)")
        }
        var contact = self[route.from]
        let keys = try contact.chain.writerKeys(of: route.device)
        let sender = DeviceParty(user: route.from, device: route.device, keys: keys)
        let sessions = contact.sessions(with: route.device)
        let known = sessions.session(slot.session)
        var session: DeviceSession
        if let known { session = known } else { session = try accept(slot, from: sender, now: now) }
        let messageKey = try session.ratchet.key(for: slot.header)
        let payloadKey = try slot.payloadKey(messageKey: messageKey, payload: message.payload)
        let payload = try Payload(opening: message.payload, key: payloadKey, route: route)
        let content = try Content(payload.content, lifetimeSeconds: lifetimeSeconds)

        // Nothing was changed until here, and nothing throws from here on.
        session.opening = nil
        session.lastRead = sessions.nextRead
        contact.change(route.device) { $0.use(session, now: now) }
        self[route.from] = contact
        if known == nil, let prekey = slot.prekey { prekeys.use(prekey, for: session.id) }
        let isBehind = route.from != own.user && Int(payload.view.other) < ownChain.entries.count
        let isTurnDue = slot.opening != nil || slot.header.number >= KeyStore.answerAfter
        return Opened(
            id: MessageID(ofPayload: message.payload), content: content, view: payload.view,
            agreement: list?.compare(payload.view, with: contact.chain)
                ?? payload.view.compare(with: contact.chain, self[recipient].chain),
            needsAnswer: isBehind || session.ratchet.sendChain == nil && isTurnDue)
    }

    private func accept(_ slot: KeySlot, from sender: DeviceParty, now: WallTime) throws(Refused) -> DeviceSession {
        guard let opening = slot.opening, let id = slot.prekey else {
            throw Refused(.session, "this session is unknown, and the message has no opening")
        }
        let handshake = try Handshake(from: sender, to: own, try prekeys.prekey(id), opening: opening)
        guard handshake.session == slot.session else {
            throw Refused(.tampered, "the opening belongs to another session")
        }
        return DeviceSession(handshake, begunAt: now)
    }
}

extension Content {
    /// Reads the content of a payload. Refuses it if the server has changed the lifetime: it must not be able to delete
    /// anything on a device.
    init(_ json: [UInt8], lifetimeSeconds: UInt32) throws(Refused) {
        self.init(json)
        switch self {
        case .text(_, let marks), .file(_, let marks):
            guard marks.lifetimeSeconds == lifetimeSeconds else {
                throw Refused(.tampered, "the server says another lifetime than the message")
            }
        default: break
        }
    }
}
