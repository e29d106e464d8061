import RoostCore
import RoostEncryption
import RoostFrames

/// What the person does. Everything works without a connection, and goes on when there is one.
extension DeviceMachine {
    // MARK: Messages

    /// Writes a message to a user or a group. Add it to the history in the transaction of the next step, before the
    /// step's own changes. It waits for the person if the user's name was given out again after `knownSince`.
    ///
    /// - Returns: Its id in later changes; `nil` if too many messages wait.
    /// - Throws: `format` if the message or its lifetime is too long.
    public mutating func compose(
        _ content: Content, to address: Address, knownSince: WallTime? = nil, now: Time
    ) throws(Refused) -> DraftID? {
        advance(to: now)
        if let user = address.user, let knownSince { encryption.meet(user, at: knownSince) }
        // A new device of a blocked person cannot ask for what it cannot read.
        if let user = address.user, blockedTimes.contains(user.text, at: .max) { refreshKeys(of: user) }
        guard let draft = try encryption.compose(content, to: address, now: wall, random: &random) else { return nil }
        perform(draft.actions)
        return draft.id
    }

    /// Writes a control message to one other device of the account. It is dropped if that has no keys.
    public mutating func tell(_ device: DeviceID, _ content: Content, now: Time) throws(Refused) {
        advance(to: now)
        let own: Address = Address(encryption.user)
        perform(try encryption.compose(content, to: own, only: [device], now: wall, random: &random)?.actions ?? [])
    }

    /// Takes back a draft. Returns `false` if it may have left the device.
    public mutating func withdraw(_ draft: DraftID, evenIfUnconfirmed: Bool = false) -> Bool {
        guard let actions = encryption.withdraw(draft, evenIfUnconfirmed: evenIfUnconfirmed) else { return false }
        perform(actions)
        return true
    }

    /// A message has disappeared or was deleted: deletes the copy that is kept for repairs, and stops asking for it.
    public mutating func forget(_ message: MessageID) {
        perform(encryption.forget(message))
    }

    /// The person has seen a stream up to this message. Its author and the person's other devices are told.
    public mutating func markRead(upTo message: Incoming.Delivery) {
        let limit = readLimit(for: message)
        withSession { session, _, actions in
            session.markRead(from: message.from, message.key, upTo: limit, into: &actions)
        }
    }

    /// A read mark stops before a message that is not opened yet: its author would see `read` as soon as it is.
    public func readLimit(for mark: Incoming.Delivery) -> StreamNumber {
        let unopened = encryption.unopened { $0.from == mark.from && $0.key == mark.key }.filter { !isSeen($0.place) }
        return unopened.map(\.place.delivery.number.previous).reduce(mark.number, min)
    }

    /// Sets the people and groups on the screen.
    public mutating func watch(_ shown: [Address]) {
        withSession { session, _, actions in session.watch(shown, into: &actions) }
    }

    /// The person is typing or recording. Can be called for every key.
    public mutating func type(to address: Address, isRecording: Bool = false, now: Time) {
        advance(to: now)
        withSession { $0.type(to: address, isRecording: isRecording, now: $1, into: &$2) }
    }

    // MARK: People

    /// Decrypts the first messages of a message request, with the sender's keys from entry 0 on. It changes nothing, so
    /// the messages open again when they are delivered.
    public func preview(_ messages: [ServerFrame.Message], keys: KeysAnswer) -> [EncryptedSession.Message] {
        let all: [Incoming] = messages.compactMap { Incoming($0, to: encryption.user) }
        return encryption.keys.preview(all.filter { !blockedTimes.refuses($0) }, keys: keys, now: wall)
    }

    /// Fetches the chain of an account, for its safety number or its devices. It is there when
    /// `encryption.isFetching(user)` is false again. Needs a connection.
    public mutating func refreshKeys(of user: UserName) {
        perform(encryption.refreshKeys(of: user))
    }

