import RoostCore

/// A message that was sent, for readers who could not decrypt it, or whose nodes have lost it.
struct SentCopy: Equatable, Sendable {
    /// What it takes to send the message again under its id.
    struct Source: Equatable, Sendable {
        let draft: EncryptedSession.DraftID
        let seed: PayloadSeed
        /// When it was last `sent`, by the nodes' clock if they have told it.
        var storedAt: WallTime
        /// Readers who joined just after it. They may ask for it, but it was not written to them.
        var latecomers: [Reader] = []
        /// The members whose keys could not be fetched. They get it without asking.
        var leftOut: [UserName] = []
        /// When it was first `sent`, if it goes again and a block may have dropped it.
        var notedAt: WallTime?
    }

    /// How long copies are kept.
    static let lifetime: TimeSpan = .days(14)
    /// The maximum number of copies. The oldest ones are deleted first.
    static let countMax: Int = 2000

    let message: MessageID
    let to: Address
    var readers: [Reader]
    /// JSON.
    let content: SecretBytes
    let sentAt: WallTime
    /// Release 0.7 kept none.
    var source: Source?

    /// A name that was released since has another holder, even while its identity waits for the person.
    func wasWritten(to users: [UserName], _ people: [UserName: PersonState]) -> Bool {
        guard let source else { return false }
        let names: Set<UserName> = Set(Set(readers).subtracting(source.latecomers).map(\.user))
        return users.allSatisfy { (user: UserName) -> Bool in
            let releasedAt: WallTime = people[user]?.holder.releasedAt ?? 0
            return names.contains(user) && releasedAt <= source.storedAt
        }
    }

    /// Those to whom it was written, and who are no longer in its group.
    func formerMembers(_ keys: KeyStore) -> [UserName] {
        guard let members = keys.members(of: to)?.members else { return [] }
        return Set(Set(readers).subtracting(source?.latecomers ?? []).map(\.user)).subtracting(members).sorted()
    }
}

extension Content {
    /// In base64, a long message can exceed the limit of a body. It then counts as gone.
    static func resent(_ id: MessageID, ifItFits json: SecretBytes?, to: Address?) -> Content {
        let fits: Bool = (json?.bytes.count ?? 0) <= EncryptedSession.contentBytesMax * 3 / 4 - 200
        return .resent(id, fits ? json?.bytes : nil, to: to)
    }
}

/// A sent message that this device can send again under its id.
public struct KeptMessage: Sendable {
    /// Its id.
    public let id: MessageID
    /// Its conversation.
    public let to: Address
    /// What it says.
    public let content: Content
    /// When it was last `sent`.
    public let storedAt: WallTime
    /// Whether its ticks leave somebody out: a further device of a reader or the author, or a former member.
    public let hasUncountedReaders: Bool
}

/// What a device has sent and cannot send again, although no mark of its history shows that. Times are by its clock.
public struct MissingCopies: Sendable {
    /// The changes whose copies have no seed.
    public var changes: [(to: Address, sentAt: WallTime)] = []
    /// Later copies may have pushed out those from before this time.
    public var droppedBefore: WallTime?

    /// Nothing is missing.
    public init() {}
}

/// The copies of a device, oldest first, and who may still get each.
struct SentCopies: Equatable, Sendable {
    /// After this many messages to members who were left out, further copies wait for the next step.
    private static let dueMax: Int = 16

    private(set) var all: [SentCopy]
    private var changed: [MessageID] = []
    /// The messages of which a member was left out.
    private var incomplete: Set<MessageID>

    init(_ copies: [SentCopy] = []) {
        all = copies.sorted { ($0.sentAt, $0.source?.draft ?? 0) < ($1.sentAt, $1.source?.draft ?? 0) }
        incomplete = Set(copies.filter { $0.source?.leftOut.isEmpty == false }.map(\.message))
    }

    mutating func takeChanges() -> [SessionRecord] { exchange(&changed, with: []).map(SessionRecord.copy) }

    /// A draft is `sent`. A second turn gives its copy neither more time nor more readers.
    mutating func keep(_ draft: Draft, storedAt: WallTime, now: WallTime) {
        guard let posted = draft.posted, draft.isComposed else { return }
        changed.append(posted.message)
        if draft.turn == .again {
            if let index = all.firstIndex(where: { $0.message == posted.message }) {
                all[index].source?.storedAt = storedAt
                let earlier: [UserName] = all[index].source?.leftOut ?? []
                all[index].source?.leftOut = Set(earlier + posted.leftOut).sorted()
                noteLeftOut(at: index)
            }
            return
        }
        if draft.to.isGroup, let old = earlier(of: draft) { _ = remove(old.message) }
        all.append(
            SentCopy(
                message: posted.message, to: draft.to, readers: posted.readers, content: draft.content, sentAt: now,
                source: draft.seed.map {
                    SentCopy.Source(
                        draft: draft.id, seed: $0, storedAt: storedAt, latecomers: posted.latecomers,
                        leftOut: posted.leftOut)
                }))
        noteLeftOut(at: all.count - 1)
    }

