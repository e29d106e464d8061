import RoostCore

/// The error codes of the client protocol. A number is never reused; `roost.proto` has the same table.
public enum ErrorCode: UInt8, CaseIterable, Sendable {
    /// The frame is not part of this protocol, or a field is invalid. The connection continues, unless the bytes were
    /// no frame at all.
    case badFrame = 1
    /// There is no token, it is wrong, or a frame came before `hello`. The connection closes.
    case unauthenticated = 2
    /// The body exceeds the limit in `welcome`.
    case bodyTooLarge = 3
    /// A name breaks the rule for names.
    case badUserName = 4
    /// There is no account of this name.
    case unknownUser = 5
    /// A stream or message number is out of range.
    case badNumber = 6
    /// Earlier numbers are missing: send from `expected` on.
    case sequenceGap = 7
    /// Another message already had this number: the client lost its place and must start a new stream.
    case sequenceReused = 8
    /// The `ack` or `read` is about a message that this device never received.
    case badAck = 9
    /// A majority of the recipient's owners did not answer in time. The message may or may not be stored: send it again
    /// with the same number, marked as a retry.
    case unavailable = 10
    /// The owners' disks are full.
    case diskFull = 11
    /// The recipient's queue is full.
    case mailboxFull = 12
    /// Too many messages of this session are unsent; this one was not accepted.
    case tooManyUnsent = 13
    /// The node is too busy; the request was not accepted.
    case overloaded = 14
    /// The same device opened another connection. This one closes.
    case sessionReplaced = 15
    /// The device was removed from the account. The connection closes.
    case deviceRemoved = 16
    /// An operator has disabled the account. The connection closes.
    case accountDisabled = 20
    /// The device or the account sends too many messages, or too many `watch` or `typing` frames; this one was not
    /// accepted.
    case rateLimited = 21
    /// The sender is not in the group, or the group no longer exists.
    case notAMember = 30
    /// An edit or a deletion of somebody else's message.
    case notYours = 50
    /// An edit or a deletion after the time limit.
    case tooLate = 51
    /// The `watch` names too many people and groups; the previous set stays.
    case tooManyWatched = 40
    /// An earlier message of the stream was refused, so this one was refused too. The first error gives the reason.
    case givenUp = 65
    /// The message was encrypted for an older device chain: it lacks devices, or a removed one could read it.
    case staleKeys = 70

    /// Whether a client that keeps to the protocol rarely causes this error.
    public var isClientsFault: Bool {
        switch self {
        case .badFrame, .unauthenticated, .bodyTooLarge, .badUserName, .unknownUser, .badNumber, .sequenceReused,
            .badAck,
            .mailboxFull, .tooManyUnsent, .rateLimited, .notAMember, .notYours, .tooLate, .tooManyWatched:
            true
        case .sequenceGap, .unavailable, .diskFull, .overloaded, .sessionReplaced, .deviceRemoved, .accountDisabled,
            .givenUp, .staleKeys:
            false
        }
    }
}

/// An error: the code and the message it is about.
public struct ErrorFrame: Equatable, Sendable {
    /// The error code.
    public var code: ErrorCode
    /// The error as a sentence for people.
    public var text: String
    /// The id of the request; 0 if it had none.
    public var id: UInt64
    /// The recipient of the message; empty if the error is about no message.
    public var to: String
    /// The stream of that message.
    public var stream: StreamID
    /// The number of that message.
    public var number: StreamNumber
    /// With ``ErrorCode/sequenceGap``: the next number that the node accepts.
    public var expected: StreamNumber
    /// With ``ErrorCode/rateLimited``: how long to wait before the next try.
    public var retryAfterMilliseconds: UInt64
    /// With ``ErrorCode/givenUp``: the message of the same stream that was refused.
    public var because: StreamNumber
    /// With ``ErrorCode/staleKeys``: the lengths of the device chains, as far as the node knows them.
    public var seen: SeenKeys?

