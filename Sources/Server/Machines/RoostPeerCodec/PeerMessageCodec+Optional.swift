import RoostCore
import RoostMessages

/// Encodes the messages that need a `PeerCapability`.
extension PeerMessageCodec {
    /// A token names its shard in one byte.
    private static let shardsMax = 256

    static func write(_ message: IdentityMessage, to writer: inout ByteWriter) {
        switch message {
        case .begun(let user, let token):
            writer.write(Kind.identityBegun)
            writer.write(user)
            writer.writeFixed(token)
        case .heard(let token, let shard, let count):
            writer.write(Kind.identityHeard)
            writer.writeFixed(token)
            writer.writeCount(shard)
            writer.writeCount(count)
        }
    }

    static func readIdentity(_ kind: Kind, from reader: inout ByteReader) throws(ByteReaderError) -> IdentityMessage {
        guard kind == .identityHeard else { return .begun(try reader.readAddress(), try reader.readID()) }
        return .heard(
            try reader.readID(), shard: try reader.readCount(limit: shardsMax - 1),
            of: try reader.readCount(limit: shardsMax))
    }

    static func write(_ request: ReplicaRequest.CloseGap, to writer: inout ByteWriter) {
        writer.writeFixed(request.token)
        writer.write(request.gap.user)
        writer.write(request.gap.key)
        writer.writeNumber(request.gap.from)
        writer.writeNumber(request.gap.upTo)
        writer.write(request.isFinal)
    }

    static func readCloseGap(from reader: inout ByteReader) throws(ByteReaderError) -> ReplicaRequest.CloseGap {
        let token: GatewayToken = try reader.readID()
        guard
            let gap = Gap(
                user: try reader.readAddress(), key: try reader.readStreamKey(), from: try reader.readStreamNumber(),
                upTo: try reader.readStreamNumber())
        else { throw .invalidValue(field: "gap") }
        return .init(token: token, gap: gap, isFinal: try reader.readBool())
    }
}
