import NIOCore
import RoostConnection
import RoostCore

/// A broker. A message is a publication to the receiver's topic, and its receipt is one to the sender's.
enum BrokerTarget: LoadTarget {
    case mqtt, nats

    /// The user name of every client. The password is the token of its credentials.
    static let user = "bench"

    var tellsSent: Bool { true }
    var bodyForm: LoadBody.Form { .bytes }

    func connect(_ sender: LoadSender, _ plan: PairPlan, on loop: any EventLoop) -> EventLoopFuture<Void> {
        PeerSocket.connect(to: plan.senderNode, BrokerSenderLink(self, plan, sender).session, on: loop)
    }

    func connect(_ receiver: LoadReceiver, _ plan: PairPlan, on loop: any EventLoop) -> EventLoopFuture<Void> {
        PeerSocket.connect(to: plan.receiverNode, BrokerReceiverLink(self, plan, receiver).session, on: loop)
    }

    fileprivate func session(_ plan: PairPlan, isSender: Bool, _ delegate: any BrokerSessionDelegate)
        -> any BrokerSession
    {
        let (user, other): (Credentials, Credentials) =
            isSender ? (plan.sender, plan.receiver) : (plan.receiver, plan.sender)
        return switch self {
        case .mqtt: MQTTSession(user, with: other, delegate)
        case .nats: NATSSession(user, with: other, isSender: isSender, delegate)
        }
    }
}

/// The sending end of a pair on a broker.
private final class BrokerSenderLink: SenderLink, BrokerSessionDelegate {
    private let sender: LoadSender
    private let broker: BrokerTarget
    private let plan: PairPlan
    private(set) lazy var session: any BrokerSession = broker.session(plan, isSender: true, self)
    private var sentUpTo: StreamNumber = 0

    init(_ broker: BrokerTarget, _ plan: PairPlan, _ sender: LoadSender) {
        self.broker = broker
        self.plan = plan
        self.sender = sender
    }

    func send(_ number: StreamNumber, _ body: [UInt8], isRetry: Bool) {
        session.publish(body)
    }

    func flush() {
        session.flush()
    }

    func close() {
        session.close()
    }

    func ready() {
        sender.opened(self)
        sender.becameReady()
    }

    func received(_ payload: ByteBuffer) throws {
        guard let number = payload.getInteger(at: payload.readerIndex).flatMap(StreamNumber.init(exactly:)) else {
            throw BenchFailure("a receipt without a number")
        }
        sender.delivered(number)
    }

    func taken() {
        sentUpTo = sentUpTo.next
        sender.sent(upTo: sentUpTo)
    }

    func ended(_ why: String) {
        sender.ended(why)
    }
}

/// The receiving end: it answers each message with a publication of its number.
private final class BrokerReceiverLink: ReceiverLink, BrokerSessionDelegate {
    private let receiver: LoadReceiver
    private let broker: BrokerTarget
    private let plan: PairPlan
    private(set) lazy var session: any BrokerSession = broker.session(plan, isSender: false, self)

    init(_ broker: BrokerTarget, _ plan: PairPlan, _ receiver: LoadReceiver) {
        self.broker = broker
        self.plan = plan
        self.receiver = receiver
    }

    func close() {
        session.close()
    }

    func ready() {
        receiver.opened(self)
        receiver.becameReady()
    }

    func received(_ payload: ByteBuffer) throws {
        let body = Array(payload.readableBytesView)
        guard let number = LoadBody.number(of: body, form: .bytes) else {
            throw BenchFailure("a message without a number")
        }
        receiver.received(number, body)
        session.publish(withUnsafeBytes(of: number.rawValue.bigEndian) { Array($0) })
    }

    func taken() {}

    func ended(_ why: String) {
        receiver.ended(why)
    }
}
