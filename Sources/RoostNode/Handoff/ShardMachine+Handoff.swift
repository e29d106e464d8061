import OrderedCollections
import RoostCore
import RoostRing

/// Moving slots between nodes, dropping old copies, and keeping copies equal.
extension ShardMachine {
    /// The slots that belong to this shard.
    private func ownSlots(in ring: RingTable) -> some Sequence<Slot> {
        stride(from: shard, to: ring.slotCount.value, by: shardCount).lazy.map { Slot($0) }
    }

    // MARK: The ring

    /// Starts what a new ring requires of this shard: copying slots, and dropping copies.
    mutating func beginHandoffs(
        from old: RingTable?, to ring: RingTable, now: Instant, into actions: inout [ShardAction]
    ) {
        var loss = Loss()
        for slot in replica.restoredBeforeRing where !replica.quarantined.contains(slot) {
            actions.append(.restored(slot))
        }
        if old == nil {
            replica.forgetObsoleteDamage()
            replica.flushFreed(into: &actions)
        }
        replica.restoredBeforeRing = []
        for slot in ownSlots(in: ring) {
            let version = ring.version(of: slot)
            guard old?.version(of: slot) != version else { continue }
            handoff.merges.removeValue(forKey: slot)
            handoff.obsoleteCopies.removeValue(forKey: slot)
            if ring.owners(of: slot).contains(node) {
                let hasLostMajority = ring.lossVersion(of: slot) != old?.lossVersion(of: slot) ?? 0
                startHandoff(slot, of: ring, hasLostMajority: hasLostMajority, &loss, into: &actions)
            } else {
                replica.damage[slot] = nil
                if replica.quarantined.remove(slot) != nil { actions.append(.restored(slot)) }
                if replica.holdsAnything(of: slot) { handoff.obsoleteCopies[slot] = .init() }
            }
        }
        report(loss, into: &actions)
        handoff.schedule(now: now)
    }

    /// Quarantines slots with unreadable parts: they report nothing until they are merged again. Parts that were
    /// repaired earlier, according to the log, do not count, although their segment still exists.
    mutating func quarantine(_ slots: [SlotDamage], now: Instant, into actions: inout [ShardAction]) {
        var loss = Loss()
        for damage in slots where damage.slot.shard(of: shardCount) == shard {
            let slot = damage.slot
            if ring == nil { replica.damageReportedAtStart.formUnion(damage.parts) }
            let parts = damage.parts.filter { !replica.isRepaired($0, of: slot) }
            guard !parts.isEmpty else {
                // Reported with the first ring: nobody can handle it before.
                if ring == nil {
                    replica.restoredBeforeRing.append(slot)
                } else if !replica.quarantined.contains(slot) {
                    actions.append(.restored(slot))
                }
                continue
            }
            replica.mergedVersions[slot] = nil
            replica.damage[slot, default: []].append(contentsOf: parts)
            guard let ring else {
                replica.quarantined.insert(slot)
                continue
            }
            guard ring.contains(slot), ring.owners(of: slot).contains(node) else {
                actions.append(.restored(slot))
                continue
            }
            replica.quarantined.insert(slot)
            // A future owner may already have reported that it holds everything, and may become an owner at any moment.
            // It merges again.
            startHandoff(slot, of: ring, hasLostMajority: false, &loss, into: &actions)
        }
        report(loss, into: &actions)
        handoff.schedule(now: now)
    }

    /// Data that no other node has.
    private struct Loss {
        var damagedSlots = 0
        var messages: UInt64 = 0
    }

    /// Starts the work on a slot that this node owns or will own: repairing lost log data, or copying the owners' data.
    /// A single owner has nobody to copy from, so it continues with what it has.
    private mutating func startHandoff(
        _ slot: Slot, of ring: RingTable, hasLostMajority: Bool, _ loss: inout Loss, into actions: inout [ShardAction]
    ) {
        let (owners, version) = (ring.owners(of: slot), ring.version(of: slot))
        if owners.isCurrent(node), owners.currentCount == 1, hasLostMajority || replica.quarantined.contains(slot) {
            loss.messages += replica.closeGaps(of: slot, into: &actions)
            replica.damage[slot] = nil
            if replica.quarantined.remove(slot) != nil {
                loss.damagedSlots += 1
                actions.append(.restored(slot))
            }
        }
        if replica.quarantined.contains(slot), owners.isCurrent(node) {
            scheduleMerge(slot, .restore, owners, version: version)
        } else if owners.isNext(node) {
            if replica.mergedVersions[slot] == version {
                actions.append(.merged(slot, version: version))
            } else {
                scheduleMerge(slot, .move, owners, version: version)
            }
        }
    }

