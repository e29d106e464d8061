import RoostCore
import RoostFiles

/// The frames of a media connection between two nodes.
///
/// `length of the head 4 | length of the body 4 | head | body`, little-endian. Bodies are bytes of files. They stay out
/// of the head, so that they are never copied by a codec.
public enum MediaFrame: Equatable, Sendable {
    /// The first frame of the node that dials.
    case hello(MediaHello)
    /// A request. The answer carries the same number.
    case request(UInt64, MediaRequest)
    /// An answer.
    case answer(UInt64, MediaAnswer)

    /// The size of the two lengths.
    public static let prefixBytes = 8
    /// The longest head: the record of the largest file has 2 MiB of digests.
    public static let headBytesMax = 2 * 1024 * 1024 + 16 * 1024
    /// The longest body.
    public static let bodyBytesMax: Int = FileID.partBytes

    private enum Kind: UInt8 {
        case hello = 1
        case request = 2
        case answer = 3
    }

    /// Encodes the lengths and the head. The body follows.
    public func encode(bodyBytes: Int) -> [UInt8] {
        var writer = ByteWriter(capacity: 160)
        writer.writeFixed(UInt32(0))
        writer.writeFixed(UInt32(bodyBytes))
        switch self {
        case .hello(let hello):
            writer.write(Kind.hello.rawValue)
            hello.write(to: &writer)
        case .request(let number, let request):
            writer.write(Kind.request.rawValue)
            writer.writeFixed(number)
            request.write(to: &writer)
        case .answer(let number, let answer):
            writer.write(Kind.answer.rawValue)
            writer.writeFixed(number)
            answer.write(to: &writer)
        }
        let length = UInt32(writer.count - MediaFrame.prefixBytes)
        for place in 0..<4 { writer.bytes[place] = UInt8(truncatingIfNeeded: length >> (8 * UInt32(place))) }
        return writer.bytes
    }

    /// Decodes a head.
    public init(head: [UInt8]) throws(ByteReaderError) {
        var reader = ByteReader(head)
        guard let kind = Kind(rawValue: try reader.readByte()) else { throw .invalidValue(field: "media frame kind") }
        switch kind {
        case .hello: self = .hello(try MediaHello(from: &reader))
        case .request: self = .request(try reader.readUInt64(), try MediaRequest(from: &reader))
        case .answer: self = .answer(try reader.readUInt64(), try MediaAnswer(from: &reader))
        }
        try reader.finish()
    }
}

/// How a node introduces itself on a media connection.
public struct MediaHello: Equatable, Sendable {
    /// The first bytes of a media connection. Read as the length of a frame of messages, they exceed every limit. So
    /// both kinds of connection can share a port.
    public static let magic: [UInt8] = Array("ROOSTMED".utf8)
    private static let version: UInt8 = 1

    /// The cluster of the node that dials.
    public let cluster: ClusterID
    /// The node that dials.
    public let from: NodeID
    /// The node that it wants to reach.
    public let to: NodeID

    /// Creates a hello.
    public init(cluster: ClusterID, from: NodeID, to: NodeID) {
        self.cluster = cluster
        self.from = from
        self.to = to
    }

    func write(to writer: inout ByteWriter) {
        writer.write(MediaHello.version)
        writer.write(cluster)
        writer.write(from)
        writer.write(to)
    }

    init(from reader: inout ByteReader) throws(ByteReaderError) {
        guard try reader.readByte() == MediaHello.version else { throw .invalidValue(field: "media protocol") }
        self.init(
            cluster: try reader.readUniqueID(), from: try reader.readUniqueID(), to: try reader.readUniqueID())
    }
}
