import NIOCore
import RoostConnection

/// A client of an MQTT broker that subscribes to one topic and publishes to another, both with QoS 1. It keeps its
/// delegate alive until the connection ends.
final class MQTTSession: BrokerSession {
    private let user: Credentials
    private let topic: String
    private let answers: String
    private var delegate: (any BrokerSessionDelegate)?
    private var socket: PeerSocket?
    private var published: UInt64 = 0
    private var takenUpTo: UInt64 = 0

    init(_ user: Credentials, with other: Credentials, _ delegate: any BrokerSessionDelegate) {
        self.user = user
        topic = "people/\(user.user)"
        answers = "people/\(other.user)"
        self.delegate = delegate
    }

    func publish(_ payload: [UInt8]) {
        published += 1
        socket?.output.writeMQTTPublish(id: MQTTSession.id(published), topic: answers, payload: payload)
    }

    func flush() {
        socket?.flush()
    }

    func close() {
        socket?.close()
    }

    func opened(_ socket: PeerSocket) {
        self.socket = socket
        // All clients share one name and password: only the check itself matters for the comparison.
        socket.output.writeMQTTConnect(client: user.user, user: BrokerTarget.user, password: user.token)
    }

    func received(_ input: inout ByteBuffer, on socket: PeerSocket) throws {
        while let packet = try MQTTPacket.next(from: &input) {
            switch packet {
            case .connectAnswer(let code):
                guard code == 0 else { throw BenchFailure("the broker refused the connection with code \(code)") }
                socket.output.writeMQTTSubscribe(id: MQTTSession.subscribeID, topic: topic)
            case .subscribeAnswer(_, let code):
                guard code == 1 else { throw BenchFailure("the broker refused QoS 1 with code \(code)") }
                delegate?.ready()
            case .publish(let id, let payload):
                socket.output.writeMQTTPublishAnswer(id: id)
                try delegate?.received(payload)
            case .publishAnswer(let id):
                // [MQTT-4.6.0-2]: the acks come in the order of the publications.
                guard id == MQTTSession.id(takenUpTo + 1) else {
                    throw BenchFailure("the broker acknowledged publication \(id) out of order")
                }
                takenUpTo += 1
                delegate?.taken()
            }
        }
    }

    func ended(_ why: String) {
        socket = nil
        delegate?.ended(why)
        delegate = nil
    }

    private static let subscribeID: UInt16 = 1

    /// Packet identifiers wrap around, and 0 is invalid.
    private static func id(_ publication: UInt64) -> UInt16 {
        UInt16(publication % 65_535 + 1)
    }
}
