import RoostConsensus
import RoostCore
import RoostMessages
import RoostRegisters

/// Reads some accounts of a slot with the requests that copy a slot. So an idle account is not loaded.
public struct SlotExport: Sendable {
    /// The messages of one export, unless a single account has more.
    private static let bytesMax: Int = 4 << 20
    /// How many accounts one export may span. Its requests name those that it leaves out.
    private static let spanMax: Int = 1024

    private let slot: Slot
    private var accounts: [Address: SavedAccount] = [:]
    /// Those that an owner has listed.
    private var expected: [Address] = []
    /// The owners that are still to be read, the current one last.
    private var pulls: [(owner: NodeID, request: ReplicaRequest.PullChanges)] = []
    /// The streams whose messages are still to be read, the current one last.
    private var streams: [(owner: NodeID, user: Address, copy: StreamCopy)] = []
    private var backlogs: BacklogReading

    /// Begins to read the first of these accounts, and as many of the next as fit. One that is not listed is empty.
    public init(_ wanted: [Address], in listing: SlotListing) {
        slot = listing.slot
        backlogs = BacklogReading(listing)
        let listed: [SlotListing.Account] = listing.accounts
        var span: ClosedRange<Int>?
        var sources: [NodeID] = []
        var bytes: Int = 0
        for whole in wanted {
            if let index = listed.firstIndex(where: { $0.whole == whole }) {
                let wider: ClosedRange<Int> =
                    min(index, span?.lowerBound ?? index)...max(index, span?.upperBound ?? index)
                bytes += listed[index].messageBytes
                guard span == nil || bytes <= SlotExport.bytesMax && wider.count <= SlotExport.spanMax else { break }
                span = wider
                expected.append(whole)
                sources += listed[index].sources.filter { !sources.contains($0) }
            }
            accounts[whole] = SavedAccount(whole)
        }
        guard let span else { return }
        pulls = sources.reversed().map { ($0, request(to: $0, for: span, of: listed)) }
    }

    private func request(
        to owner: NodeID, for span: ClosedRange<Int>, of listed: [SlotListing.Account]
    ) -> ReplicaRequest.PullChanges {
        let others: [SlotListing.Account] = listed[span].filter {
            accounts[$0.whole] == nil || !$0.sources.contains(owner)
        }
        return ReplicaRequest.PullChanges(
            token: 0, after: listed[..<span.lowerBound].last.map { CopyCursor(afterAllOf: $0.whole) },
            upTo: listed[span.upperBound].whole,
            known: others.flatMap(\.copies).filter { $0.owner == owner }.map { .init(name: 0, digest: $0.digest) })
    }

    /// The next call; `nil` when all is read.
    public var call: BackupCall? {
        guard let (owner, user, copy) = streams.last, let first = copy.pending.first else {
            return pulls.last.map { BackupCall(slot: slot, kind: .pull($0.request, from: $0.owner)) }
        }
        let fetch = ReplicaRequest.Fetch(
            token: 0, user: user, device: nil, key: copy.key, from: first,
            count: UInt32(min(copy.pending.count, Limits.windowMax)))
        return BackupCall(slot: slot, kind: .fetch(fetch, from: owner))
    }

    /// Takes the answer to ``call``.
    public mutating func answered(_ answers: [BackupCall.Answer]) throws(BackupFailure) {
        switch (call?.kind, answers.first?.kind) {
        case (.pull, .page(let page)):
            take(page)
        case (.fetch, .fetched(let fetched)):
            guard !fetched.isDamaged else { throw .unreadable }
            take(fetched)
        default:
            throw .unexpectedAnswer
        }
        if call == nil { pulls = backlogs.next(after: accounts) }
    }

    /// The accounts of this export, when no call is left.
    public func result(for wanted: [Address]) throws(BackupFailure) -> [SavedAccount] {
        guard expected.allSatisfy({ accounts[$0]?.records.isEmpty == false }) else { throw .unreadable }
        return wanted.compactMap { accounts[$0] }
    }

    private mutating func take(_ page: CopyPage) {
        var (owner, request): (NodeID, ReplicaRequest.PullChanges) = pulls.removeLast()
        for bundle in page.bundles { accounts[bundle.head.whole]?.add(.bundle(bundle.head), body: bundle.body) }
        for item in page.items where backlogs.admits(item) {
            let whole: Address = item.cursor.user.whole
            guard accounts.index(forKey: whole) != nil else { continue }
            for record in item.records { accounts[whole]?.add(record) }
            if whole.isGroup, case .register(whole.part(.backlog), let state) = item, !state.value.isEmpty {
                backlogs.include(whole)
            }
            guard case .stream(let user, var copy) = item else { continue }
            let key: StreamKey = copy.key
            copy.pending.removeAll { accounts[whole]?.hasMessage(.init(user: user, key: key, number: $0)) == true }
            if !copy.pending.isEmpty { streams.append((owner, user, copy)) }
        }
        guard let next = page.next, !next.isAfterAll || next.user < request.upTo ?? next.user else { return }
        request.after = next
        pulls.append((owner, request))
    }

    private mutating func take(_ fetched: GatewayReply.Fetched) {
        var (owner, user, copy): (NodeID, Address, StreamCopy) = streams.removeLast()
        if fetched.watermark >= copy.pending[0] {
            // These were delivered since the page was read. Without the mark they would look like a gap.
            let mark = StreamCopy.Watermark(by: .deleted, upTo: fetched.watermark)
            accounts[user.whole]?.add(copy.record(of: mark, for: user))
            if user.isGroup { backlogs.include(user) }
        }
        for message in fetched.messages {
            var head = ReplicaRecord.MessageHead(message, of: copy.key, from: copy.sender, to: user)
            if copy.sender.isGroup { head.bodyHash = 0 }
            accounts[user.whole]?.add(.message(head), body: message.body)
        }
        let last: StreamNumber = fetched.messages.last?.number ?? .highest
        copy.pending.removeAll { $0 <= last }
        if !copy.pending.isEmpty { streams.append((owner, user, copy)) }
    }
}
