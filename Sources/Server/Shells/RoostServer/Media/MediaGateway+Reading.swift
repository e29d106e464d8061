import NIOCore
import RoostAPI
import RoostCore
import RoostFiles
import RoostMedia
import RoostRing

/// Requests to one node, whether or not it is an owner.
extension MediaGateway {
    /// The node's answer or refusal; `nil` if it is silent.
    func reply(to request: MediaRequest, of node: NodeID) async -> MediaReply? {
        let result: CallResult<MediaReply> = await ask(request, of: Owners([node]), timeout: MediaKeeper.timeout)
        return (result.accepted.first ?? result.refused.first)?.answer
    }

    /// As much of a range as the node has on its disk; `nil` if it cannot tell now.
    func read(_ range: Range<Int>, of file: FileID, from node: NodeID) async -> ByteBuffer? {
        var bytes = ByteBuffer()
        while bytes.readableBytes < range.count {
            let next: Range<Int> = range.dropFirst(bytes.readableBytes).prefix(MediaRequest.bodyBytesMax)
            guard let reply = await reply(to: .read(file, offset: next.lowerBound, count: next.count), of: node),
                reply.answer == .bytes || reply.answer == .refused(.gone)
            else { return nil }
            guard reply.body.readableBytes > 0 else { break }
            bytes.writeImmutableBuffer(reply.body)
        }
        return bytes
    }
}
