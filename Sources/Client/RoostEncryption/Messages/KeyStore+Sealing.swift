import RoostCore

extension KeyStore {
    /// An encrypted message.
    public struct Sealed: Equatable, Sendable {
        /// The name of the message.
        public let id: MessageID
        /// The bytes to send. A retry sends the same ones.
        public let body: [UInt8]
        /// The chains that this device knew.
        public let view: ChainView
        /// The devices that can read the message.
        public let readers: [Reader]
        let seed: PayloadSeed
    }

    /// The devices that have to read a message: all of the recipient and the other ones of this account.
    public func readers(of user: UserName) -> [Reader] {
        Set([user, own.user]).flatMap { user in
            self[user].chain.readers.map { Reader(user: user, device: $0.id) }
        }.filter { !isOwn($0) }.sorted()
    }

    /// `only` limits them to some devices of the recipient.
    func readers(of user: UserName, only: [DeviceID]?) -> [Reader] {
        readers(of: user).filter { reader in only.map { reader.user == user && $0.contains(reader.device) } ?? true }
    }

    func lacksSession(with reader: Reader, now: WallTime) -> Bool {
        self[reader.user].sessions(with: reader.device).toSend(now: now) == nil
    }

    func party(_ reader: Reader) throws(Refused) -> DeviceParty {
        let keys = try self[reader.user].chain.writerKeys(of: reader.device)
        return DeviceParty(user: reader.user, device: reader.device, keys: keys)
    }

    private func isOwn(_ reader: Reader) -> Bool {
        reader.user == own.user && reader.device == own.device
    }

    /// Encrypts a message for all devices of a person, and for the other devices of this account.
    ///
    /// A device without a session and without a prekey is left out. If that leaves none of the recipient's devices, the
    /// message has to wait: `prekey`.
    ///
    /// - Parameters:
    ///   - content: JSON, see ``Content/json()``.
    ///   - user: the recipient.
    ///   - only: if set, write only to these devices of the recipient.
    ///   - renews: begin new sessions. Do this each week, with an empty message.
    ///   - published: the prekeys from the server.
    ///   - now: the current time.
    ///   - random: the source of new keys.
    /// - Returns: The body, and the devices that can read it.
    /// - Throws: The reason why it cannot be written.
    public mutating func seal(
        _ content: [UInt8], to user: UserName, only: [DeviceID]? = nil, renews: Bool = false,
        prekeys published: [Reader: [UInt8]] = [:], now: WallTime, random: inout some Randomness
    ) throws(Refused) -> Sealed {
        let wanted = readers(of: user, only: only)
        var checked: [Reader: CheckedPrekey] = [:]
        for reader in wanted where renews || lacksSession(with: reader, now: now) {
            if let bytes = published[reader] { checked[reader] = try CheckedPrekey(bytes, of: try party(reader)) }
        }
        return try seal(
            content, to: Address(user), view: ChainView(of: ownChain, self[user].chain), for: wanted, renews: renews,
            prekeys: checked, now: now, random: &random)
    }

    /// Encrypts a message to a person or a group, with a slot for each device that has a session or a prekey.
    mutating func seal(
        _ content: [UInt8], to address: Address, view: ChainView, for wanted: [Reader], renews: Bool,
        prekeys: [Reader: CheckedPrekey], divides: Bool = false, seed: PayloadSeed? = nil, now: WallTime,
        random: inout some Randomness
    ) throws(Refused) -> Sealed {
        var next = self
        var seed: PayloadSeed = seed ?? PayloadSeed(view: view, random: &random)
        let route = Route(from: own.user, device: own.device, to: address)
        let payload = seed.payload(content, route: route, current: view)
        var slots: [KeySlot] = []
        var readers: [Reader] = []
        for reader in wanted {
            var session = renews ? nil : self[reader.user].sessions(with: reader.device).toSend(now: now)
            if session == nil {
                session = try next.begin(with: reader, prekeys[reader], now: now, random: &random)
            }
            guard var session else { continue }
            let (header, messageKey) = try session.ratchet.next(random: &random)
            slots.append(
                KeySlot(
                    for: reader.device, session: session.id, opening: session.opening, header: header,
                    messageKey: messageKey, payload: payload, payloadKey: seed.key))
            next[reader.user].change(reader.device) { $0.change(session) }
            readers.append(reader)
        }
        guard readers.contains(where: { address.isGroup || $0.user == address.user }) else {
            throw Refused(.prekey, "no device of \(address) has a prekey yet")
        }
        let body =
            divides
            ? try DividedBody(slots: slots, for: readers, payload: payload).bytes
            : try PersonBody(slots: slots, payload: payload).bytes
        self = next
        return Sealed(id: MessageID(ofPayload: payload), body: body, view: view, readers: readers, seed: seed)
    }

    /// `nil` if the device has no prekey.
    private mutating func begin(
        with reader: Reader, _ prekey: CheckedPrekey?, now: WallTime, random: inout some Randomness
    ) throws(Refused) -> DeviceSession? {
        guard let prekey else { return nil }
        let handshake = try Handshake(from: own, to: try party(reader), prekey, random: &random)
        let session = DeviceSession(handshake, begunAt: now)
        self[reader.user].change(reader.device) { $0.use(session, now: now) }
        return session
    }
}
