import RoostCore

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
        /// Waiting for a page.
        case pulling(GatewayToken, until: Instant)
        /// Waiting for message bodies.
        case reading(GatewayToken, until: Instant)
        /// Everything is copied, but the log has not answered all appends and may still refuse some.
        case logging
        /// Everything is on disk, and the record that says so is being written.
        case ending
    }

    let slot: Slot
    let version: SlotVersion
    let purpose: Purpose
    /// The owners that can still be copied from, the current one first.
    var sources: [NodeID]
    /// How many more sources are required.
    var needed: Int
    /// The position in each source's copy, once it has begun.
    var cursors: [NodeID: CopyCursor] = [:]
    var step = Step.waiting(until: .zero)
    /// Messages of the last page whose bodies are still missing.
    var runs: [ReplicaMachine.MissingRun] = []
    /// Where the next page begins; `nil` after the last one.
    var next: CopyCursor?
    /// Whether the current page still has unread messages.
    var isInPage = false

    init(slot: Slot, version: SlotVersion, purpose: Purpose, sources: [NodeID], needed: Int) {
        self.slot = slot
        self.version = version
        self.purpose = purpose
        self.sources = sources
        self.needed = needed
    }

    /// The operation that the merge waits for.
    var token: GatewayToken? {
        switch step {
        case .pulling(let token, _), .reading(let token, _): token
        case .waiting, .logging, .ending: nil
        }
    }

    /// Switches to the next source, because this one does not answer or cannot read its data.
    mutating func turnToNextSource(at time: Instant) {
        if sources.count > 1 { sources.append(sources.removeFirst()) }
        runs = []
        isInPage = false
        step = .waiting(until: time)
    }
}
