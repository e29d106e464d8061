import RoostControl
import RoostCore
import RoostMessages
import RoostPeerCodec
import RoostRing

/// A frame between a node and its door in another region. The transport puts the length in front.
public enum RegionFrame: Equatable, Sendable {
    /// The first frame in each direction.
    case hello(RegionHello)
    /// From the door: its last frame.
    case refusal(RegionFailure)
    /// To the door: asks for a pong with the same time.
    case ping(Instant)
    /// From the door: the answer to a ping.
    case pong(Instant)
    /// From the door: the ring of its region.
    case ring(EpochRecord)
    /// From the door: all members that it reaches, including itself.
    case reach([ReachedNode])
    /// To the door: a message to pass on.
    case parcel(Parcel)

    private enum Kind: UInt8 {
        case hello = 1
        case refusal = 2
        case ping = 3
        case pong = 4
        case ring = 5
        case reach = 6
        case parcel = 7
    }

    /// Appends the encoded frame.
    public func write(to writer: inout ByteWriter) {
        switch self {
        case .hello(let hello):
            writer.write(Kind.hello.rawValue)
            hello.write(to: &writer)
        case .refusal(let failure):
            writer.write(Kind.refusal.rawValue)
            writer.write(failure.rawValue)
        case .ping(let time):
            writer.write(Kind.ping.rawValue)
            writer.writeFixed(time.nanoseconds)
        case .pong(let time):
            writer.write(Kind.pong.rawValue)
            writer.writeFixed(time.nanoseconds)
        case .ring(let record):
            writer.write(Kind.ring.rawValue)
            writer.writeBytes(record.encode())
        case .reach(let nodes):
            writer.write(Kind.reach.rawValue)
            writer.writeList(nodes) { writer, entry in
                writer.write(entry.node)
                writer.writeCounter(entry.route)
                writer.writeNumber(entry.boot)
                writer.writeList(entry.capabilities) { $0.writeText($1) }
            }
        case .parcel(let parcel):
            writer.write(Kind.parcel.rawValue)
            writer.writeList(parcel.targets) { writer, target in
                writer.writeCounter(target.route)
                writer.writeList(target.recipients) { $0.writeCount($1) }
            }
            PeerMessageCodec.write(parcel.message, to: &writer)
        }
    }

    /// Decodes exactly one frame.
    public static func read(_ bytes: [UInt8], in range: Range<Int>) throws(ByteReaderError) -> RegionFrame {
        var reader = ByteReader(bytes, in: range)
        guard let kind = Kind(rawValue: try reader.readByte()) else { throw .invalidValue(field: "region frame kind") }
        let frame: RegionFrame
        switch kind {
        case .hello: return .hello(try RegionHello.read(from: &reader))
        // A later release may have more reasons.
        case .refusal: frame = .refusal(RegionFailure(rawValue: try reader.readByte()) ?? .closed)
        case .ping: frame = .ping(Instant(nanoseconds: try reader.readUInt64()))
        case .pong: frame = .pong(Instant(nanoseconds: try reader.readUInt64()))
        case .ring: frame = .ring(try readRing(from: &reader))
        case .reach: frame = .reach(try reader.readList(limit: Limits.membersMax, readNode))
        case .parcel:
            let targets: [Parcel.Target] = try reader.readList(limit: Limits.membersMax, readTarget)
            let message: PeerMessage = try PeerMessageCodec.read(bytes, in: range.suffix(reader.left))
            let count: Int = message.recipients.count
            guard targets.allSatisfy({ $0.recipients.allSatisfy { $0 < count } }) else {
                throw .invalidValue(field: "recipient of a parcel")
            }
            return .parcel(Parcel(message: message, targets: targets))
        }
        try reader.finish()
        return frame
    }

    private static func readRing(from reader: inout ByteReader) throws(ByteReaderError) -> EpochRecord {
        let bytes: [UInt8] = try reader.readBytes(limit: EpochRecord.bytesMax)
        do {
            return try EpochRecord(decoding: bytes)
        } catch {
            throw .invalidValue(field: "ring of a region")
        }
    }

    private static func readNode(from reader: inout ByteReader) throws(ByteReaderError) -> ReachedNode {
        ReachedNode(
            node: try reader.readUniqueID(), route: try reader.readCounter(), boot: try reader.readNumber(),
            capabilities: try reader.readList(limit: VersionOffer.capabilitiesMax) { reader throws(ByteReaderError) in
                try reader.readText(limit: VersionOffer.nameBytesMax)
            })
    }

    private static func readTarget(from reader: inout ByteReader) throws(ByteReaderError) -> Parcel.Target {
        Parcel.Target(
            route: try reader.readCounter(),
            recipients: try reader.readList(limit: FanOut.pairsMax) { reader throws(ByteReaderError) in
                try reader.readCount(limit: Limits.peerFrameBytesMax)
            })
    }
}
