import RoostCore
import RoostMessages
import RoostRegisters

/// The groups of a run: the requested changes of their lists, and the messages that their members got.
struct GroupLoad: Sendable {
    /// A message as its author wrote it.
    struct Message: Hashable, Sendable {
        let author: Int
        let stream: StreamID
        let number: StreamNumber
    }

    /// The content of one place in a group's sequence.
    enum Item: Equatable, Sendable {
        case message(Message)
        case event(version: GroupVersion, GroupEvent.Kind, by: Address, [Address])
    }

    /// A requested change of a member list.
    struct Change: Sendable {
        let group: Int
        let change: GroupChange
        let id: UInt64
        var begin: Instant?
        var node = 0
        var answer: RegisterAnswer?

        /// Whether the outcome is known.
        var isAnswered: Bool {
            switch answer {
            case .value, .refused: true
            case .unavailable, .outcomeUnknown, nil: false
            }
        }
    }

    /// One group.
    struct SimulatedGroup: Sendable {
        let address: Address
        /// The first members, with the creator first.
        let founders: [Int]
        var isMade = false
        /// The content of each place in the sequence, as the first reader got it.
        var order: [StreamNumber: Item] = [:]
        /// The last place of each message. A rewind may give it a further one.
        var places: [Message: StreamNumber] = [:]
        /// When somebody first got each event `restored`, and its members.
        var rewinds: [StreamNumber: (at: Instant, members: [Address])] = [:]
        /// When each message was first written to a connection.
        var written: [Message: Instant] = [:]
        /// When each message was first reported as `sent`.
        var sent: [Message: Instant] = [:]
        /// The messages that got `NOT_A_MEMBER`, in this order.
        var refused: [Message] = []
        /// The places that each person got.
        var received: [Int: Set<StreamNumber>] = [:]
        /// The change that made each version, as far as answers say so.
        var changes: [GroupVersion: Int] = [:]

        var top: StreamNumber { order.keys.max() ?? 0 }
    }

    var groups: [SimulatedGroup] = []
    var changes: [Change] = []
    /// Changes without an answer.
    var open: [Int] = []
    /// The number up to which the streams in the groups' mailboxes are finished, as a sequencer reported.
    var finished: [StreamKey: StreamNumber] = [:]
    /// The content of each fan-out, by its token and the region of its recipients.
    var fanOuts: [GatewayToken: [Int: FanOut]] = [:]

    /// A node died: its open operations get no answer.
    mutating func nodeDied(_ node: Int) {
        open.removeAll { changes[$0].node == node }
    }

    /// Register requests with this token or a higher one belong to groups.
    static let firstToken: UInt64 = 1 << 40

    func place(of address: Address) -> Int? { groups.firstIndex { $0.address == address } }

    /// The only valid body of a message to a group.
    static func body(group: Int, _ message: Message) -> [UInt8] {
        Array("g\(group) \(message.author)/\(message.stream)#\(message.number) ".utf8)
            + Array(repeating: 0x2E, count: Int(message.number.rawValue * 41 % 160))
    }
}

/// The messages from one person to one group.
struct GroupOutbox: Sendable {
    let group: Int
    /// The current stream.
    var stream: StreamID = 1
    var produced: StreamNumber = 0
    var sentUpTo: StreamNumber = 0
    var next: StreamNumber = 1
    var written: StreamNumber = 0
    var isPausing = false
    /// How often the answer was that the person is not a member.
    var refusals = 0

    /// The person is not a member: drops the messages that are not `sent`, and uses their numbers for the next ones.
    mutating func giveUp() {
        produced = sentUpTo
        next = sentUpTo.next
        refusals += 1
    }
}