    /// The person has accepted somebody's message request, or made them a contact.
    public mutating func accept(_ user: UserName) {
        perform(encryption.accept(user))
    }

    /// The person has compared the safety numbers, or takes that back.
    public mutating func verify(_ user: UserName, isVerified: Bool = true) {
        if isVerified { noteAgreement(to: user) }
        perform(encryption.verify(user, isVerified: isVerified))
    }

    private mutating func noteAgreement(to user: UserName) {
        guard encryption.awaitsIdentity(of: user) else { return }
        step.history.append(.identityAccepted(user, groups: encryption.groups(with: user)))
    }

    /// The person wants to write in spite of the notice `newIdentity`, `chainsDiffer` or `membersUnconfirmed`.
    public mutating func agree(to address: Address, now: Time) {
        advance(to: now)
        if let user = address.user {
            noteAgreement(to: user)
            perform(encryption.agree(to: user, now: wall, random: &random))
        } else {
            perform(encryption.agree(toMembersOf: address, now: wall, random: &random))
        }
    }

    // MARK: A restored server

    /// Confirms this device's member list to the others in a group.
    public mutating func confirmMembers(of group: Address, now: Time) {
        advance(to: now)
        perform(encryption.confirmMembers(of: group, now: wall, random: &random))
    }

    /// The nodes may have lost these messages. Call it before their `welcome` is passed on, so that no retry overtakes.
    public mutating func sendAgain(_ messages: Set<MessageID>, behind turns: [SecondTurn] = []) {
        let (recipients, actions) = encryption.sendAgain(messages, behind: turns)
        session.state.outbound.removeAll { Address($0.to).map(recipients.contains) == true }
        perform(actions)
    }

    /// The nodes have lost what the person has read. Call it before `drained`, which repeats the marks.
    public mutating func repeatReads() {
        // Each costs a question, of which a connection may ask 512 at once.
        for index in session.state.inbound.indices.suffix(256) { session.state.inbound[index].readConfirmedUpTo = 0 }
    }

    // MARK: Devices

    /// Offers this new device to the others of the account. Show the code at the notice `linkOffered`. Linking ends
    /// with `listed`, `linkExpired` or `linkForged`; until then the code stays the same.
    public mutating func startLinking(now: Time) -> LinkCode {
        advance(to: now)
        let started = encryption.startLinking(now: wall, random: &random)
        perform(started.actions)
        return started.code
    }

    /// Adds the device that shows this code. Ends with the notice `changeEnded`.
    public mutating func addDevice(code: LinkCode) throws(EncryptedSession.ChangeFailure) {
        perform(try encryption.addDevice(code: code))
    }

    /// Removes a device, or this one to log out. Ends with the notice `changeEnded`.
    public mutating func removeDevice(_ device: DeviceID) throws(EncryptedSession.ChangeFailure) {
        perform(try encryption.removeDevice(device))
    }

    /// The recovery code has added this device to the chain. `trust` comes from the backups.
    public mutating func recover(with code: RecoveryKeys, trust: [Content], now: Time) {
        advance(to: now)
        perform(encryption.recover(with: code, trust: trust, now: wall))
    }

    /// Takes the blocks that a recovery has brought. Copies that they refuse may wait here already.
    public mutating func recover(blocks: BlockTimes) {
        blockedTimes = blocks
        for incoming in encryption.unreadMessages where blocks.refuses(incoming) {
            perform(encryption.forget(arrival: incoming))
            guard let id = incoming.id, !incoming.isControl else { continue }
            // Only a listed device has a line for it.
            if encryption.isListed { step.history.append(.lost(incoming.place, id)) }
            report(id, at: incoming.place, as: .lost)
        }
    }

    /// Begins a new chain with this unlinked device, because all others are lost. Ends with the notice `changeEnded`.
    public mutating func beginIdentity() throws(EncryptedSession.ChangeFailure) {
        perform(try encryption.beginIdentity())
    }
}
