import RoostCore

extension EncryptedSession {
    /// What the shell must do, in this order.
    ///
    /// Everything up to ``save(_:)`` belongs to one transaction. Otherwise a restart could use a key twice or lose a
    /// message. The actions after it are requests to the nodes: a restart may forget them.
    public enum Action: Equatable, Sendable {
        /// Give this message a number, and send it after the transaction.
        case post(Post)
        /// Nothing has to be sent: this is a note to oneself, and there is no other device.
        case completedLocally(DraftID, MessageID)
        /// A message cannot be sent again, because its readers have changed.
        case notSentAgain(MessageID, Address)
        /// A message that is sent again has not taken its number. Another one may get it.
        case unplaced(MessageID)
        /// A draft will never be sent: its recipient does not exist, or this person is not in the group.
        case undeliverable(DraftID, to: Address)
        /// Show this message and keep it. Ignore it if the history has a message with this id.
        case show(Message)
        /// Show "waiting for this message" in its place.
        case waiting(Incoming.Place, MessageID)
        /// The same for a message that came before this device was linked, unless the person has seen it elsewhere.
        case waitedForLink(Incoming.Place, MessageID)
        /// Show "could not be read: ask the sender to send it again" in its place, for good.
        case lost(Incoming.Place, MessageID)
        /// Tell the person.
        case notice(Notice)
        /// Save these records, and end the transaction.
        case save([SessionRecord])
        /// Ask the nodes, and pass the outcome to ``EncryptedSession/answered(_:with:now:random:)``.
        case request(Request)
    }

    /// Names a message of this device until it is `sent`.
    public typealias DraftID = UInt64

    /// An encrypted message for the nodes.
    public struct Post: Equatable, Sendable {
        /// The message's draft.
        public let id: DraftID
        /// The name of the message in the histories of all readers.
        public let message: MessageID
        /// The recipient: a user or a group.
        public let to: Address
        /// The bytes to send.
        public let body: [UInt8]
        /// Whether to send it with `kind: CONTROL`.
        public let isControl: Bool
        /// After how many seconds the message disappears; 0 for never.
        public let lifetimeSeconds: UInt32
        /// How many entries this device knows of its own chain, for `seen`; 0 if the body is not encrypted.
        public let seenOwn: UInt32
        /// How many entries it knows of the recipient's chain, or the version of the group's member list.
        public let seenOther: UInt32
    }

    /// A message that was decrypted.
    public struct Message: Equatable, Sendable {
        /// The name of the message in the histories of all readers.
        public let id: MessageID
        /// Its place in the sender's stream.
        public let place: Incoming.Place
        /// What it says.
        public let content: Content
    }

    /// What a person must know.
    public enum Notice: Equatable, Sendable {
        /// The server withholds devices of a contact, or shows other ones to other people. Nothing is sent to the
        /// contact until the chains agree, or the person decides so.
        case chainsDiffer(UserName)
        /// Another chain of a contact has replaced the stored one. It undoes no removal that this device has seen.
        case chainReplaced(UserName)
        /// A contact has a new identity. If the old one was verified, or if the server has gone back, nothing is sent
        /// until the person agrees.
        case newIdentity(UserName, mustAgree: Bool)
        /// A contact has no keys yet, so messages wait.
        case hasNoKeys(UserName)
        /// The server has added people to a group by itself. They get no keys.
        case strangers(Address, [UserName])
        /// Nobody who is trusted has confirmed the members of a group yet. Until then, or until the person agrees, this
        /// device says nothing there.
        case membersUnconfirmed(Address)
        /// A restore of the server has undone changes of a member list.
        case membersRestored(known: MembersAnswer, restored: MembersAnswer)
        /// Another device says that a restore has brought removed people back into a group.
        case membersReturned(Address, [UserName])
        /// Messages go again to a group, but not to these former members.
        case readersLeft(Address, [UserName])
        /// The server shows the author of a message other members of the group, or other devices.
        case membersDiffer(Address, UserName)
        /// A device was added to this account. Offer "Remove" beside it.
        case deviceAdded(DeviceID)
        /// Another device must add this one before it can read and write.
        case mustBeLinked
        /// The nodes have this device's request to be linked: the person can type its code on another device.
        case linkOffered
        /// No device has answered the code in time.
        case linkExpired
        /// This device is in the chain and has published its first prekey: it can read and write.
        case listed
        /// A change of this account's devices that the person asked for is complete, or has failed.
        case changeEnded(ChangeFailure?)
        /// This device's database or the server was restored from a backup. Messages of the time since may be missing.
        case restoredFromBackup
        /// The server has lost entries of this account's chain and refuses to take them again, for this reason.
        case chainNotRestored(String)
        /// The server shows another chain than the device that the person holds. This device stays unlinked.
        case linkForged
        /// Another device has removed this one, or the account has a new identity.
        case removed
    }
}
