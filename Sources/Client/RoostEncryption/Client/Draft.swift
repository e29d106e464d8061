import RoostCore

/// A message of this device that is not `sent` yet. Its text is encrypted when there is a connection.
struct Draft: Equatable, Sendable {
    /// The encrypted message that the nodes may have.
    struct Posted: Equatable, Sendable {
        let message: MessageID
        /// The devices that were in the chains, with or without a key slot.
        var readers: [Reader]
        /// Those of them who have joined since.
        var latecomers: [Reader] = []
        /// The members whose keys could not be fetched.
        var leftOut: [UserName] = []
    }

    /// Whether readers may have the message from before a restore. It then keeps its id.
    enum Turn: UInt8, Sendable {
        case first = 0
        /// It was posted, and no `sent` came.
        case unconfirmed = 1
        /// It was `sent`, and comes from its copy.
        case again = 2
    }

    let id: EncryptedSession.DraftID
    /// A user or a group.
    let to: Address
    /// If set, only these devices of the recipient get the message.
    var only: [DeviceID]?
    /// Whether to begin new sessions.
    var renews = false
    /// JSON, or the body of a ``Report``.
    let content: SecretBytes
    let isControl: Bool
    let lifetimeSeconds: UInt32
    /// To a group: if set, only these devices get a key slot. No devices: the announcement that the own ones changed.
    var slots: [Reader]?
    /// To a group: the version of the member list that this device must know first.
    var version: UInt32 = 0
    var posted: Posted?
    /// Of the latest payload, or for the first one, if the draft is composed.
    var seed: PayloadSeed?
    var turn: Turn = .first

    /// Whether it is for the whole conversation, not for single devices.
    var isComposed: Bool { only == nil && slots == nil }
    /// Whether it waits for a reader's first prekey. The lists of blocks and of what has arrived serve only after a
    /// restore, which may have lost that reader's login.
    var isWorthWaiting: Bool {
        if isControl, case .blocks = Content(content.bytes) { return false }
        if isControl, case .received = Content(content.bytes) { return false }
        return isComposed
    }
    var isQuestion: Bool { if isControl, case .resend = Content(content.bytes) { true } else { false } }
    var isForAllMembers: Bool { to.isGroup && isComposed }
    /// Whether it is a ``SecondTurn``. No other control message takes the turn of the copies.
    var isAhead: Bool { isControl && turn == .again }
    var isReport: Bool { only?.isEmpty == true && content.bytes.first == Report.format }

    /// The order of sending.
    static func precedes(_ left: Draft, _ right: Draft) -> Bool {
        (left.isAhead ? 0 : 1, left.id) < (right.isAhead ? 0 : 1, right.id)
    }

    /// The seed to use again. Readers would raise an alarm for a view that no longer `fits`.
    /// A server can answer `STALE_KEYS` and still deliver, so what people see keeps its id then too.
    func keptSeed(if fits: (ChainView) -> Bool) -> PayloadSeed? {
        seed.flatMap { (turn != .first || !isControl) && $0.view.map(fits) != false ? $0 : nil }
    }

    /// New members may ask for a message that is on its way for the first time.
    mutating func add(_ readers: [Reader]) {
        posted?.leftOut.removeAll { readers.contains(.anyDevice(of: $0)) }
        guard turn != .again, let known = posted?.readers else { return }
        let new: [Reader] = readers.filter { !known.contains($0) }
        posted?.readers += new
        posted?.latecomers += new
    }

    /// Its body has left the stream, so it is encrypted again.
    mutating func takeBack() {
        if posted != nil, seed != nil, turn == .first { turn = .unconfirmed }
        posted = nil
    }

    enum Readiness {
        case ready
        case waits
        case lacksKeys([UserName])
    }
}

extension [Draft] {
    func withdrawable(_ id: EncryptedSession.DraftID, evenIfUnconfirmed: Bool) -> Int? {
        firstIndex {
            $0.id == id && $0.posted == nil && ($0.turn == .first || $0.turn == .unconfirmed && evenIfUnconfirmed)
        }
    }

    /// A deletion shows a later member nothing, so it can go as a new message. Its old copy stays until `sent`.
    mutating func renew(deletion draft: Draft) -> Draft? {
        guard draft.turn == .again, case .deletion = Content(draft.content.bytes),
            let index = firstIndex(where: { $0.id == draft.id })
        else { return nil }
        self[index].turn = .first
        self[index].seed = nil
        return self[index]
    }
}

