import RoostControl
import RoostCore
import RoostMessages

/// A frame on a link between two nodes. Four bytes of length in little-endian order precede it.
public enum PeerFrame: Equatable, Sendable {
    /// The first frame in each direction: the sender introduces itself.
    case hello(PeerHello)
    /// Asks for a pong with the same nonce, and reports the sender's durable log position.
    case ping(nonce: UInt64, position: UInt64)
    /// The answer to a ping. Besides `hello`, it is the only frame that travels against a link's direction.
    case pong(nonce: UInt64)
    /// A message about users' data.
    case message(PeerMessage)
    /// A message about the ring.
    case control(ControlMessage)
    /// A question for an operator, or its answer.
    case question(QuestionFrame)
    /// A message from another region. It is boxed, so that the other frames do not grow.
    indirect case relayed(RelayedMessage)

    /// The size of the length field in front of a frame.
    public static let lengthBytes = 4

    private enum Kind: UInt8 {
        case hello = 1
        case ping = 2
        case pong = 3
        case message = 4
        case control = 5
        case question = 6
        case relayed = 7
    }

    /// Appends the encoded frame with its length.
    public static func write(_ frame: PeerFrame, to writer: inout ByteWriter) {
        let start = writer.count
        writer.writeFixed(UInt32(0))
        switch frame {
        case .hello(let hello):
            writer.write(Kind.hello.rawValue)
            hello.write(to: &writer)
        case .ping(let nonce, let position):
            writer.write(Kind.ping.rawValue)
            writer.writeFixed(nonce)
            writer.writeCounter(position)
        case .pong(let nonce):
            writer.write(Kind.pong.rawValue)
            writer.writeFixed(nonce)
        case .message(let message):
            writer.write(Kind.message.rawValue)
            PeerMessageCodec.write(message, to: &writer)
        case .control(let message):
            writer.write(Kind.control.rawValue)
            ControlMessageCodec.write(message, to: &writer)
        case .question(let question):
            writer.write(Kind.question.rawValue)
            question.write(to: &writer)
        case .relayed(let relayed):
            writer.write(Kind.relayed.rawValue)
            relayed.origin.write(to: &writer)
            PeerMessageCodec.write(relayed.message, to: &writer)
        }
        let length = UInt32(writer.count - start - lengthBytes)
        for place in 0..<lengthBytes {
            writer.bytes[start + place] = UInt8(truncatingIfNeeded: length >> (8 * UInt32(place)))
        }
    }

    /// Decodes one frame, without its length.
    public static func read(_ bytes: [UInt8], in range: Range<Int>) throws(ByteReaderError) -> PeerFrame {
        var reader = ByteReader(bytes, in: range)
        guard let kind = Kind(rawValue: try reader.readByte()) else { throw .invalidValue(field: "peer frame kind") }
        let frame: PeerFrame
        switch kind {
        case .message:
            return .message(try PeerMessageCodec.read(bytes, in: range.lowerBound + 1..<range.upperBound))
        case .hello:
            // Later versions may append fields.
            return .hello(try PeerHello(from: &reader))
        case .ping:
            frame = .ping(nonce: try reader.readUInt64(), position: try reader.readCounter())
        case .pong:
            frame = .pong(nonce: try reader.readUInt64())
        case .control:
            frame = .control(try ControlMessageCodec.read(from: &reader))
        case .question:
            frame = .question(try QuestionFrame(from: &reader))
        case .relayed:
            let origin = try RelayedMessage.Origin(from: &reader)
            let message: PeerMessage = try PeerMessageCodec.read(bytes, in: range.suffix(reader.left))
            return .relayed(RelayedMessage(message, from: origin))
        }
        try reader.finish()
        return frame
    }
}

extension PeerHello {
    /// The start of every hello. It and the fields after it never change, because all versions must read them.
    public static let magic: [UInt8] = Array("ROOST".utf8) + [4]

    func write(to writer: inout ByteWriter) {
        writer.writeRaw(PeerHello.magic)
        writer.write(cluster)
        writer.write(node)
        incarnation.write(to: &writer)
        writer.write(remembered != nil)
        remembered?.write(to: &writer)
        offer.write(to: &writer)
        if let recipient { writer.write(recipient) }
    }

    init(from reader: inout ByteReader) throws(ByteReaderError) {
        guard try reader.readRaw(PeerHello.magic.count) == PeerHello.magic else {
            throw .invalidValue(field: "peer protocol")
        }
        self.init(
            cluster: try reader.readUniqueID(), node: try reader.readUniqueID(),
            incarnation: try NodeIncarnation(from: &reader),
            remembered: try reader.readBool() ? try NodeIncarnation(from: &reader) : nil,
            offer: try VersionOffer(from: &reader))
        if reader.left >= MemoryLayout<NodeID>.size { recipient = try reader.readUniqueID() }
    }
}
