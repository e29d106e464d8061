import RoostCore
import RoostServerCore

/// The changes that people make to their relations: contacts, blocks, settings and erased conversations. Each person
/// requests one change at a time, and repeats the request until a node confirms it.
struct RelationLoad: Sendable {
    /// Two people; the first one wants the change.
    struct Pair: Hashable, Sendable {
        let owner: Int
        let other: Int
    }

    /// One change that a person wants.
    enum RelationChange: Hashable, Sendable {
        /// Add the other to a list, or remove it.
        case list(People.List, isOn: Bool)
        /// Change who may start a conversation.
        case firstMessages(Audience)
        /// Accept the other as a sender, whatever the setting.
        case accept
        /// Erase the conversation on both sides.
        case erase
        /// Drop the waiting messages from the other person: the second half of a block.
        case drop
    }

    /// A wanted change with its current request.
    struct PendingChange: Sendable {
        let pair: Pair
        let change: RelationChange
        /// The node and the token of the request; `nil` between two attempts.
        var at: (node: Int, token: UInt64)?

        /// Whether this change ends a block of the other person. An attempt without an answer may already have ended
        /// it.
        func ends(_ block: Pair) -> Bool { pair == block && change == .list(.blocked, isOn: false) }
    }

    /// The confirmed relation of one person to another.
    struct Standing: Equatable, Sendable {
        var isContact = false
        var isBlocked = false
    }

    /// A conversation whose erasure was confirmed, fully or on one side.
    struct Erased: Sendable {
        /// Whether the copies for the sender's own devices are erased as well.
        let includesCopies: Bool
        /// The numbers up to which its streams were `sent` when the erasure was requested.
        let sent: [RunRecord.Stream: StreamNumber]
        /// The last connection that began before the answer.
        let lastConnection: Int
    }

    /// Register and mailbox requests with this token or a higher one belong to relations.
    static let firstToken: UInt64 = 1 << 41

    /// The changes that each person still wants. The first one is being requested.
    private(set) var pending: [Int: [PendingChange]] = [:]
    private var nextToken = RelationLoad.firstToken
    /// Entries are never removed. A missing one means the initial relation.
    var standings: [Pair: Standing] = [:]
    /// Pairs in which the second person ever was, or was about to be, a contact of the first.
    var everContacts: Set<Pair> = []
    /// Pairs in which the first person ever blocked, or was about to block, the second.
    var everBlocked: Set<Pair> = []
    /// Numbers that need not arrive.
    var waivers: [Waiver] = []
    /// The waiver of the current attempt, by person.
    var openWaivers: [Int: Int] = [:]
    /// Numbers that must not arrive: when they were written, their reader had blocked their author, and all owners of
    /// the slot at this version knew it.
    var silenced: [RunRecord.Stream: [StreamNumber: SlotVersion]] = [:]
    /// People with a confirmed restriction of who may write first.
    var restricted: [Int: Audience] = [:]
    /// Pairs in which the first person may have accepted the second, by a request or by writing to it.
    var everAccepted: Set<Pair> = []
    /// Numbers that must not arrive yet: when they were written, their author had to ask the reader first, and all
    /// owners of the slot at this version knew it.
    var held: [RunRecord.Stream: [StreamNumber: SlotVersion]] = [:]
    /// The numbers up to which streams were `sent` when the erasure was first requested, by person.
    var sentBefore: [Int: [RunRecord.Stream: StreamNumber]] = [:]
    var erased: [Erased] = []

    /// Whether any change is not confirmed yet.
    var isWaiting: Bool { pending.values.contains { !$0.isEmpty } }

    /// The change that a person is requesting.
    func first(of person: Int) -> PendingChange? { pending[person]?.first }

    /// Adds a change. Returns whether it is the only one of its person.
    mutating func add(_ change: RelationChange, _ pair: Pair) -> Bool {
        pending[pair.owner, default: []].append(PendingChange(pair: pair, change: change))
        return pending[pair.owner]?.count == 1
    }

    /// Requests the first change of a person. Returns the token of the answer.
    mutating func ask(_ person: Int, at node: Int) -> UInt64 {
        nextToken += 1
        pending[person]?[0].at = (node, nextToken)
        return nextToken
    }

    /// An answer has arrived. Returns whose change it belongs to; `nil` if nobody waits for it.
    mutating func answered(_ token: UInt64) -> Int? {
        let person = pending.first { $0.value.first?.at?.token == token }?.key
        if let person { pending[person]?[0].at = nil }
        return person
    }

    /// Adds a change right after the first one of a person.
    mutating func addNext(_ change: RelationChange, _ pair: Pair) {
        pending[pair.owner]?.insert(PendingChange(pair: pair, change: change), at: 1)
    }

    /// The first change of a person was confirmed.
    mutating func removeFirst(of person: Int) { pending[person]?.removeFirst() }

    /// A node died with its requests. Returns the people who must repeat theirs.
    mutating func nodeDied(_ node: Int) -> [Int] {
        let left = pending.filter { $0.value.first?.at?.node == node }.keys.sorted()
        for person in left { pending[person]?[0].at = nil }
        return left
    }
}
