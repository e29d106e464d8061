import Foundation

extension RoostClient {
    /// One entry of a conversation's history.
    ///
    /// Texts and names come from other people. Escape them before you write them to a terminal or into HTML.
    public struct Message: Identifiable, Equatable, Sendable {
        /// The content of a message.
        public enum Body: Codable, Equatable, Sendable {
            /// A text.
            case text(String)
            /// A file that can be downloaded.
            case file(File)
            /// The author has deleted the message.
            case deleted
            /// The message cannot be decrypted yet. The client asks the author's device for it.
            case waiting
            /// The message could not be decrypted. The person must ask the author to send it again.
            case unreadable
            /// The nodes have dropped this number of messages.
            case missing(count: UInt64)
            /// Later messages disappear after this time; never if it is 0.
            case lifetimeChanged(seconds: UInt32)
            /// The author has erased the conversation up to here.
            case erased
            /// The author has changed the group.
            case groupChanged(GroupChange)
            /// A newer app has made the message, or it came without encryption: see ``Message/isEncrypted``.
            case unknown
        }

        /// The progress of an own message. It goes back only if a lost message reaches its reader after all.
        public enum Status: Int, Codable, Comparable, Sendable {
            /// The message is safe on this device.
            case waiting
            /// A majority of the recipient's nodes have it on disk.
            case sent
            /// A device of the recipient has opened it. In a group: all members.
            case delivered
            /// The recipient has seen it. In a group: all members.
            case read
            /// Its lifetime ended before the recipient got it.
            case expired
            /// The nodes have refused it for good, or a reader will not get it: see ``Message/loss``.
            case failed

            /// Compares the progress.
            public static func < (left: Status, right: Status) -> Bool { left.rawValue < right.rawValue }
        }

        /// An entry that tells of something else than a message. Later releases may add more.
        public struct Note: RawRepresentable, Hashable, Sendable {
            /// The author has a new identity. The body is `unknown`.
            public static let newIdentity = Note(rawValue: "newIdentity")
            /// The server has lost changes of the author's devices, and its list counts now. The body is `unknown`.
            public static let devicesReplaced: Note = Note(rawValue: "devicesReplaced")
            /// A message has left the nodes before this device got it. The body is `missing`.
            public static let expired = Note(rawValue: "expired")
            /// A restore of the server has brought the author back into the group. The body is `unknown`.
            public static let memberReturned = Note(rawValue: "memberReturned")
            /// A restore of the server has taken the author out of the group. The body is `unknown`.
            public static let memberMissing = Note(rawValue: "memberMissing")
            /// A restore of the server may have undone removals that this device never saw. The body is `unknown`.
            public static let groupRestored: Note = Note(rawValue: "groupRestored")
            /// The author is no longer a member. Former members may lack own messages. The body is `unknown`.
            public static let readerLeft: Note = Note(rawValue: "readerLeft")
            /// The group is lost, or this user is out of it. Members may lack own messages. The body is `unknown`.
            public static let groupGone: Note = Note(rawValue: "groupGone")
            /// After a restore, devices that were away may lack own messages or changes. The body is `unknown`.
            public static let notSentAgain: Note = Note(rawValue: "notSentAgain")
            /// A block from elsewhere has dropped the author's messages that waited, if any. The body is `unknown`.
            public static let blocked: Note = Note(rawValue: "blocked")
            /// The author has a message of this account that the recovered backup lacked. The body is `unknown`.
            public static let backupOlder = Note(rawValue: "backupOlder")
            /// An own edit, deletion, reaction or vote has not reached all readers. The body is `unknown`.
            public static let changeLost: Note = Note(rawValue: "changeLost")
            /// A member has written where only admins may. The body is the text or the file: show it only on request.
            public static let notFromAdmin = Note(rawValue: "notFromAdmin")
            /// An admin of the group has deleted the message. The body is `deleted`.
            public static let deletedByAdmin: Note = Note(rawValue: "deletedByAdmin")

            /// The note's name.
            public let rawValue: String

            /// Creates a note.
            public init(rawValue: String) { self.rawValue = rawValue }
        }