/// A message that cannot be read yet.
struct UnreadMessage: Equatable, Sendable {
    /// How often the sender is asked for the message.
    static let triesMax = 5
    /// The time between two tries. Each one begins a session.
    static let pause = TimeSpan.seconds(3600)
    /// The delay from `drained` to the first try: the sender may be resending already.
    static let firstTryDelay = TimeSpan.seconds(10)
    /// The maximum number of such messages, and again of those that wait for a chain. Further ones are lost.
    static let countMax = 1000
    /// The maximum number from one person, so that nobody can use up the whole limit.
    static let ofPersonMax = 200

    let id: UInt64
    let incoming: Incoming
    /// `nil` as long as the sender's chain is not fetched.
    var message: MessageID?
    var tries = 0
    /// `nil` before the connection has drained.
    var nextTryAt: WallTime?
    /// Whether its group is dissolved, or its author has left it. A removal must not open another way.
    var asksDirectly: Bool = false

    /// After a recovery no other device has the messages that waited. So the last question for one stays open as long
    /// as its author keeps a copy.
    func awaitsAuthor(now: WallTime) -> Bool {
        let sentAt: WallTime = incoming.place.sentAt
        return tries == UnreadMessage.triesMax && sentAt <= now && now.since(sentAt) < SentCopy.lifetime
    }
}

/// Facts about a person besides the keys.
struct PersonState: Equatable, Sendable {
    /// A view that did not agree with this device's chains.
    struct Mismatch: Equatable, Sendable {
        let view: ChainView
        let to: UserName
        /// Whether the user has been warned. Sending is then blocked.
        var isReported = false
    }

    /// Whether the user has written to this person, or accepted them.
    var isAccepted = false
    /// The identity whose safety number was compared. For this account: the one that linking has confirmed.
    var verifiedIdentity: [UInt8]?
    /// An identity that waits for the user: the contact was verified, the server has gone back, or it has replaced
    /// the one that the user had just accepted.
    var newIdentity: [UInt8]?
    var mismatch: Mismatch?
    /// When this device last replied automatically to each of their devices.
    var answeredAt: [DeviceID: WallTime] = [:]
    /// When the user last wrote to this person or, having accepted them, heard from them.
    var talkedAt: WallTime = 0
    /// The id at which a group said that this person's keys may have changed; 0 once they are fetched.
    var keysChangedAt: UInt64 = 0
    var history = IdentityHistory()
    var forks: ChainForks = ChainForks()
    var holder: NameHolder = NameHolder()

    var isVerified: Bool { verifiedIdentity != nil }
    var hasNewKeys: Bool { keysChangedAt > 0 }
    var hasNewIdentity: Bool { newIdentity != nil }
    var awaitsAgreement: Bool { hasNewIdentity || history.hasGoneBack }
    /// Whether an identity or a chain waits for the user.
    var isUndecided: Bool { awaitsAgreement || forks.offered != nil }
    var isBlocked: Bool { hasNewIdentity || forks.offered != nil || mismatch?.isReported == true }

    mutating func forgetIdentity() {
        newIdentity = nil
        verifiedIdentity = nil
        mismatch = nil
        answeredAt = [:]
        forks = ChainForks()
        holder.isFormer = false
    }

    /// Takes the identity in an answer of the server. Returns whether it must wait for the user.
    mutating func take(_ shown: [UInt8], used: [UInt8]?, releasedAt: WallTime, restoredAt: WallTime) -> Bool {
        holder.take(shown, used: used, releasedAt: releasedAt)
        // A release explains why the account was missing.
        if holder.isNew, history.checkedAfter == IdentityHistory.missing(after: restoredAt) {
            history.checkedAfter = restoredAt
        }
        if used == nil, history.differsFromAccepted(shown, restoredAt: restoredAt) { return true }
        let hadGoneBack: Bool = history.hasGoneBack
        history.take(shown, used: used, waiting: newIdentity, restoredAt: restoredAt)
        if hadGoneBack, !history.hasGoneBack { newIdentity = nil }
        return history.hasGoneBack
    }
}
