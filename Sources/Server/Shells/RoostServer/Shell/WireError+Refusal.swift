import RoostCore
import RoostFrameCodec
import RoostFrames

extension WireError {
    /// The error for a client that sent these bytes.
    var refusal: ErrorFrame {
        switch self {
        case .malformed(let text): ErrorFrame(.badFrame, text)
        case .unknownFrame: ErrorFrame(.badFrame, "not a frame of this protocol")
        case .unknownErrorCode(let code): ErrorFrame(.badFrame, "unknown error code \(code)")
        case .badNumber(let id, let to, let stream, let number):
            ErrorFrame(
                .badNumber, WireError.numberRanges, id: id, to: to, stream: stream,
                number: StreamNumber(unchecked: number))
        case .bodyTooLarge(let bytes, let id, let to, let stream, let number):
            ErrorFrame(
                .bodyTooLarge, "the body has \(bytes) bytes: the limit is \(Limits.bodyBytesMax)", id: id, to: to,
                stream: stream,
                number: StreamNumber(unchecked: number))
        }
    }
}
