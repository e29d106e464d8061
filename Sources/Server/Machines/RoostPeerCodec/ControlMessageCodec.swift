import RoostConsensus
import RoostControl
import RoostCore
import RoostRing

/// Encodes the messages between nodes about the cluster: a kind byte, then the kind's fields in declaration order.
/// Kinds are never reused.
enum ControlMessageCodec {
    private enum Kind: UInt8 {
        case fetchRing = 1
        case ring = 2
        case askStatus = 3
        case status = 4
        case prepareEpoch = 5
        case epochPromised = 6
        case acceptEpoch = 7
        case epochAccepted = 8
        case epochConflict = 9
        case merged = 10
        case prepareRescue = 11
        case statusWithUsage = 12
    }

    /// Appends the encoded `message`.
    static func write(_ message: ControlMessage, to writer: inout ByteWriter) {
        switch message {
        case .fetchRing:
            writer.write(Kind.fetchRing.rawValue)
        case .ring(let bytes):
            writer.write(Kind.ring.rawValue)
            writer.writeBytes(bytes)
        case .askStatus(let token):
            writer.write(Kind.askStatus.rawValue)
            writer.writeFixed(token)
        case .status(let token, let status):
            writer.write((status.usage == nil ? Kind.status : Kind.statusWithUsage).rawValue)
            writer.writeFixed(token)
            status.write(to: &writer)
            status.usage?.write(to: &writer)
        case .prepareEpoch(let token, let epoch, let ballot):
            writer.write(Kind.prepareEpoch.rawValue)
            writer.writeFixed(token)
            writer.writeNumber(epoch)
            writer.write(ballot)
        case .prepareRescue(let token, let epoch, let ballot, let lost):
            writer.write(Kind.prepareRescue.rawValue)
            writer.writeFixed(token)
            writer.writeNumber(epoch)
            writer.write(ballot)
            writer.writeList(lost) { writer, node in writer.write(node) }
        case .epochPromised(let token, let ballot, let accepted, let value):
            writer.write(Kind.epochPromised.rawValue)
            writer.writeFixed(token)
            writer.write(ballot)
            writer.write(accepted)
            writer.writeBytes(value)
        case .acceptEpoch(let token, let epoch, let ballot, let value):
            writer.write(Kind.acceptEpoch.rawValue)
            writer.writeFixed(token)
            writer.writeNumber(epoch)
            writer.write(ballot)
            writer.writeBytes(value)
        case .epochAccepted(let token, let ballot):
            writer.write(Kind.epochAccepted.rawValue)
            writer.writeFixed(token)
            writer.write(ballot)
        case .epochConflict(let token, let ballot, let promised):
            writer.write(Kind.epochConflict.rawValue)
            writer.writeFixed(token)
            writer.write(ballot)
            writer.write(promised)
        case .merged(let slots):
            writer.write(Kind.merged.rawValue)
            writer.writeList(slots) { writer, merged in
                writer.write(merged.slot)
                writer.writeNumber(merged.version)
            }
        }
    }

    /// Decodes one message. The caller checks that no bytes follow.
    static func read(from reader: inout ByteReader) throws(ByteReaderError) -> ControlMessage {
        guard let kind = Kind(rawValue: try reader.readByte()) else {
            throw .invalidValue(field: "control message kind")
        }
        switch kind {
        case .fetchRing:
            return .fetchRing
        case .ring:
            return .ring(try reader.readBytes(limit: EpochRecord.bytesMax))
        case .askStatus:
            return .askStatus(token: try reader.readUInt64())
        case .status, .statusWithUsage:
            let token: UInt64 = try reader.readUInt64()
            var status = try NodeStatus(from: &reader)
            if kind == .statusWithUsage { status.usage = try NodeUsage(from: &reader) }
            return .status(token: token, status)
        case .prepareEpoch:
            return .prepareEpoch(
                token: try reader.readUInt64(), epoch: try reader.readNumber(), ballot: try reader.readBallot())
        case .prepareRescue:
            return .prepareRescue(
                token: try reader.readUInt64(), epoch: try reader.readNumber(), ballot: try reader.readBallot(),
                lost: try reader.readList { reader throws(ByteReaderError) in try reader.readUniqueID() })
        case .epochPromised:
            return .epochPromised(
                token: try reader.readUInt64(), ballot: try reader.readBallot(), accepted: try reader.readBallot(),
                value: try reader.readBytes(limit: EpochRecord.bytesMax))
        case .acceptEpoch:
            return .acceptEpoch(
                token: try reader.readUInt64(), epoch: try reader.readNumber(), ballot: try reader.readBallot(),
                value: try reader.readBytes(limit: EpochRecord.bytesMax))
        case .epochAccepted:
            return .epochAccepted(token: try reader.readUInt64(), ballot: try reader.readBallot())
        case .epochConflict:
            return .epochConflict(
                token: try reader.readUInt64(), ballot: try reader.readBallot(), promised: try reader.readBallot())
        case .merged:
            return .merged(
                try reader.readList { reader throws(ByteReaderError) in
                    MergedSlot(slot: try reader.readSlot(), version: try reader.readNumber())
                })
        }
    }
}