    private func report(_ loss: Loss, into actions: inout [ShardAction]) {
        guard loss.damagedSlots > 0 || loss.messages > 0 else { return }
        actions.append(.lost(damagedSlots: loss.damagedSlots, messages: loss.messages))
    }

    private mutating func scheduleMerge(
        _ slot: Slot, _ purpose: SlotMerge.Purpose, _ owners: Owners, version: SlotVersion
    ) {
        let sources = owners.current.filter { $0 != node }
        let ownCopy = owners.isCurrent(node) && !replica.quarantined.contains(slot) ? 1 : 0
        let needed = max(0, SlotHandoff.copiesNeeded(of: owners.currentCount) - ownCopy)
        handoff.merges[slot] = SlotMerge(
            slot: slot, version: version, purpose: purpose, sources: sources, needed: needed)
    }

    // MARK: Time

    /// Continues all copies, comparisons and drops that are due.
    mutating func tickHandoffs(now: Instant, into actions: inout [ShardAction]) {
        if now >= handoff.nextAntiEntropy { runAntiEntropy(now: now) }
        guard now >= handoff.nextTick, let ring else { return }
        handoff.nextTick = .distantFuture
        let limit = ring.bytesPerSecondMax
        handoff.refill(bytesPerSecond: limit == 0 ? 0 : max(1, limit / UInt64(shardCount)), now: now)
        for slot in Array(handoff.merges.keys.prefix(SlotHandoff.mergesAtOnce)) {
            resume(slot, now: now, into: &actions)
        }
        compareNext(ring, into: &actions)
        askToDrop(ring, now: now, into: &actions)
        handoff.schedule(now: now)
    }

    // MARK: Copying

    /// Sends a merge's next request, unless it still waits for an answer in time.
    private mutating func resume(_ slot: Slot, now: Instant, into actions: inout [ShardAction]) {
        guard var merge = handoff.merges[slot] else { return }
        switch merge.step {
        case .waiting(let until): guard now >= until else { return }
        case .pulling(_, let until), .reading(_, let until):
            guard now >= until else { return }
            if let source = merge.sources.first { handoff.silentUntil[source] = now + SlotHandoff.silence }
            merge.turnToNextSource(at: now)
        case .logging: break
        case .ending: return
        }
        guard merge.needed > 0 else {
            merge.step = replica.copying[slot] == nil ? .ending : .logging
            handoff.merges[slot] = merge
            if merge.step == .ending { replica.endMerge(of: slot, version: merge.version, into: &actions) }
            return
        }
        // Copying competes with messages for the disk, so it stops when the disk is full.
        guard handoff.allowance > 0, !replica.isDiskFull else {
            handoff.merges[slot] = merge
            return
        }
        for _ in merge.sources.dropFirst() {
            guard let source = merge.sources.first,
                gateway.unreachable.contains(source) || now < handoff.silentUntil[source] ?? .zero
            else { break }
            merge.turnToNextSource(at: now)
        }
        guard let source = merge.sources.first else {
            handoff.merges[slot] = merge
            return
        }
        let token = gateway.newToken()
        let kind: ReplicaRequest.Kind
        if let run = merge.runs.first {
            kind = .fetch(
                .init(token: token, user: run.user, device: nil, key: run.key, from: run.from, count: UInt32(run.count))
            )
            merge.step = .reading(token, until: now + SlotHandoff.timeout)
        } else {
            kind = .pull(token: token, after: merge.cursors[source])
            merge.step = .pulling(token, until: now + SlotHandoff.timeout)
        }
        handoff.merges[slot] = merge
        actions.append(.send(source, .request(.init(slot: slot, version: merge.version, kind: kind))))
    }

    private func merge(waitingFor token: GatewayToken) -> SlotMerge? {
        handoff.merges.values.prefix(SlotHandoff.mergesAtOnce).first { $0.token == token }
    }

    /// Handles a page of a slot copy.
    mutating func copied(
        _ page: CopyPage, token: GatewayToken, from peer: NodeID, now: Instant, into actions: inout [ShardAction]
    ) {
        guard var merge = merge(waitingFor: token), merge.sources.first == peer else { return }
        merge.runs = replica.merge(page, of: merge.slot, into: &actions)
        merge.next = page.next
        merge.isInPage = true
        let bytes = page.items.count * 64
        handoff.allowance -= bytes
        handoff.bytesCopied += bytes
        continueMerge(merge, now: now, into: &actions)
    }

