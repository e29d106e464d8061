import RoostCore

/// Why bytes could not be decoded as a frame.
public enum WireError: Error, Equatable, Sendable {
    /// The encoding is invalid, or a field has an invalid value.
    case malformed(String)
    /// Well-formed, but of a kind that this version does not know. The connection can continue.
    case unknownFrame
    /// An error frame with a code that this version does not know.
    case unknownErrorCode(Int)
    /// A stream, message number or time is out of range. The other values come from the frame, for the error response.
    case badNumber(id: UInt64 = 0, to: String = "", stream: StreamID = 0, number: UInt64 = 0)
    /// The body of a `send` is longer than `Limits.bodyBytesMax`. The other values come from the `send`, for the
    /// error response.
    case bodyTooLarge(bytes: Int, id: UInt64, to: String, stream: StreamID, number: UInt64)
}
