import RoostCore
import RoostMessages

/// Encodes what a node relays between an operator's command and the owners of a slot: node ids, and messages as links
/// carry them.
public enum BackupCallCodec {
    /// Encodes a call.
    public static func encode(_ call: BackupCall) -> [UInt8] {
        var writer = ByteWriter()
        writer.write(call.owner != nil)
        if let owner = call.owner { writer.write(owner) }
        let request = ReplicaRequest(slot: call.slot, version: 0, kind: call.request(token: 0))
        PeerMessageCodec.write(PeerMessage.request(request), to: &writer)
        return writer.bytes
    }

    /// Decodes a call. Any other request between nodes is refused.
    public static func call(in bytes: [UInt8]) throws(ByteReaderError) -> BackupCall {
        var reader = ByteReader(bytes)
        let owner: NodeID? = try reader.readBool() ? try reader.readUniqueID() : nil
        let message: PeerMessage = try PeerMessageCodec.read(bytes, in: bytes.count - reader.left..<bytes.count)
        guard case .request(let request) = message else { throw .invalidValue(field: "kind of a call") }
        let kind: BackupCall.Kind =
            switch (request.kind, owner) {
            case (.listAccounts(_, let after), nil): .list(after: after)
            case (.restore(_, let data), nil): .restore(data)
            case (.pullChanges(let pull), let owner?): .pull(pull, from: owner)
            case (.fetch(let fetch), let owner?): .fetch(fetch, from: owner)
            default: throw .invalidValue(field: "kind of a call")
            }
        return BackupCall(slot: request.slot, kind: kind)
    }

    /// Encodes the answers to a call.
    public static func encode(_ answers: [BackupCall.Answer]) -> [UInt8] {
        var writer = ByteWriter()
        writer.writeList(answers) { writer, answer in
            var message = ByteWriter()
            PeerMessageCodec.write(PeerMessage.reply(GatewayReply(token: 0, kind: answer.kind)), to: &message)
            writer.write(answer.owner)
            writer.writeBytes(message.bytes)
        }
        return writer.bytes
    }

    /// Decodes the answers to a call.
    public static func answers(in bytes: [UInt8]) throws(ByteReaderError) -> [BackupCall.Answer] {
        var reader = ByteReader(bytes)
        let answers: [BackupCall.Answer] = try reader.readList { reader throws(ByteReaderError) in
            let owner: NodeID = try reader.readUniqueID()
            let message: [UInt8] = try reader.readBytes(limit: Limits.peerFrameBytesMax)
            guard case .reply(let reply) = try PeerMessageCodec.read(message, in: message.indices) else {
                throw .invalidValue(field: "kind of an answer")
            }
            return BackupCall.Answer(owner: owner, kind: reply.kind)
        }
        try reader.finish()
        return answers
    }
}
