import Foundation

extension RoostClient {
    /// A device of this account.
    public struct Device: Identifiable, Equatable, Sendable {
        /// The number that the nodes gave the device.
        public let id: UInt64
        /// The person's name for it; may be empty.
        public let name: String
        /// When it logged in; `nil` if it is logged out but still linked.
        public let addedAt: Date?
        /// Whether it is this device.
        public let isCurrent: Bool
        /// Whether messages are encrypted for it. Before a login, nodes up to release 0.7 do not say: it is `false`.
        public let isLinked: Bool
    }
}
