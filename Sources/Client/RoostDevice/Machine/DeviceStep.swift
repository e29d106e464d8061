import RoostCore
import RoostEncryption
import RoostFrames

/// What the shell of a ``DeviceMachine`` must do: one database transaction, and then the effects.
///
/// Carry out steps in order. If a transaction fails, discard the machine and restore it from the database.
public struct DeviceStep: Equatable, Sendable {
    /// The machine's records that have changed. Part of the transaction.
    public var records: [Record] = []
    /// The changes of the history, in order. Part of the transaction.
    public var history: [HistoryChange] = []
    /// What to do when the transaction is on disk, in order. A restart may forget it.
    public var effects: [Effect] = []

    /// An opaque part of the machine's state. Neither the size nor the number of records grows with the history.
    public struct Record: Equatable, Sendable {
        /// The record's key.
        public let key: [UInt8]
        /// Its content, with secrets and texts; `nil` deletes the record.
        public let value: [UInt8]?
    }

    /// Input and output beside the database.
    public enum Effect: Equatable, Sendable {
        /// Send this frame.
        case write(ClientFrame)
        /// Make this HTTP request, and always pass the outcome to ``DeviceMachine/answered(_:with:now:)``.
        case request(KeyRequest)
        /// The connection is dead: close it.
        case abort
        /// Connect to a random other node after this delay.
        case reconnect(after: TimeSpan)
        /// Close the connection, and do not connect again.
        case stop(ClientSession.StopReason)
        /// The session is authenticated.
        case online(node: String)
        /// The addresses of the cluster's nodes, as `host:port`.
        case nodes([String])
        /// The backlog has arrived, and no message of it waits for a key request.
        case drained
        /// A node has a draft in memory. This promises nothing.
        case accepted(DraftID)
        /// The presence of a watched user.
        case presence(Address, PresenceState)
        /// Somebody is typing.
        case typing(ServerFrame.Typing)
        /// Somebody asks to write to this person, or invites them to a group.
        case messageRequest(from: Address, group: Address?)
        /// A node has reported an error. The machine goes on by itself.
        case note(ErrorFrame)
    }
}

/// Names a message that was written on this device. No id is used twice.
public typealias DraftID = EncryptedSession.DraftID
