import RoostCore

/// A decoded frame from a client. The fields match `ClientFrame` in `roost.proto`, which describes them.
public enum ClientFrame: Equatable, Sendable {
    /// The first frame: authenticates the client.
    case hello(Hello)
    /// A message to one user or group.
    case send(Send)
    /// The device has stored the stream up to `upTo`.
    case ack(StreamKey, upTo: StreamNumber)
    /// The user has seen the stream from `from` up to `upTo`.
    case read(from: String, StreamKey, upTo: StreamNumber)
    /// The device has stored these receipts: do not send them again.
    case receiptsKnown([StreamReceipt])
    /// Asks for the state of one of the client's own streams.
    case query(id: UInt64, to: String, stream: StreamID)
    /// Asks for a `pong` with the same nonce.
    case ping(nonce: UInt64)
    /// Replaces the set of watched people and groups; the names are not checked yet.
    case watch([String])
    /// The user is typing or recording a message.
    case typing(to: String, isRecording: Bool)

    /// The fields of `hello`.
    public struct Hello: Equatable, Sendable {
        /// The bearer token; empty if the upgrade request carried it.
        public var token: String
        /// How many unacknowledged messages the client accepts; 0 for the default.
        public var window: Int
        /// The client's name and version.
        public var client: String

        /// Creates a `hello`.
        public init(token: String = "", window: Int = 0, client: String = "") {
            self.token = token
            self.window = window
            self.client = client
        }
    }

    /// The fields of `send`.
    public struct Send: Equatable, Sendable {
        /// If not 0, the node answers with `accepted`.
        public var id: UInt64
        /// The recipient's name, not checked yet.
        public var to: String
        /// The stream; 0 if the gateway chooses it.
        public var stream: StreamID
        /// The number in the stream; 0 if the gateway chooses it.
        public var number: StreamNumber
        /// The message itself.
        public var content: MessageContent
        /// Whether the client may have sent the message before, without receiving `sent`.
        public var isRetry: Bool
        /// The device chains for which the body was encrypted; `nil` if the node should not compare them.
        public var seen: SeenKeys?

        /// Creates a `send`.
        public init(
            id: UInt64 = 0, to: String, stream: StreamID, number: StreamNumber, content: MessageContent,
            isRetry: Bool = false, seen: SeenKeys? = nil
        ) {
            self.seen = seen
            self.id = id
            self.to = to
            self.stream = stream
            self.number = number
            self.content = content
            self.isRetry = isRetry
        }

        /// Creates a `send` of a plain message.
        public init(
            id: UInt64 = 0, to: String, stream: StreamID, number: StreamNumber, body: [UInt8], isRetry: Bool = false
        ) {
            self.init(
                id: id, to: to, stream: stream, number: number, content: MessageContent(body: body), isRetry: isRetry)
        }
    }
}