        /// Names the message on this device only. Later messages have higher ids, and no id is used twice.
        public let id: Int64
        /// The other person's name, or the group's id.
        public let conversation: String
        /// The author's name.
        public let author: String
        /// The content, after all edits.
        public let body: Body
        /// When the nodes took the message, by their clocks. Before that, when it was written.
        public let time: Date
        /// The progress of an own message; `nil` for those of others.
        public let status: Status?
        /// Why the message has failed.
        public let failure: String?
        /// Whether it was written on this device.
        public let isFromThisDevice: Bool
        /// Whether the person has yet to see it.
        public let isUnread: Bool
        /// Whether the author has changed the text.
        public let isEdited: Bool
        /// Whether somebody else wrote the content first.
        public let isForwarded: Bool
        /// The message that this one answers, if the history has it.
        public let replyTo: Int64?
        /// The reactions, by the names of their authors.
        public let reactions: [String: String]
        /// How long the message stays after it was read, or an own one after it was sent; 0 for no limit.
        public let lifetimeSeconds: UInt32
        /// When the message disappears, by this device's clock; `nil` until its lifetime has begun.
        public let disappearsAt: Date?
        /// Who will not get an own message that was sent, and why.
        public let loss: Loss?
        /// What an entry means that is no message.
        public let note: Note?
        /// `false` if the server could have written it. Only a device from release 0.1 shows such a message's text.
        public internal(set) var isEncrypted = true

        /// Whether this account wrote it, on any device.
        public var isOwn: Bool { status != nil }

        /// The text. For other content, an English description.
        public var text: String {
            switch body {
            case .text(let text): text
            case .file(let file): file.name
            case .deleted where loss != nil && lifetimeSeconds > 0: "this message has disappeared"
            case .deleted where note == .deletedByAdmin: "this message was deleted by an admin"
            case .deleted: "this message was deleted"
            case .waiting: "waiting for this message"
            case .unreadable: "could not be read: ask \(author) to send it again"
            case .missing where note == .expired: "a message has expired or was left out before it came here"
            case .missing(let count): count == 1 ? "a message is missing" : "\(count) messages are missing"
            case .lifetimeChanged(0): "new messages no longer disappear"
            case .lifetimeChanged(let seconds): "new messages disappear after \(seconds) s"
            case .erased: "\(author) erased the conversation"
            case .groupChanged(let change): change.description
            case .unknown: isEncrypted ? sentence(of: note, about: author) : plainBody
            }
        }
    }
}

private let plainBody: String = "not encrypted, so not shown: its sender needs an app that encrypts"

private func sentence(of note: RoostClient.Message.Note?, about author: String) -> String {
    switch note {
    case .newIdentity: "\(author) has a new identity"
    case .devicesReplaced, .devicesOffered: "the server has gone back, and shows other devices of \(author)"
    case .chainsDiffer: "the server shows you and \(author) different devices"
    case .membersDiffer: "the server shows you and \(author) different members"
    case .identityWentBack:
        "the server has gone back: \(author) may be another holder of the name, or an ended identity"
    case .eraseAsked: "\(author) asked to erase the conversation"
    case .changeRefused: "the server did not accept your change"
    case .stranger: "no member has added \(author), who cannot read this group"
    case .memberReturned: "a restore of the server has brought \(author) back"
    case .memberMissing: "a restore of the server has taken \(author) out"
    case .groupRestored:
        "a restore of the server may have brought removed people back: check the members before you write"
    case .readerLeft: "\(author) is no longer in the group. Former members may lack your earlier messages"
    case .groupGone:
        "the server has lost this group, or you are no longer in it. "
            + "Your messages with one tick may not have reached everybody"
    case .notSentAgain:
        "after a restore of the server, some of your messages or changes could not be sent again. "
            + "Devices that were away may lack them"
    case .blocked: "your block of \(author) has dropped any messages that were waiting for this device"
    case .backupOlder:
        "the backup is older than your last message to \(author): the server has given you an older one, "
            + "or the lost device had not saved yet"
    case .changeLost: "your edit, deletion, reaction or vote did not reach everybody: ticks are those of the original"
    default: "made by a newer app"
    }
}