    /// Returns the id of the message's draft.
    mutating func remove(_ message: MessageID) -> EncryptedSession.DraftID? {
        guard let index = all.firstIndex(where: { $0.message == message }) else { return nil }
        return remove(at: index).source?.draft
    }

    @discardableResult
    private mutating func remove(at index: Int) -> SentCopy {
        changed.append(all[index].message)
        incomplete.remove(all[index].message)
        return all.remove(at: index)
    }

    /// Spares those that are being sent again.
    mutating func dropOld(now: WallTime, sparing drafts: [Draft]) {
        let old: Int = all.prefix { now.since($0.sentAt) >= SentCopy.lifetime }.count
        let count: Int = max(all.count - SentCopy.countMax, old)
        guard count > 0 else { return }
        let spared: Set<EncryptedSession.DraftID?> = Set(drafts.lazy.filter { $0.turn == .again }.map(\.id))
        for index in (0..<count).reversed() where !spared.contains(all[index].source?.draft) {
            remove(at: index)
        }
    }

    // MARK: Readers

    mutating func add(_ readers: [Reader], to group: Address, where isConcerned: (SentCopy) -> Bool) {
        for index in all.indices where all[index].to == group {
            // A name that comes back may have another holder.
            takeLeftOut(at: index) { readers.contains(.anyDevice(of: $0)) }
        }
        for index in all.indices where all[index].to == group && isConcerned(all[index]) {
            let new: [Reader] = readers.filter { !all[index].readers.contains($0) }
            all[index].readers += new
            all[index].source?.latecomers += new
            changed.append(all[index].message)
        }
    }

    mutating func removeReader(_ user: UserName) {
        for index in all.indices where all[index].readers.contains(where: { $0.user == user }) {
            all[index].readers.removeAll { $0.user == user }
            changed.append(all[index].message)
        }
    }

    // MARK: Members who were left out

    /// Each such member, with the latest draft that it lacks. Forgets those who have gone or have a new identity.
    mutating func leftOut(_ keys: KeyStore) -> [UserName: EncryptedSession.DraftID] {
        guard !incomplete.isEmpty else { return [:] }
        var latest: [UserName: EncryptedSession.DraftID] = [:]
        for index in all.indices where all[index].source?.leftOut.isEmpty == false {
            let members: [UserName] = keys.members(of: all[index].to)?.members ?? []
            let entitled: Set<UserName> = Set(all[index].readers.map(\.user)).intersection(members)
            takeLeftOut(at: index) { !entitled.contains($0) }
            guard let source = all[index].source else { continue }
            for member in source.leftOut { latest[member] = max(latest[member] ?? 0, source.draft) }
        }
        return latest
    }

    /// The next copies for members whose keys have come, each with the devices for one body.
    mutating func takeDue(_ known: MemberKeys, except busy: Set<Address>) -> [(SentCopy, [Reader])] {
        var due: [(SentCopy, [Reader])] = []
        for (index, copy) in all.enumerated() where due.count < SentCopies.dueMax && !busy.contains(copy.to) {
            guard let source = copy.source, let list = known.keys.members(of: copy.to), list.isAgreed else { continue }
            let users: Set<UserName> = takeLeftOut(at: index) { known.hasAnswer(about: $0, after: source.draft) }
            guard !users.isEmpty else { continue }
            let readers: [Reader] = known.keys.readers(in: list).filter { users.contains($0.user) }
            due += PersonBody.batches(of: readers, slotsMax: PersonBody.slotsMax).map { (copy, $0) }
        }
        return due
    }

    @discardableResult
    private mutating func takeLeftOut(at index: Int, where isTaken: (UserName) -> Bool) -> Set<UserName> {
        let taken: Set<UserName> = Set(all[index].source?.leftOut.filter(isTaken) ?? [])
        guard !taken.isEmpty else { return [] }
        all[index].source?.leftOut.removeAll(where: taken.contains)
        changed.append(all[index].message)
        noteLeftOut(at: index)
        return taken
    }

    private mutating func noteLeftOut(at index: Int) {
        incomplete.remove(all[index].message)
        if all[index].source?.leftOut.isEmpty == false { incomplete.insert(all[index].message) }
    }

    // MARK: Sending again

    func messages(_ keys: KeyStore) -> [KeptMessage] {
        all.compactMap { copy in
            copy.source.map { source in
                KeptMessage(
                    id: copy.message, to: copy.to, content: Content(copy.content.bytes), storedAt: source.storedAt,
                    hasUncountedReaders: copy.readers.contains { keys[$0.user].chain.hasHadSeveralReaders }
                        || !copy.formerMembers(keys).isEmpty)
            }
        }
    }

