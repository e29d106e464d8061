import RoostCore
import RoostFrameCodec
import RoostFrames
import RoostMessages

extension ClientFrameCodec {
    /// A waiting message request as JSON: the same frame that delivers the message once the request is accepted.
    public static func json(
        of message: GatewayReply.Fetched.Message, from sender: Address, on key: StreamKey
    ) -> String {
        let frame = ServerFrame.message(
            .init(
                from: sender, key: key, number: message.number, content: MessageContent(bytes: message.body),
                lostFrom: message.lostFrom, sentAt: message.sentAt))
        return String(decoding: encode(frame, .json), as: UTF8.self)
    }
}
