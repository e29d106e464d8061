import RoostControl
import RoostCore
import RoostPeerCodec
import RoostRing

/// The first frame in each direction of a link between regions. Later versions may only append fields.
public struct RegionHello: Equatable, Sendable {
    /// The sender's region.
    public var region: ClusterID
    /// The region that the sender means to reach.
    public var target: ClusterID
    /// The sender.
    public var origin: RelayedMessage.Origin
    /// The sender's address for peers. It leads to its region when all seeds are gone.
    public var address: String
    /// What the sender's program supports.
    public var offer: VersionOffer

    func sharesVersion(with other: RegionHello) -> Bool {
        offer.agreement(with: other.offer)?.version ?? 0 >= EpochRecord.regionsVersion
    }

    func write(to writer: inout ByteWriter) {
        writer.write(region)
        writer.write(target)
        origin.write(to: &writer)
        writer.writeText(address)
        offer.write(to: &writer)
    }

    static func read(from reader: inout ByteReader) throws(ByteReaderError) -> RegionHello {
        RegionHello(
            region: try reader.readUniqueID(), target: try reader.readUniqueID(),
            origin: try RelayedMessage.Origin(from: &reader), address: try reader.readText(limit: Member.textBytesMax),
            offer: try VersionOffer(from: &reader))
    }
}
