import NIOCore
import RoostConnection

/// A client of NATS. Messages pass through the stream of `bench/peers/nats/stream.json` and a durable consumer for each
/// receiver. Receipts go straight to the sender's inbox. It keeps its delegate alive until the connection ends.
final class NATSSession: BrokerSession {
    private let user: Credentials
    private let isSender: Bool
    /// The subject to publish to. For a sender, the subject for JetStream's answers follows.
    private let subjects: String
    private var delegate: (any BrokerSessionDelegate)?
    private var socket: PeerSocket?

    /// The numbers of the two subscriptions.
    private static let inbox: Int = 1
    private static let answers: Int = 2

    init(_ user: Credentials, with other: Credentials, isSender: Bool, _ delegate: any BrokerSessionDelegate) {
        (self.user, self.isSender, self.delegate) = (user, isSender, delegate)
        subjects = isSender ? "people.\(other.user) answers.\(user.user)" : "inbox.\(other.user)"
    }

    func publish(_ payload: [UInt8]) { publish(payload, to: subjects) }
    func flush() { socket?.flush() }
    func close() { socket?.close() }

    func opened(_ socket: PeerSocket) {
        self.socket = socket
        write(#"CONNECT {"verbose":false,"pedantic":false,"user":"\#(BrokerTarget.user)","pass":"\#(user.token)"}"#)
        write("SUB inbox.\(user.user) \(NATSSession.inbox)")
        write("SUB answers.\(user.user) \(NATSSession.answers)")
        write("PING")
    }

    func received(_ input: inout ByteBuffer, on socket: PeerSocket) throws {
        var latest: String?
        while let operation = try NATSOperation.next(from: &input) {
            switch operation {
            case .info: break
            case .ping: write("PONG")
            case .pong: if isSender { delegate?.ready() } else { createConsumer() }
            case .message(NATSSession.inbox, let replyTo, let payload):
                latest = replyTo
                try delegate?.received(payload)
            case .message(_, _, let answer):
                guard answer.readableBytesView.firstRange(of: #""error""#.utf8) == nil else {
                    throw BenchFailure("JetStream refused: \(String(buffer: answer))")
                }
                if isSender { delegate?.taken() } else { delegate?.ready() }
            }
        }
        // As in Roost, one ack covers all earlier messages.
        if let latest { publish([], to: latest) }
    }

    func ended(_ why: String) {
        socket = nil
        delegate?.ended(why)
        delegate = nil
    }

    private func createConsumer() {
        let name: String = user.user
        let request: String = """
            {"stream_name":"people","config":{"durable_name":"\(name)","filter_subject":"people.\(name)",\
            "deliver_subject":"inbox.\(name)","deliver_policy":"new","ack_policy":"all"}}
            """
        publish(Array(request.utf8), to: "$JS.API.CONSUMER.DURABLE.CREATE.people.\(name) answers.\(name)")
    }

    private func publish(_ payload: [UInt8], to subjects: String) {
        write("PUB \(subjects) \(payload.count)")
        socket?.output.writeBytes(payload)
        write("")
    }

    private func write(_ line: String) {
        socket?.output.writeString(line)
        socket?.output.writeStaticString("\r\n")
    }
}
