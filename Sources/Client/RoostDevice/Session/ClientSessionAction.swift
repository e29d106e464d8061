import RoostCore
import RoostFrames

extension ClientSession {
    /// What the shell must do, in this order.
    public enum Action: Equatable, Sendable {
        /// Save the state and the shown messages to stable storage before the next actions: an acknowledgement promises
        /// that a message is stored, and no number may be used twice.
        case save
        /// Send this frame.
        case write(ClientFrame)
        /// Show this message to the user and keep it.
        case show(ServerFrame.Message)
        /// A message of this device has reached a tick. Ticks never go back.
        case tick(MessageID, Tick)
        /// On another device, the user has read a stream up to here.
        case readElsewhere(from: Address, StreamKey, upTo: StreamNumber)
        /// A message of this device was refused and will never be sent.
        case refused(MessageID, ErrorCode, text: String)
        /// Show an error to the user. The session continues.
        case note(ErrorFrame)
        /// The presence of a watched user.
        case presence(Address, PresenceState)
        /// The progress of the members of a watched group.
        case groupReceipt(Address, GroupProgress)
        /// Somebody is typing, for the given time.
        case typing(ServerFrame.Typing)
        /// Somebody asks to write to this user, or invites them to a group.
        case request(from: Address, group: Address?)
        /// The session is authenticated.
        case online(node: String)
        /// The addresses of the cluster's nodes, as `host:port`. The next connection can go to any of them.
        case nodes([String])
        /// The backlog is complete.
        case drained
        /// The connection is dead: close it.
        case abort
        /// Reconnect after this delay to a random other node: otherwise all clients of a dead node would go to the same
        /// next one.
        case reconnect(after: TimeSpan)
        /// Do not reconnect.
        case stop(StopReason)
    }

    /// Identifies a message of this device as long as its state exists, whatever its number in a stream.
    public typealias MessageID = UInt64

    /// The progress of a message.
    public enum Tick: Int, Comparable, Sendable {
        /// It waits on this device.
        case waiting = 0
        /// A node has received it.
        case accepted = 1
        /// A majority of the owners has stored it on disk.
        case sent = 2
        /// A device of the recipient has stored it.
        case delivered = 3
        /// The recipient has seen it.
        case read = 4
        /// Its lifetime ended before any device of the recipient had stored it.
        case expired = 5

        /// Compares the progress.
        public static func < (left: Tick, right: Tick) -> Bool {
            left.rawValue < right.rawValue
        }
    }

    /// Why reconnecting is useless.
    public enum StopReason: Equatable, Sendable {
        /// This client closed the session.
        case closed
        /// The token is not valid, or the device was removed: log in again.
        case loggedOut(String)
        /// The same device opened another connection.
        case replaced
        /// The node reports a protocol error by this client.
        case faulty(String)
    }
}
