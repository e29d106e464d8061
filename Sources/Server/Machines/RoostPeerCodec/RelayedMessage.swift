import RoostCore
import RoostMessages

/// A message from a node of another region, which a node of this region passes on.
public struct RelayedMessage: Equatable, Sendable {
    /// The sender, and the link on which the message has crossed.
    public struct Origin: Equatable, Sendable {
        /// The sender.
        public var node: NodeID
        /// Its boot counter.
        public var boot: BootCounter
        /// Rises with each link that the sender opens, until it restarts.
        public var link: UInt64

        /// Makes an origin.
        public init(node: NodeID, boot: BootCounter, link: UInt64) {
            (self.node, self.boot, self.link) = (node, boot, link)
        }

        /// Decodes an origin.
        public init(from reader: inout ByteReader) throws(ByteReaderError) {
            self.init(node: try reader.readUniqueID(), boot: try reader.readNumber(), link: try reader.readCounter())
        }

        /// Encodes the origin.
        public func write(to writer: inout ByteWriter) {
            writer.write(node)
            writer.writeNumber(boot)
            writer.writeCounter(link)
        }
    }

    /// Where it comes from.
    public let origin: Origin
    /// The message.
    public let message: PeerMessage

    /// Wraps a message.
    public init(_ message: PeerMessage, from origin: Origin) {
        (self.message, self.origin) = (message, origin)
    }
}
