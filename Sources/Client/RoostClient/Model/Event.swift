import Foundation

extension RoostClient {
    /// A change. It is on disk before it is reported.
    public enum Event: Equatable, Sendable {
        /// The history has a new message: from somebody else, or from any device of this account. A message that was
        /// `waiting` is reported again, with the same id, when it can be read.
        case message(Message)
        /// The status of an own message has risen.
        case tick(Message)
        /// A message was edited or deleted, has other reactions, or turned out to be unreadable.
        case changed(Message)
        /// Messages have left the history: they have disappeared or were erased.
        case removed([Message.ID], conversation: String)
        /// The person has read a conversation on some device, or its title or lifetime has changed.
        case conversation(Conversation)
        /// Somebody is typing or recording. Show it until the given time, or until their next message.
        case typing(user: String, conversation: String, isRecording: Bool, until: Date)
        /// The presence of a watched person.
        case presence(user: String, Presence)
        /// Somebody asks to write to this person, or invites them to a group.
        case request(from: String, group: String?)
        /// The person must be told something.
        case notice(Notice)
        /// A file is being sent or saved.
        case transfer(Transfer)
        /// The connection has changed.
        case connection(Connection)
        /// This device has logged in, was linked or was logged out.
        case state(State)
        /// The reader was too slow, and events were dropped. No message is lost: read the history again.
        case overflow
    }

    /// Whether a person is connected.
    public enum Presence: Equatable, Sendable {
        /// The person hides it, or the nodes do not know.
        case unknown
        /// A device is connected.
        case online
        /// No device is connected.
        case offline(lastSeen: Date?)
    }

    /// The state of the connection.
    public enum Connection: Equatable, Sendable {
        /// The first attempt is running.
        case connecting
        /// Connected. The messages that have waited are arriving.
        case catchingUp(node: String)
        /// Connected, and all messages that have waited are here.
        case online(node: String)
        /// The client tries again by itself.
        case offline(reason: String)
        /// The client does not try again: it is logged out or closed, or the nodes have sent it away.
        case stopped(reason: String)
    }

    /// The relation between this device and an account.
    public enum State: Equatable, Sendable {
        /// Register or log in.
        case loggedOut
        /// Logged in. The device has yet to compare its keys with those on the nodes.
        case preparing
        /// The account has other devices, and one of them must add this one. Messages wait until then.
        case needsLink
        /// The device can read and write.
        case ready
    }
}
