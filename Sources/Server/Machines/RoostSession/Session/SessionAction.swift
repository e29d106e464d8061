import RoostCore
import RoostFrames

/// Identifies one of the client's own streams: the recipient and the client's number for the stream.
public struct OutboundKey: Hashable, Sendable {
    /// The recipient.
    public let to: Address
    /// The stream's number.
    public let stream: StreamID

    /// Creates a key.
    public init(to: Address, stream: StreamID) {
        self.to = to
        self.stream = stream
    }
}

/// A message on its way from a session to the recipient's replicas.
public struct OutboundMessage: Equatable, Sendable {
    /// Its number in the stream.
    public let number: StreamNumber
    /// The message itself.
    public let body: [UInt8]
    /// Whether an owner that already delivered this number may take it for the same message: the client has sent it
    /// before, or a majority reported that no message had the number yet.
    public internal(set) var isRetry: Bool
    /// When the gateway received it; the same for all messages of a batch.
    public internal(set) var sentAt: WallTime

    /// Creates a message.
    public init(number: StreamNumber, body: [UInt8], isRetry: Bool, sentAt: WallTime) {
        self.number = number
        self.body = body
        self.isRetry = isRetry
        self.sentAt = sentAt
    }
}

/// What a session asks its gateway to do.
public enum SessionAction: Equatable, Sendable {
    /// Send this frame to the client.
    case frame(ServerFrame)
    /// Close the connection with this code. The session is over and produces no more actions.
    case close(CloseCode)
    /// Look up the token; answer with `authenticated` or `refused`.
    case authenticate(token: String)
    /// Subscribe to the mailbox at all owners; answer with `backlogKnown`.
    case subscribe(window: Int)
    /// Ask a majority of the owners how far the stream has got; answer with `streamOpened` or
    /// `streamFailed`.
    case open(OutboundKey)
    /// Store these consecutive messages at a majority of the owners; answer with `batchSent` or `streamFailed`.
    case replicate(OutboundKey, [OutboundMessage])
    /// The device has stored the stream up to here: report it to the mailbox and to the sender.
    case acknowledge(StreamKey, upTo: StreamNumber, sender: Address)
    /// The client claims to have read a stream that this session does not know: check this and then report it to the
    /// sender, or answer with `readRefused`.
    case checkRead(StreamKey, upTo: StreamNumber, sender: Address)
    /// The user has read the stream up to here: report it to the sender.
    case read(StreamKey, upTo: StreamNumber, sender: Address)
    /// The device has stored these receipts: report it to the mailbox.
    case receiptsKnown([StreamReceipt])
    /// Ask a majority for the state of one of the client's own streams; answer with `stateKnown`.
    case query(id: UInt64, OutboundKey)
    /// Read the stream from this number on from a majority of the owners; answer with `fetched`.
    case fetch(StreamKey, from: StreamNumber, count: Int)
    /// Report the presence of exactly these people, now and after each change.
    case watch([Address])
    /// Tell this user or group that the client's user is typing.
    case typing(to: Address, isRecording: Bool)
}
