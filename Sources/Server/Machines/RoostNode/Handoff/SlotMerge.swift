import RoostCore
import RoostMessages

/// A slot that is being copied from other owners: the remaining sources and the progress.
struct SlotMerge: Sendable {
    /// The reason for the copy.
    enum Purpose: Equatable, Sendable {
        /// The slot moves: this node becomes an owner, or stays one.
        case move
        /// The log lost a part of the slot.
        case restore
        /// Another owner's digest differs.
        case repair
    }

    /// The state of the copy. Each state can lead to any other, except `ending`: it ends the merge or restarts it.
    enum Step: Equatable, Sendable {
        /// The next request is sent at this time.
        case waiting(until: Instant)
        /// Waiting for a page or for message bodies.
        case asking(GatewayToken, until: Instant)
        /// Everything is copied, but the log has not answered all appends and may still refuse some.
        case logging
        /// Everything is on disk, and the record that says so is being written.
        case ending
    }

    let slot: Slot
    let version: SlotVersion
    let purpose: Purpose
    /// The owners that can still be copied from, the current one first.
    private(set) var sources: [NodeID]
    /// How many more sources are required.
    private(set) var needed: Int
    /// Sources that are leaving the cluster. A repair goes on without one that seems to be gone for good.
    var leaving: [NodeID] = []
    private(set) var hasSkippedSource: Bool = false
    /// The position in each source's copy, once it has begun.
    private var cursors: [NodeID: CopyCursor] = [:]
    /// Whether the cursors are those of ``ReplicaRequest/PullChanges``, which has another order.
    private var isByChanges = false
    var step = Step.waiting(until: .zero)
    /// Messages of the last page whose bodies are still missing.
    private(set) var runs: [MissingRun] = []
    /// Where the next page begins; `nil` after the last one.
    private var next: CopyCursor?
    /// When the damage of a slot that is restored was found, at the latest.
    var damagedAt: Instant = .zero
    /// When the present reading of the sources began.
    var begunAt: Instant?
    private var finished: [NodeID] = []
    /// While a repair asks for promises instead of pages: how many gaps each source has answered.
    private var promising: (answered: [NodeID: Int], refusers: Set<NodeID>)?
    /// Those of the latest round of promises.
    private var gaps: [Gap] = []

    init(slot: Slot, version: SlotVersion, purpose: Purpose, sources: [NodeID], needed: Int) {
        self.slot = slot
        self.version = version
        self.purpose = purpose
        self.sources = sources
        self.needed = needed
    }

    /// The operation that the merge waits for.
    var token: GatewayToken? {
        if case .asking(let token, _) = step { token } else { nil }
    }

    /// The next request: for a promise, for missing bodies, or else for the next page.
    mutating func request(to source: NodeID, token: GatewayToken, replica: inout ReplicaMachine) -> ReplicaRequest {
        if let promising {
            let close: ReplicaRequest.CloseGap = .init(
                token: token, gap: gaps[promising.answered[source] ?? 0], isFinal: false)
            return ReplicaRequest(slot: slot, version: version, kind: .closeGap(close))
        }
        if isByChanges != replica.usesBundles { (isByChanges, cursors, runs) = (replica.usesBundles, [:], []) }
        if isByChanges, runs.isEmpty {
            let pull = replica.excerpt(of: slot, after: cursors[source]).pull(after: cursors[source], token: token)
            return ReplicaRequest(slot: slot, version: version, kind: .pullChanges(pull))
        }
        let fetch = runs.first.map { run in
            ReplicaRequest.Kind.fetch(
                .init(token: token, user: run.user, device: nil, key: run.key, from: run.from, count: UInt32(run.count))
            )
        }
        return ReplicaRequest(slot: slot, version: version, kind: fetch ?? .pull(token: token, after: cursors[source]))
    }

    /// Notes a page, and its messages whose bodies are missing here.
    mutating func began(_ page: CopyPage, missing: [MissingRun]) {
        (runs, next) = (missing, page.next)
    }

    /// Notes bodies of the first run. Missing ones were stored by their devices meanwhile. A full answer is continued.
    mutating func read(_ messages: [GatewayReply.Fetched.Message]) {
        guard let last = messages.last?.number, last < runs[0].upTo else { return runs.removeFirst(1) }
        runs[0].from = last.next
        runs[0].count = max(1, runs[0].count - messages.count)
    }

    /// Goes on after an answer: once a page is complete, to the next page or to the next source.
    mutating func advance(now: Instant) {
        step = .waiting(until: now)
        guard runs.isEmpty else { return }
        guard next == nil else { return cursors[sources[0]] = next }
        finishSource()
    }

    private mutating func finishSource() {
        finished.append(sources.removeFirst())
        needed -= 1
    }

    /// A sender may repeat a missing message after the sources were read, and get `sent`. So they must promise to
    /// refuse what the repair gives up. They are asked once for the same gaps: release 0.7 may never promise them.
    mutating func askForPromises(_ missing: [Gap], except older: Set<NodeID>) {
        guard !missing.isEmpty, missing != gaps else { return }
        (promising, gaps) = (([:], []), missing)
        visit(finished.filter { !older.contains($0) })
    }

    /// Reads all sources again, unless the reading began at least this long after the damage. Returns whether it does.
    mutating func readAgain(after delay: TimeSpan) -> Bool {
        guard let begun = begunAt, begun < damagedAt + delay else { return false }
        (begunAt, cursors, step) = (nil, [:], .waiting(until: damagedAt + delay))
        visit(finished)
        return true
    }

    /// Ends a round of promises. Returns whether some sources have refused, and are read again.
    mutating func returnToRefusers() -> Bool {
        guard let refusers = promising.take()?.refusers, !refusers.isEmpty else { return false }
        cursors = [:]
        visit(finished.filter(refusers.contains))
        return true
    }

    private mutating func visit(_ nodes: [NodeID]) {
        finished.removeAll(where: nodes.contains)
        (sources, needed) = (nodes, nodes.count)
    }

    mutating func notePromise(isGiven: Bool, now: Instant) {
        guard promising != nil, let source = sources.first else { return }
        step = .waiting(until: now)
        if !isGiven { promising?.refusers.insert(source) }
        promising?.answered[source, default: 0] += 1
        if promising?.answered[source] == gaps.count { finishSource() }
    }

    /// Goes on without the leaving nodes that are gone.
    mutating func skip(_ isGone: (NodeID) -> Bool) {
        for source in leaving where isGone(source) {
            guard let place = sources.firstIndex(of: source) else { continue }
            sources.remove(at: place)
            if place == 0 { runs = [] }
            (needed, hasSkippedSource) = (min(needed, sources.count), true)
        }
    }

    /// Switches to the next source, because this one does not answer or cannot read its data.
    mutating func turnToNextSource(at time: Instant) {
        if sources.count > 1 { sources.append(sources.removeFirst()) }
        runs = []
        step = .waiting(until: time)
    }
}
