import RoostCore
import RoostRegisters
import RoostRing

/// The end of a run: all pending work gets done, and last steps bring out what the checkers need to see.
extension Simulation {
    /// Whether all work is done.
    var isDone: Bool {
        progress.isDone && copies.unfinishedRing == nil && !accounts.isWaiting && expiry.untoldEnd == nil
            && groupLoad.open.isEmpty && !relations.isWaiting && !handleLoad.isBusy && !chainLoad.isBusy
            && groupOrder.unfinishedGroup == nil && copies.unequalCopies == nil && copies.uncleanDisk == nil
            && nodes.isUpgraded && homeCheck.unfinishedMove == nil && damage.unrepairedDisk == nil
            && damage.hiddenLoss == nil && !nodes.contains { $0.isUp && $0.drain != nil }
    }

    /// Checks the state at the end of a run.
    mutating func checkEnd() {
        violate(.homes, ifAny: homeCheck.unfinishedMove)
        progress.checkStreams()
        progress.checkMailboxes()
        violate(.repaired, ifAny: damage.unrepairedDisk)
        violate(.lossReports, ifAny: damage.hiddenLoss)
        violate(.expiry, ifAny: expiry.untoldEnd)
        violate(.liveness, ifAny: progress.missingOnDevice)
        violate(.liveness, ifAny: copies.unfinishedRing)
        if !nodes.isUpgraded { violate(.liveness, "the upgrade never became final") }
        violate(.copies, ifAny: copies.unequalCopies)
        violate(.diskUse, ifAny: copies.uncleanDisk)
        if accounts.isWaiting { violate(.liveness, "an account operation was never answered") }
        progress.checkGroupStreams()
        if relations.isWaiting { violate(.liveness, "a change of contacts, blocks or erasures was never confirmed") }
        if handleLoad.isBusy { violate(.liveness, "a request for a handle was never answered") }
        if chainLoad.isBusy { violate(.liveness, "a request for a device chain was never answered") }
        if !groupLoad.open.isEmpty { violate(.liveness, "a change of a group was never answered") }
        groupOrder.checkGroups()
        accounts.checkRegisters()
    }

    /// Reads the registers of all handles and their users one after the other, and checks that they agree.
    mutating func checkHandles() {
        for address in handleLoad.addresses {
            for _ in 0..<finalReadsMax where handleLoad.values[address] == nil {
                guard let node = nodes.firstIndex(where: { $0.isRunning && $0.hasRing }) else { break }
                submit(handleLoad.read(address, at: node))
                for _ in 0..<60 where handleLoad.reading != nil && violations.isEmpty {
                    step(until: now + .milliseconds(250))
                }
                handleLoad.endReading()
            }
            guard handleLoad.values[address] != nil else { return violate(.liveness, "\(address) could not be read") }
        }
        handleLoad.checkValues()
    }

    /// Reads every chain once more after all faults have healed.
    mutating func checkChains() {
        for chain in chainLoad.chains.indices {
            let address = Address(chainLoad.chains[chain].user).part(PublishedKeys.part)
            let reads = chainLoad.chains[chain].reads
            for _ in 0..<finalReadsMax where chainLoad.chains[chain].reads == reads && violations.isEmpty {
                // Chosen each time: a node that leaves the ring may stop during the check.
                guard let node = nodes.firstIndex(where: { $0.isRunning && $0.hasRing }) else { return }
                submit(chainLoad.beginOperation(on: chain, at: node, .reading, .read(address)))
                for _ in 0..<60 where chainLoad.isBusy && violations.isEmpty { step(until: now + .milliseconds(250)) }
            }
            guard violations.isEmpty else { return }
            if chainLoad.chains[chain].reads == reads { violate(.liveness, "\(address) could not be read") }
        }
    }

    /// After all work is done everybody connects three times. At first, owners may repeat receipts whose confirmation
    /// was lost in a crash. Restoring a lost receipt can take two connections of its reader: one for the delivery and
    /// one for the read. After that, no confirmed receipt may come again.
    mutating func checkReceiptsKnown() {
        guard durability.withoutMajority.isEmpty else { return }
        awaitNodes()
        reconnectAll()
        reconnectAll()
        receipts.isTellingNothing = true
        reconnectAll()
        receipts.isTellingNothing = false
    }

    /// Waits until returned nodes know which receipts are confirmed.
    private mutating func awaitNodes() {
        for _ in 0..<240 where violations.isEmpty {
            let areAllUp = nodes.allSatisfy { $0.foreignDirectory != .olderState && ($0.isUp || $0.isAbsent) }
            if areAllUp, copies.unequalCopies == nil { return }
            step(until: now + .seconds(5))
        }
    }

    private mutating func reconnectAll() {
        for index in people.indices { breakConnection(index) }
        for _ in 0..<240 where violations.isEmpty {
            step(until: now + .seconds(5))
            let isDone = people.allSatisfy { person in
                if person.revocation != .none { return true }
                if case .online = person.link { return person.receiptsDue.isEmpty && person.hasDrained }
                return false
            }
            if isDone, copies.unequalCopies == nil { return }
        }
        if violations.isEmpty { violate(.liveness, copies.unequalCopies ?? "not everybody has connected again") }
    }

    /// After all work is done, some people disconnect and a node with sessions dies. The others must see that.
    mutating func checkPresence() {
        guard durability.withoutMajority.isEmpty else { return }
        step(until: now + .seconds(1))
        let doomed = doomedNode
        for index in people.indices {
            guard case .online(let node, _) = people[index].link, index % 3 == 0 || node == doomed else { continue }
            people[index].isResting = true
            if node != doomed { breakConnection(index) }
        }
        if let doomed { crash(doomed, millisecondsDown: 120_000) }
        // People who lost their node may try several that are down. The time counts from when all are back.
        var end = now + .seconds(60)
        let last = now + .seconds(240)
        while now < min(end, last), presence.wrongView != nil, violations.isEmpty {
            step(until: now + .milliseconds(500))
            let isAnyAway = people.contains { !$0.isResting && $0.link == .offline }
            if isAnyAway { end = now + .seconds(60) }
        }
        violate(.presence, ifAny: presence.wrongView)
    }

    /// A node with sessions whose death the cluster survives.
    private var doomedNode: Int? {
        for person in people where person.index % 3 == 1 {
            guard case .online(let node, _) = person.link else { continue }
            if nodes.epochs[nodes.region(of: node)].ring?.owners(of: Slot(0)).currentCount ?? 0 >= 3 { return node }
        }
        return nil
    }
}
