import RoostCore
import RoostFrames

/// One device of a person: a correct client that follows the rules of the protocol and remembers what it was promised.
package struct Person: Sendable {
    /// The number of every stream in the simulation: streams differ only by sender and recipient.
    static let streamID: StreamID = 1

    /// The messages from this person to another one, or to a group.
    package struct Outbox: Sendable {
        let to: Int
        /// Messages written so far.
        package var produced: StreamNumber = 0
        /// The number up to which the messages are `sent`.
        package var sentUpTo: StreamNumber = 0
        /// The number up to which the messages were reported as delivered.
        package var deliveredUpTo: StreamNumber = 0
        /// The number up to which the messages were reported as read.
        var readUpTo: StreamNumber = 0
        /// Messages that were reported as expired.
        var expired = NumberRuns()
        /// The next message to write to this connection.
        var next: StreamNumber = 1
        /// The highest number that was ever written to any connection: messages up to here are retries.
        package var written: StreamNumber = 0
        /// A message was refused, and the client tries again in a moment.
        var isPausing = false
        /// After an accepted loss the owners know less than was `sent`. The client then uses another stream.
        var isGivenUp = false
        /// The first number of which the person's other devices must get copies; `nil` while there is no other device,
        /// or none that the node must know.
        var copiedFrom: StreamNumber?
        /// How often a group's answer was that the person is not a member.
        var refusals = 0

        package init(to: Int) { self.to = to }

        mutating func produce() { produced = produced.next }

        /// The next message to write to the connection; `nil` if there is none.
        mutating func takeNext() -> (number: StreamNumber, isRetry: Bool)? {
            guard !isPausing, next <= produced else { return nil }
            defer { (written, next) = (max(written, next), next.next) }
            return (next, next <= written)
        }

        mutating func note(deliveredUpTo upTo: StreamNumber) { deliveredUpTo = max(deliveredUpTo, upTo) }

        package mutating func note(_ receipt: StreamReceipt) {
            note(deliveredUpTo: receipt.deliveredUpTo)
            readUpTo = max(readUpTo, receipt.readUpTo)
            _ = expired.formUnion(receipt.expired)
        }

        /// Sends all messages again that are not `sent`.
        mutating func rewind() { (isPausing, next) = (false, sentUpTo.next) }
    }

    /// The state of the connection.
    enum Link: Equatable, Sendable {
        /// The client will connect by itself.
        case offline
        /// `hello` or its answer is on its way.
        case greeting(node: Int, connection: Int)
        /// The client has got `welcome`.
        case online(node: Int, connection: Int)

        var ends: (node: Int, connection: Int)? {
            switch self {
            case .offline: nil
            case .greeting(let node, let connection), .online(let node, let connection): (node, connection)
            }
        }
    }

    /// The state of a device that its user has lost.
    enum Revocation: Equatable, Sendable {
        /// The device is in use. Can become `asked`.
        case none
        /// Its removal was requested and may have happened: it need not get messages any more. Can become `done`.
        case asked
        /// Its removal was confirmed: it must not be able to log in on connections after this one.
        case done(afterConnection: Int)
    }

    let index: Int
    package let user: Address
    let device: DeviceID
    let token: AccessToken
    let window: Int
    var name: String { user.text }
    /// The index of the person's first device, if this is another one.
    var first: Int?
    /// The indices of the person's other devices, if this is the first. There is at most one, except in scenarios.
    var others: [Int] = []
    /// Whether the device is being removed from its account.
    var revocation = Revocation.none
    /// When the link of the device was confirmed, if it is not the person's first.
    var linkedAt: Instant?
    /// The token of the second device, while the person wants to link it.
    var linking: AccessToken?
    /// The first connection on which the node must know that there is another device.
    var knownFromConnection: Int?
    /// For streams that are older than this second device: the first number that it must get.
    var owed: [StreamKey: StreamNumber] = [:]
    var link = Link.offline
    package var outbox: [Outbox] = []
    /// The messages from this person to each group of the run, in their order. Only a first device has any.
    var groupOutbox: [Outbox] = []
    var groupLeft = 0
    /// The device's watermark for each stream. It makes delivery exactly once.
    package var watermarks: [StreamKey: StreamNumber] = [:]
    /// For each stream, the number up to which the owners dropped messages that the device had not stored.
    var missed: [StreamKey: StreamNumber] = [:]
    /// The same for the device in ``linking``.
    var missedWhileLinking: [StreamKey: StreamNumber] = [:]
    /// Messages on this connection that the device has stored and not acked yet.
    var unacknowledged: [StreamKey: StreamNumber] = [:]
    /// Messages on this connection since the last ack.
    package var inFlight = 0
    var receivedCount = 0
    /// For each stream, the number up to which the person has seen the messages.
    package var seen: [StreamKey: StreamNumber] = [:]
    /// Messages that were not `sent` when they arrived, or when the client reported them as read.
    var unsentReads: Set<StreamNumber> = []
    /// For each stream, the number up to which messages were reported as read on this connection.
    var reportedRead: [StreamKey: StreamNumber] = [:]
    /// The client is about to read its messages.
    var isReading = false
    /// The backlog of this connection is complete.
    var hasDrained = false
    /// Receipts of this connection that the client has not confirmed yet.
    var receiptsDue: [StreamReceipt] = []
    /// The people on its screen.
    package var watches: [Int] = []
    /// The client has disconnected and stays away until it is told to return.
    var isResting = false
    /// The machine to which it will connect, if it has chosen one.
    var wantedHost: Int?
    var sentCount: Int { outbox.reduce(0) { $0 + Int($1.sentUpTo.rawValue) } }
    var left: Int

    package init(index: Int, token: AccessToken, window: Int = 0, left: Int = 0) {
        (self.index, user, device, self.token) = (index, Address(token.user), token.device, token)
        (self.window, self.left) = (window, left)
    }

    /// The stream on which others get this person's messages.
    package var streamKey: StreamKey { StreamKey(device: device, stream: Person.streamID) }

    /// The stream on which the person's other devices get copies of the messages to one recipient.
    func copyKey(to recipient: Address) -> StreamKey { .copy(of: device, to: recipient, stream: Person.streamID) }

    /// The privacy settings of a person: every third one hides its presence.
    static func privacy(of index: Int) -> Privacy {
        let sharesReads = sharesReads(index)
        guard index % 3 == 2 else { return Privacy(readReceipts: sharesReads) }
        return Privacy(presence: index % 2 == 0 ? .nobody : .contacts, readReceipts: sharesReads)
    }

    /// Whether a person shares read receipts: three of four do.
    static func sharesReads(_ index: Int) -> Bool { index % 4 != 2 }

    /// The only valid body of message `number` between these two people.
    static func body(from: Int, to: Int, number: StreamNumber) -> [UInt8] {
        Array("\(from)>\(to)#\(number) ".utf8) + Array(repeating: 0x2E, count: Int(number.rawValue * 37 % 200))
    }
}

extension AccessToken {
    /// The token of a new device.
    package init(user: UserName, random: inout SeededRandom) {
        let secret = (0..<AccessToken.secretBytes).map { _ in UInt8(truncatingIfNeeded: random.next()) }
        self.init(user: user, device: DeviceID(random.next() | 1), secret: secret)
    }
}
