import RoostCore

/// A user's presence, as far as the watcher may know it.
public enum PresenceState: Hashable, Sendable {
    /// Unknown to the watcher. The user hides it or has blocked the watcher, does not exist, or is unavailable at the
    /// moment. The watcher cannot tell these apart.
    case unknown
    /// At least one device is connected.
    case online
    /// No device is connected. The time is when one last was; 0 if unknown.
    case offline(lastSeen: WallTime)
}

extension ServerFrame {
    /// The fields of `typing`.
    public struct Typing: Equatable, Sendable {
        /// The person who types.
        public var from: Address
        /// The group of the conversation; `nil` in a direct one.
        public var group: Address?
        /// Whether the user records instead of typing.
        public var isRecording: Bool
        /// How long to show it, unless it is repeated.
        public var milliseconds: UInt32

        /// Creates a `typing`.
        public init(from: Address, group: Address? = nil, isRecording: Bool, milliseconds: UInt32) {
            self.from = from
            self.group = group
            self.isRecording = isRecording
            self.milliseconds = milliseconds
        }
    }
}
