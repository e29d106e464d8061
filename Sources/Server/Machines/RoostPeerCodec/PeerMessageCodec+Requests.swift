import RoostCore
import RoostServerCore

/// Encodes message requests in the owners' replies.
extension PeerMessageCodec {
    static func write(_ requests: [MessageRequest], to writer: inout ByteWriter) {
        writer.writeList(requests) { writer, request in
            writer.write(request.key)
            writer.write(request.sender)
            writer.writeNumber(request.first)
            writer.writeNumber(request.sentAt)
            writer.writeCount(request.messages)
        }
    }

    static func readRequests(from reader: inout ByteReader) throws(ByteReaderError) -> [MessageRequest] {
        try reader.readList { reader throws(ByteReaderError) in
            MessageRequest(
                key: try reader.readStreamKey(), sender: try reader.readAddress(), first: try reader.readStreamNumber(),
                sentAt: try reader.readWallTime(),
                messages: try reader.readCount(limit: 2 * Limits.mailboxMessagesMax))
        }
    }
}
