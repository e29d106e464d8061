import RoostConsensus
import RoostCore
import RoostMessages
import RoostRegisters
import RoostRing

/// Copies a fenced user as a slot is copied: from a majority of the old owners, merged by a majority of the new ones.
/// It holds the account's items, and the messages of about two batches.
struct AccountCopy: Sendable {
    enum Step: Sendable {
        case page(after: CopyCursor, from: NodeID)
        case fetch(ReplicaRequest.Fetch, from: NodeID)
        case write(RestoredData)
    }

    private let user: Address
    private let era: HomeEra
    private var cursors: [(owner: NodeID, after: CopyCursor)] = []
    private var registers: [Address: RegisterState] = [:]
    private var items: [CopyItem] = []
    /// The streams whose messages are still to be read, the current one last.
    private var streams: [(owner: NodeID, user: Address, copy: StreamCopy)] = []
    private var copied: Set<SavedAccount.MessageKey> = []
    private var output = RestoredParts()

    /// Takes the first pages. `nil` unless a majority has the fence under one ballot: only that can never be undone.
    init?(firstPages answers: CallResult<GatewayReply.Kind>, of user: Address, in era: HomeEra) {
        (self.user, self.era) = (user, era)
        func fence(in answer: GatewayReply.Kind) -> Ballot? {
            guard case .page(let page) = answer, case .register(let key, let state) = page.items.first, key.isRegional
            else { return nil }
            return state.promised <= state.accepted ? state.accepted : nil
        }
        let ballots: [Ballot] = answers.accepted.compactMap { fence(in: $0.answer) }
        guard let decided = ballots.first(where: { ballot in answers.isQuorum { fence(in: $0) == ballot } }) else {
            return nil
        }
        for case (let owner, .page(let page)) in answers.accepted where fence(in: .page(page)) == decided {
            take(page, from: owner)
        }
        queueItems()
    }

    var hasAccount: Bool { registers[user]?.value.isEmpty == false }

    /// What to do next; `nil` when the new owners have everything.
    var step: Step? {
        if let (owner, cursor) = cursors.last { return .page(after: cursor, from: owner) }
        guard output.parts.count < 2, let (owner, user, copy) = streams.last, let first = copy.pending.first else {
            return output.parts.first.map { .write($0) }
        }
        let count = UInt32(min(copy.pending.count, Limits.windowMax))
        return .fetch(.init(token: 0, user: user, device: nil, key: copy.key, from: first, count: count), from: owner)
    }

    /// Takes the answer to ``step``. Returns false if the copy must begin again.
    mutating func answered(_ answer: GatewayReply.Kind) -> Bool {
        switch (step, answer) {
        case (.page, .page(let page)):
            take(page, from: cursors.removeLast().owner)
            queueItems()
        case (.fetch, .fetched(let fetched)) where !fetched.isDamaged:
            take(fetched)
        case (.write, .confirmed):
            output.parts.removeFirst()
        default:
            return false
        }
        return true
    }

    private mutating func take(_ page: CopyPage, from owner: NodeID) {
        for item in page.items {
            if case .register(let key, let state) = item {
                if !key.isRegional { registers[key] = state.merged(with: registers[key] ?? state) }
                continue
            }
            items.append(item)
            if case .stream(let user, let copy) = item, !copy.pending.isEmpty { streams.append((owner, user, copy)) }
        }
        if let next = page.next { cursors.append((owner, next)) }
    }

    /// The registers come first, once all pages are read: they name the devices that the messages wait for.
    private mutating func queueItems() {
        guard cursors.isEmpty else { return }
        for (key, state) in era.arriving(registers, of: user) { output.add(.register(key, state)) }
        for item in exchange(&items, with: []) { output.add(item) }
    }

    private mutating func take(_ fetched: GatewayReply.Fetched) {
        var (owner, user, copy): (NodeID, Address, StreamCopy) = streams.removeLast()
        if fetched.watermark >= copy.pending[0] {
            // These were deleted since the page was read. Without the mark they would look like a gap.
            let marks: [StreamCopy.Watermark] = [.init(by: .deleted, upTo: fetched.watermark)]
            output.add(.stream(user, StreamCopy(key: copy.key, sender: copy.sender, watermarks: marks, pending: [])))
        }
        for message in fetched.messages
        where copied.insert(.init(user: user, key: copy.key, number: message.number)).inserted {
            output.add(message, of: copy.key, from: copy.sender, to: user)
        }
        let last: StreamNumber = fetched.messages.last?.number ?? .highest
        copy.pending.removeAll { $0 <= last }
        streams.append((owner, user, copy))
        // Other owners mostly have the same messages.
        while var next = streams.popLast() {
            let (user, key): (Address, StreamKey) = (next.user, next.copy.key)
            next.copy.pending.removeAll { copied.contains(.init(user: user, key: key, number: $0)) }
            if !next.copy.pending.isEmpty { return streams.append(next) }
        }
    }
}
