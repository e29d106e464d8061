import RoostCore

/// Numbers of a stream that an owner lacks, although it holds a later one.
public struct Gap: Hashable, Sendable {
    /// The user of the mailbox.
    public let user: Address
    /// The stream.
    public let key: StreamKey
    /// The first number.
    public let from: StreamNumber
    /// The last number.
    public let upTo: StreamNumber

    /// Makes a gap; `nil` if it starts at 0 or ends below its start.
    public init?(user: Address, key: StreamKey, from: StreamNumber, upTo: StreamNumber) {
        guard from > 0, from <= upTo else { return nil }
        (self.user, self.key, self.from, self.upTo) = (user, key, from, upTo)
    }
}

extension ReplicaRequest {
    /// One of the two steps that close a gap.
    public struct CloseGap: Equatable, Sendable {
        /// The gateway's operation.
        public let token: GatewayToken
        /// The gap.
        public let gap: Gap
        /// Whether all owners have promised to refuse the numbers, so that they are lost. Otherwise this asks for the
        /// promise.
        public let isFinal: Bool

        /// Makes a request.
        public init(token: GatewayToken, gap: Gap, isFinal: Bool) {
            (self.token, self.gap, self.isFinal) = (token, gap, isFinal)
        }
    }
}