    /// Creates a refusal.
    public init(
        _ code: ErrorCode, _ text: String, id: UInt64 = 0, to: String = "", stream: StreamID = 0,
        number: StreamNumber = 0, expected: StreamNumber = 0,
        retryAfterMilliseconds: UInt64 = 0, because: StreamNumber = 0, seen: SeenKeys? = nil
    ) {
        self.seen = seen
        self.because = because
        self.code = code
        self.text = text
        self.id = id
        self.to = to
        self.stream = stream
        self.number = number
        self.expected = expected
        self.retryAfterMilliseconds = retryAfterMilliseconds
    }

    /// The error for a message that was encrypted for older device chains than these.
    package static func staleKeys(_ current: SeenKeys) -> ErrorFrame {
        ErrorFrame(
            .staleKeys, "the devices have changed: fetch the keys, encrypt again, and send under the same number",
            seen: current)
    }

    /// The error for a message behind another refused one.
    package static func givenUp(
        because cause: StreamNumber, id: UInt64 = 0, to: String, stream: StreamID, number: StreamNumber
    ) -> ErrorFrame {
        ErrorFrame(
            .givenUp, "message \(cause) was refused: resend it first", id: id, to: to, stream: stream, number: number,
            because: cause)
    }

    /// The error for a newly received message behind another refused one.
    package static func givenUp(because cause: StreamNumber, _ send: ClientFrame.Send) -> ErrorFrame {
        givenUp(because: cause, id: send.id, to: send.to, stream: send.stream, number: send.number)
    }
}

/// The WebSocket close codes of a node (RFC 6455 section 7.4). Each tells the client whether to reconnect.
public enum CloseCode: UInt16, CaseIterable, Sendable {
    /// The client closed the connection normally.
    case normal = 1000
    /// The node is stopping: reconnect to any node after the delay in `bye`.
    case goingAway = 1001
    /// The client violated RFC 6455: fix the client before reconnecting.
    case protocolError = 1002
    /// A binary frame on the JSON subprotocol or a text frame on the protobuf one.
    case unsupportedData = 1003
    /// A text frame was not UTF-8.
    case invalidText = 1007
    /// A frame or a fragmented message exceeds the limit.
    case tooBig = 1009
    /// The node has an internal error: reconnect.
    case internalError = 1011
    /// The token is wrong or missing: log in again.
    case unauthenticated = 4001
    /// No valid `hello` arrived in time: reconnect.
    case authenticationTimeout = 4002
    /// The same device opened another connection: do not reconnect automatically.
    case sessionReplaced = 4003
    /// The client sent nothing for too long: reconnect.
    case silent = 4004
    /// The node has reached a limit: reconnect later, preferably to another node.
    case overloaded = 4005
    /// The node cannot reach the owners of the account: reconnect later, preferably to another node.
    case unavailable = 4006
    /// The device was removed: log in again.
    case deviceRemoved = 4007
    /// The account is disabled: reconnect after the operator has enabled it.
    case accountDisabled = 4008

    /// The sentence in the close frame; at most 123 bytes.
    public var reason: String {
        switch self {
        case .normal: "goodbye"
        case .goingAway: "the node is stopping: reconnect to any node"
        case .protocolError: "WebSocket protocol error: fix the client"
        case .unsupportedData: "wrong frame type: JSON needs text frames, protobuf binary ones"
        case .invalidText: "a text frame is not valid UTF-8"
        case .tooBig: "a frame exceeds the size limit"
        case .internalError: "internal error: reconnect"
        case .unauthenticated: "the token is not valid: log in again"
        case .authenticationTimeout: "no hello arrived in time: reconnect"
        case .sessionReplaced: "this device opened another connection"
        case .silent: "the client was silent for too long: reconnect"
        case .overloaded: "the node is overloaded: reconnect later, preferably to another node"
        case .unavailable: "the account is unavailable here: reconnect later, preferably to another node"
        case .deviceRemoved: "this device was removed: log in again"
        case .accountDisabled: "the account is disabled: contact the operator of this service"
        }
    }
}