    /// Handles fetched messages. Returns whether they were for a merge.
    mutating func copied(
        _ answer: GatewayReply.Fetched, token: GatewayToken, from peer: NodeID, now: Instant,
        into actions: inout [ShardAction]
    ) -> Bool {
        guard var merge = merge(waitingFor: token) else { return false }
        guard merge.sources.first == peer, var run = merge.runs.first else { return true }
        let bytes = answer.messages.reduce(0) { $0 + $1.body.count + 32 }
        handoff.allowance -= bytes
        handoff.bytesCopied += bytes
        replica.merge(answer.messages, of: run, slot: merge.slot, into: &actions)
        if answer.isDamaged {
            merge.turnToNextSource(at: now + SlotHandoff.timeout)
            handoff.merges[merge.slot] = merge
            return true
        }
        // Missing messages were stored by their devices in the meantime. A full answer is continued.
        if let last = answer.messages.last?.number, last < run.upTo {
            run.from = last.next
            run.count = max(1, run.count - answer.messages.count)
            merge.runs[0] = run
        } else {
            merge.runs.removeFirst()
        }
        continueMerge(merge, now: now, into: &actions)
        return true
    }

    /// Continues a merge after an answer.
    private mutating func continueMerge(_ merge: SlotMerge, now: Instant, into actions: inout [ShardAction]) {
        var merge = merge
        if merge.runs.isEmpty, merge.isInPage, let source = merge.sources.first {
            merge.isInPage = false
            if let next = merge.next {
                merge.cursors[source] = next
            } else {
                merge.sources.removeFirst()
                merge.needed -= 1
            }
        }
        merge.step = .waiting(until: now)
        handoff.merges[merge.slot] = merge
        resume(merge.slot, now: now, into: &actions)
    }

    /// Handles a source that uses another version of the slot. One of the two will learn of the newer version soon.
    mutating func copyRefused(_ token: GatewayToken, now: Instant) {
        guard var merge = merge(waitingFor: token) else { return }
        merge.turnToNextSource(at: now + .milliseconds(100))
        handoff.merges[merge.slot] = merge
    }

    /// Handles the log's answers to merges.
    mutating func endMerges(now: Instant, into actions: inout [ShardAction]) {
        guard !replica.finishedMerges.isEmpty else { return }
        let ended = replica.finishedMerges
        replica.finishedMerges = []
        for end in ended {
            switch end {
            case .refused(let slot):
                guard let merge = handoff.merges[slot], let ring else { continue }
                scheduleMerge(slot, merge.purpose, ring.owners(of: slot), version: merge.version)
                handoff.merges[slot]?.step = .waiting(until: now + SlotHandoff.timeout)
            case .copied(let slot):
                if handoff.merges[slot]?.step == .logging { resume(slot, now: now, into: &actions) }
            case .merged(let slot, let version):
                guard let merge = handoff.merges[slot], merge.version == version, merge.step == .ending else {
                    continue
                }
                handoff.merges.removeValue(forKey: slot)
                replica.mergedVersions[slot] = version
                if merge.purpose == .restore {
                    replica.quarantined.remove(slot)
                    replica.damage[slot] = nil
                    actions.append(.restored(slot))
                }
                if ring?.owners(of: slot).isMoving == true { actions.append(.merged(slot, version: version)) }
            }
        }
        handoff.schedule(now: now)
    }

    // MARK: Comparing

    /// Schedules comparisons of this shard's slots after a link was restored. If the outgoing link to `one` was down,
    /// messages to it may be lost, so only that node is compared. If an incoming link was down, what the node sent to
    /// any slot may be lost while other owners received it, so `one` is `nil` and all owners are compared. Empty slots
    /// are left to the owners that hold something, and to anti-entropy.
    mutating func compareAll(with one: NodeID?, now: Instant) {
        guard let ring else { return }
        for slot in ownSlots(in: ring) where replica.holdsAnything(of: slot) {
            let owners = ring.owners(of: slot)
            guard owners.isCurrent(node) else { continue }
            for peer in owners.current where peer != node && (one == nil || peer == one) {
                handoff.comparisons.append(.init(slot: slot, peer: peer))
            }
        }
        handoff.schedule(now: now)
    }