    var missing: MissingCopies {
        var result: MissingCopies = MissingCopies()
        if all.count >= SentCopy.countMax { result.droppedBefore = all.first?.sentAt }
        for copy in all where copy.source == nil {
            switch Content(copy.content.bytes) {
            case .edit, .deletion, .reaction, .lifetime: result.changes.append((to: copy.to, sentAt: copy.sentAt))
            default: break
            }
        }
        return result
    }

    /// Two ticks show that no block has dropped a text or a file. A change only borrows those of a later message.
    mutating func setNotes(for turns: [SecondTurn]) {
        let isDelivered: [MessageID: Bool] = turns.flatMap(\.messages).reduce(into: [:]) { $0[$1.id] = $1.isDelivered }
        for (index, copy) in all.enumerated() where !copy.to.isGroup {
            guard let source = copy.source, let isDelivered = isDelivered[copy.message] else { continue }
            switch (Content(copy.content.bytes), isDelivered) {
            case (.text, true), (.file, true): all[index].source?.notedAt = nil
            default: all[index].source?.notedAt = source.notedAt ?? source.storedAt
            }
            changed.append(copy.message)
        }
    }

    /// Puts messages back among the drafts. Their old ids place them before all that was written later.
    func merging(_ messages: Set<MessageID>, into drafts: [Draft]) -> [Draft] {
        let waiting: Set<EncryptedSession.DraftID> = Set(drafts.map(\.id))
        let again: [Draft] = all.compactMap { copy in
            guard messages.contains(copy.message), let source = copy.source, !waiting.contains(source.draft) else {
                return nil
            }
            return Draft(
                id: source.draft, to: copy.to, content: copy.content, isControl: false,
                lifetimeSeconds: Content(copy.content.bytes).lifetimeSeconds, seed: source.seed, turn: .again)
        }
        return (drafts + again).sorted(by: Draft.precedes)
    }

    /// The drafts that go ahead of copies. Each has the conversation of the messages that it names.
    func drafts(for turns: [SecondTurn], takeID: () -> EncryptedSession.DraftID) -> [Draft] {
        turns.compactMap { turn in
            guard let copy = all.first(where: { $0.message == turn.messages.first?.id }) else { return nil }
            do throws(Refused) {
                let json: SecretBytes = SecretBytes(try Content.secondTurn(turn).json())
                return Draft(
                    id: takeID(), to: copy.to, content: json, isControl: true, lifetimeSeconds: 0, turn: .again)
            } catch {
                return nil  // The copies arrive without it.
            }
        }
    }

    /// If the draft is a list, and its two people never had a second device: the copies to there that have two ticks,
    /// and the lists that name no others.
    func needless(behind list: Draft, among drafts: [Draft], _ keys: KeyStore) -> Set<EncryptedSession.DraftID> {
        guard list.isAhead, let reader = list.to.user,
            ![reader, keys.own.user].contains(where: { keys[$0].chain.hasHadSeveralReaders })
        else { return [] }
        var delivered: Set<MessageID> = []
        var result: Set<EncryptedSession.DraftID> = []
        let waiting: [Draft] = drafts.filter { $0.to == list.to && $0.turn == .again && $0.posted == nil }
        for draft in waiting where draft.isAhead {
            guard case .secondTurn(let turn) = Content(draft.content.bytes) else { continue }
            delivered.formUnion(turn.messages.filter(\.isDelivered).map(\.id))
            if turn.messages.allSatisfy(\.isDelivered) { result.insert(draft.id) }
        }
        result.formUnion(all.compactMap { delivered.contains($0.message) ? $0.source?.draft : nil })
        return result.intersection(waiting.map(\.id))
    }

    /// The copy from which a draft comes.
    func copy(for draft: Draft) -> SentCopy? {
        draft.turn == .again ? earlier(of: draft) : nil
    }

    /// The same, also for a deletion that goes as a new message.
    func earlier(of draft: Draft) -> SentCopy? { all.first { $0.source?.draft == draft.id } }

    /// A copy leaves only under its id, and only if all who would get it were meant to.
    func allow(_ draft: Draft, with seed: PayloadSeed?, for users: [UserName], people: [UserName: PersonState]) -> Bool
    {
        guard draft.turn == .again else { return true }
        guard draft.isAhead else { return seed != nil && copy(for: draft)?.wasWritten(to: users, people) == true }
        guard case .secondTurn(let turn) = Content(draft.content.bytes) else { return false }
        let named: Set<MessageID> = Set(turn.messages.map(\.id))
        return all.contains { named.contains($0.message) && $0.wasWritten(to: users, people) }
    }
}
