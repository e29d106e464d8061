import OrderedCollections
import RoostConsensus
import RoostCore
import RoostRing

/// A sequencer's work on one group. It proceeds in rounds, each from reading the current state to removing finished
/// numbers from the sequence. A round fails if an owner is unreachable or another sequencer is ahead. The next one then
/// starts from the beginning, because every step may safely be repeated.
struct GroupSequencer: Sendable {
    /// The state of a round. Each step leads to the next one, or back to `waiting`.
    enum Step: Equatable, Sendable {
        /// No round in progress; the next check is at this time.
        case waiting(until: Instant)
        /// Reading the group's sequence.
        case readingOrder
        /// Reading the member list.
        case readingList
        /// Asking the group's owners for waiting messages.
        case collecting
        /// Some owners have an older member list: deciding it again, so that they learn of it.
        case republishingList
        /// Assigning numbers.
        case assigning
        /// Reading message bodies from an owner.
        case fetching
        /// Sending messages to the members' mailboxes.
        case fanningOut
        /// Telling the group's owners what is finished.
        case finishing
        /// Noting in the member list which changes all members have received.
        case publishingChanges
        /// Removing finished numbers from the sequence.
        case closing
    }

    /// Identifies the round, so that answers to an earlier one are ignored.
    var round: GatewayToken = 0
    var step: Step
    /// Whether new work has arrived since the round began.
    var hasNewWork = false
    /// How long to wait before the next check. Doubled after each unsuccessful one.
    var pause = GroupSequencer.takeoverDelay
    /// The generation of the sequence at the last check.
    var generationSeen: UInt64 = 0
    /// Identifies the requests to owners in this step.
    var token: GatewayToken = 0
    /// When to ask silent owners again.
    var retryAt = Instant.distantFuture
    /// When to give up the round.
    var deadline = Instant.distantFuture
    var order = GroupOrder()
    var group: Group?
    /// The hash of the encoded member list.
    var listHash: UInt64 = 0
    /// Owners that have answered, one bit each.
    var answered: UInt8 = 0
    var waiting: [StreamKey: GroupPlan.Waiting] = [:]
    /// Whether the member list was already decided again in this round.
    var hasRepublishedList = false
    /// Streams in which the last round found a gap, or messages held by too few owners. They may be finished already.
    var incomplete: [StreamKey] = []
    /// Streams that owners must report in this round even without waiting messages.
    var asked: Set<StreamKey> = []
    /// Finished streams that some owner does not know to be finished.
    var lagging: [ReplicaRequest.Finish.Stream] = []
    /// The numbers that this round handles: the first ones of the window.
    var chunk: [GroupOrder.Assignment] = []
    /// Everything up to this number was already delivered by another sequencer.
    var publishedNumber: StreamNumber = 0
    /// The bodies read so far.
    var bodies: [GroupOrder.Item: GatewayReply.Fetched.Message] = [:]
    /// Which owner to read bodies from, counted from this node.
    var source = 0
    var fanOuts: [GroupFanOut] = []

    /// The authors of the streams whose bodies were read.
    var writers: [StreamKey: Address] = [:]

    /// The author of a stream.
    func author(of key: StreamKey) -> Address? { waiting[key]?.author ?? writers[key] }

    /// Whether a numbered message was already delivered to all mailboxes before this round.
    func isFinished(_ assignment: GroupOrder.Assignment) -> Bool {
        guard case .message(let key, let number) = assignment.item else { return false }
        return number <= waiting[key]?.watermark ?? 0
    }

    /// How long the next owner in line waits before it checks whether a group makes progress.
    static let takeoverDelay = TimeSpan.milliseconds(1500)
    /// The longest pause between unsuccessful checks.
    static let pauseMax = TimeSpan.seconds(30)
    /// How long a round may take.
    static let roundDeadline = TimeSpan.seconds(20)
    /// How many numbers one round handles. Bounds the bodies in memory.
    static let chunkMax = 64

    /// Whether a round is in progress.
    var isBusy: Bool {
        if case .waiting = step { return false }
        return true
    }
}

/// Messages being sent to the same set of members.
struct GroupFanOut: Sendable {
    /// The recipients in one slot.
    struct Place: Sendable {
        let slot: Slot
        var version: SlotVersion
        var owners: Owners
        /// Owners that have everything on disk, one bit each.
        var kept: UInt8 = 0
        var recipients: [FanOut.Recipient]
    }

    /// Identifies the requests. It changes with the owners, so that late answers of earlier owners are ignored.
    private(set) var token: GatewayToken
    let messages: [FanOut.Message]
    var places: [Place]

    var isDone: Bool { places.allSatisfy { $0.owners.isQuorum($0.kept) } }

    init(
        token: GatewayToken, messages: [FanOut.Message], audience: [Group.Member], order: GroupOrder,
        ring: RingTable
    ) {
        self.token = token
        self.messages = messages
        var bySlot: OrderedDictionary<Slot, [FanOut.Recipient]> = [:]
        for member in audience {
            let slot = ring.slot(of: member.address)
            // A change that is not published yet still has its number in the window.
            let made = order.window.first { $0.item == .change(member.since) }?.number
            let first = member.firstNumber == 0 ? made ?? 1 : member.firstNumber
            bySlot[slot, default: []].append(
                .init(
                    slot: slot, version: ring.version(of: slot), member: member.address, since: member.since,
                    floor: first.previous))
        }
        places = bySlot.map { slot, recipients in
            Place(slot: slot, version: ring.version(of: slot), owners: ring.owners(of: slot), recipients: recipients)
        }
    }

    /// Restarts the slots whose owners have changed.
    mutating func adopt(_ ring: RingTable, token: GatewayToken) {
        guard places.contains(where: { ring.version(of: $0.slot) != $0.version }) else { return }
        self.token = token
        for index in places.indices {
            let version = ring.version(of: places[index].slot)
            guard version != places[index].version else { continue }
            places[index].version = version
            places[index].owners = ring.owners(of: places[index].slot)
            places[index].kept = 0
            for place in places[index].recipients.indices { places[index].recipients[place].version = version }
        }
    }

    /// What to send to each node that has not confirmed everything yet.
    func requests(of group: Address) -> [(node: NodeID, FanOut)] {
        var byNode: OrderedDictionary<NodeID, [FanOut.Recipient]> = [:]
        for place in places where !place.owners.isQuorum(place.kept) {
            for (bit, owner) in place.owners.enumerated() where place.kept & 1 << UInt8(bit) == 0 {
                byNode[owner, default: []] += place.recipients
            }
        }
        return byNode.map { node, recipients in
            (node, FanOut(token: token, group: group, messages: messages, recipients: recipients))
        }
    }

    /// Notes that a node has everything for these slots.
    mutating func kept(_ slots: [Slot], by node: NodeID) {
        let slots = Set(slots)
        for index in places.indices where slots.contains(places[index].slot) {
            guard let bit = places[index].owners.firstIndex(of: node) else { continue }
            places[index].kept |= 1 << UInt8(bit)
        }
    }
}
