import RoostConsensus
import RoostCore
import RoostMessages

/// Encodes the messages in which owners confirm with each other before they delete anything.
extension PeerMessageCodec {
    static func write(_ accountCheck: ReplicaRequest.AccountCheck, to writer: inout ByteWriter) {
        writer.writeFixed(accountCheck.token)
        writer.writeList(accountCheck.accounts) { writer, account in
            writer.write(account.user)
            writer.write(account.ballot)
        }
    }

    static func readAccountCheck(from reader: inout ByteReader) throws(ByteReaderError) -> ReplicaRequest.AccountCheck {
        .init(
            token: try reader.readID(),
            accounts: try reader.readList { reader throws(ByteReaderError) in
                ReplicaRequest.AccountCheck.Account(user: try reader.readAddress(), ballot: try reader.readBallot())
            })
    }

    static func write(_ mismatches: [GatewayReply.AccountMismatch], to writer: inout ByteWriter) {
        writer.writeList(mismatches) { writer, mismatch in
            writer.write(mismatch.user)
            writer.write(mismatch.newer != nil)
            if let newer = mismatch.newer { writer.writeBytes(newer.encode()) }
        }
    }

    static func readMismatch(from reader: inout ByteReader) throws(ByteReaderError) -> GatewayReply.AccountMismatch {
        let user = try reader.readAddress()
        guard try reader.readBool() else { return .init(user: user, newer: nil) }
        let bytes = try reader.readBytes(limit: registerBytesMax + 64)
        return .init(user: user, newer: try RegisterState(decoding: bytes))
    }
}