    /// Anti-entropy: continuously compares a few slots at a time, to find differences that no broken link explains.
    private mutating func runAntiEntropy(now: Instant) {
        handoff.nextAntiEntropy = .distantFuture
        guard let ring else { return }
        let count = (ring.slotCount.value - shard + shardCount - 1) / shardCount
        guard count > 0 else { return }
        let portion = (count + SlotHandoff.comparisonStepsMax - 1) / SlotHandoff.comparisonStepsMax
        let pause = SlotHandoff.comparisonPeriod.nanoseconds / UInt64(count) * UInt64(portion)
        handoff.nextAntiEntropy = now + TimeSpan(nanoseconds: pause)
        for _ in 0..<portion {
            let slot = Slot(shard + handoff.nextCompared % count * shardCount)
            handoff.nextCompared += 1
            let owners = ring.owners(of: slot)
            guard owners.isCurrent(node) else { continue }
            for peer in owners.current where peer > node { handoff.comparisons.append(.init(slot: slot, peer: peer)) }
        }
        handoff.schedule(now: now)
    }

    private mutating func compareNext(_ ring: RingTable, into actions: inout [ShardAction]) {
        // Slots that are being copied are compared afterwards.
        let next = handoff.comparisons.lazy.filter { [merges = handoff.merges] in merges[$0.slot] == nil }
        for comparison in Array(next.prefix(SlotHandoff.comparisonsAtOnce)) {
            handoff.comparisons.remove(comparison)
            let slot = comparison.slot
            guard ring.owners(of: slot).isCurrent(comparison.peer), !replica.quarantined.contains(slot) else {
                continue
            }
            let kind = ReplicaRequest.Kind.compare(token: gateway.newToken(), digest: replica.digest(of: slot))
            let request = ReplicaRequest(slot: slot, version: ring.version(of: slot), kind: kind)
            actions.append(.send(comparison.peer, .request(request)))
        }
    }

    /// Answers another owner's digest of a slot. If the copies differ, both owners copy from each other.
    mutating func compare(
        _ slot: Slot, with digest: UInt64, of peer: NodeID, token: GatewayToken, now: Instant,
        into actions: inout [ShardAction]
    ) {
        guard !replica.quarantined.contains(slot) else { return }
        let isEqual = digest == replica.digest(of: slot)
        actions.append(.send(peer, .reply(.init(token: token, kind: .compared(slot, isEqual: isEqual)))))
        if !isEqual { repair(slot, from: peer, now: now) }
    }

    /// Copies what is missing here from another owner whose copy differs.
    mutating func repair(_ slot: Slot, from peer: NodeID, now: Instant) {
        guard let ring, slot.shard(of: shardCount) == shard else { return }
        let owners = ring.owners(of: slot)
        guard owners.isCurrent(node), owners.isCurrent(peer), peer != node else { return }
        guard handoff.merges[slot] == nil else {
            // Another copy is in progress. Compare with this peer afterwards.
            handoff.comparisons.append(.init(slot: slot, peer: peer))
            return
        }
        handoff.merges[slot] = SlotMerge(
            slot: slot, version: ring.version(of: slot), purpose: .repair, sources: [peer], needed: 1)
        handoff.schedule(now: now)
    }

    // MARK: Dropping

    private mutating func askToDrop(_ ring: RingTable, now: Instant, into actions: inout [ShardAction]) {
        for slot in Array(handoff.obsoleteCopies.keys.prefix(SlotHandoff.comparisonsAtOnce)) {
            guard var obsolete = handoff.obsoleteCopies[slot], now >= obsolete.retryAt else { continue }
            obsolete.token = gateway.newToken()
            obsolete.retryAt = now + SlotHandoff.dropRetryInterval
            handoff.obsoleteCopies[slot] = obsolete
            for owner in ring.owners(of: slot).current {
                let kind = ReplicaRequest.Kind.confirm(token: obsolete.token)
                let request = ReplicaRequest(slot: slot, version: ring.version(of: slot), kind: kind)
                actions.append(.send(owner, .request(request)))
            }
        }
    }

    /// Handles an owner's confirmation that it uses the version in which this node no longer owns the slot. Drops the
    /// slot when a majority has confirmed.
    mutating func confirmed(_ token: GatewayToken, by peer: NodeID, into actions: inout [ShardAction]) {
        guard let ring, let slot = handoff.obsoleteCopies.first(where: { $0.value.token == token })?.key else { return }
        handoff.obsoleteCopies[slot]?.confirmed.insert(peer)
        let owners = ring.owners(of: slot)
        let confirmed = handoff.obsoleteCopies[slot]?.confirmed ?? []
        guard owners.current.count(where: confirmed.contains) * 2 > owners.currentCount else { return }
        handoff.obsoleteCopies.removeValue(forKey: slot)
        replica.drop(slot, into: &actions)
    }
}
