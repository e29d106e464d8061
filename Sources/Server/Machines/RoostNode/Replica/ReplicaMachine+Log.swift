import OrderedCollections
import RoostConsensus
import RoostCore
import RoostMailbox
import RoostMessages
import RoostRing
import RoostServerCore

extension ReplicaMachine {
    /// Logs records of a slot, and answers when they are on disk.
    mutating func keep(
        _ records: [ReplicaRecord], of slot: Slot, answer: GatewayReply, to gateway: NodeID,
        into actions: inout [ShardAction]
    ) {
        let version: SlotVersion = ring?.version(of: slot) ?? 0
        let purpose = AppendPurpose.answered(records, slot: slot, version: version, gateway: gateway, answer)
        log.append(records.map { $0.logRecord(slot: slot) }, for: purpose, into: &actions)
    }

    /// Handles a completed append: the records are written, and synced if that was requested.
    mutating func appended(_ token: UInt64, locations: [LogLocation], into actions: inout [ShardAction]) {
        guard let purpose = log.endAppend(token) else { return }
        let damage: [SlotDamage] = log.isSuspect(token) ? missing.damage(at: locations) : []
        switch purpose {
        case .messages(let slot, let version, let batch, let floor, let appended, let gateway):
            for (record, location) in zip(floor, locations) { setLocation(record, at: location) }
            messagesDurable(
                batch, appended: appended, locations: Array(locations.dropFirst(floor.count)), slot: slot,
                version: version, answer: damage.isEmpty ? gateway : nil, into: &actions)
        case .marks(let records):
            for (record, location) in zip(records, locations) { setLocation(record, at: location) }
        case .answered(let records, let slot, let version, let gateway, let answer):
            for case .register(let key, let state) in records {
                if journal.isOn, state.accepted == state.promised { journal.note(state, at: key) }
                if accounts.beginsIdentity(state.value, at: key) { newIdentities.append(key.whole) }
                // A round that began before this may have found the old member list on all disks.
                if key.isGroup, accounts.list(of: key)?.hasUnpublishedChanges == true { unsequencedGroups.append(key) }
            }
            for (record, location) in zip(records, locations) { setLocation(record, at: location) }
            if isCurrent(version, of: slot) { actions.append(.send(gateway, .reply(answer))) }
        case .copied(let slot, let records):
            if journal.isOn { journal.note(records) }
            copiesDurable(records, of: slot, locations: locations)
            confirmRestored(slot, into: &actions)
            readWanted(into: &actions)
        case .evicted(let eviction):
            evictionDurable(eviction, locations: locations)
        case .merged(let slot, let version, let records):
            for case .restored(let slot, let parts) in records { repairs.noteRepaired(parts, of: slot) }
            for (record, location) in zip(records, locations) { setLocation(record, at: location) }
            copies.endMerge(.merged(slot, version: version))
        case .moved(let relocation):
            relocationDurable(relocation, locations: locations, into: &actions)
        case .collect(let collect, let slot, let version, let gateway):
            guard isCurrent(version, of: slot) else { break }
            actions.reply(.collected(accounts.waiting(for: collect, in: ring)), token: collect.token, to: gateway)
        case .expired(let records, _):
            for (record, location) in zip(records, locations) {
                setLocation(record, bodyBytes: MessageContent.expired.bytes.count, at: location)
                if case .message(let head) = record { losses.noteExpired(head) }
            }
        case .fanOut(let fanOut, let floors, let heads, let slots, let gateway):
            fanOutDurable(
                fanOut, floors: floors, heads, locations: locations, slots: damage.isEmpty ? slots : [], to: gateway,
                into: &actions)
        }
        if !damage.isEmpty { forgetAgain(damage, into: &actions) }
        flushFreed(into: &actions)
    }

    /// Retries some of the records that had to wait.
    mutating func logStalled(into actions: inout [ShardAction]) { log.logStalled(&accounts, into: &actions) }

    mutating func gatherMarks() { log.gatherMarks() }

    mutating func logGathered(into actions: inout [ShardAction]) { log.logGathered(&accounts, into: &actions) }

    /// Handles an append that the log refused because its queue is full.
    mutating func appendRefused(_ token: UInt64, into actions: inout [ShardAction]) {
        guard let purpose = log.endAppend(token) else { return }
        switch purpose {
        case .messages(_, _, let batch, let floor, let appended, let gateway):
            log.stallMarks(of: floor)
            for place in appended.reversed() {
                accounts.withdraw(batch.key, number: batch.messages[place].number, from: batch.recipient)
            }
            if let gateway, let first = appended.first {
                let kind = GatewayReply.Kind.refused(.overloaded, at: batch.messages[first].number)
                actions.reply(kind, token: batch.token, to: gateway)
            }
        case .marks(let records), .answered(let records, _, _, _, _):
            // Without an answer the gateway asks again. A register's promises that are only in memory are stricter than
            // those on disk, which is safe.
            log.stallMarks(of: records)
        case .copied(let slot, let records):
            copiesRefused(records, of: slot)
            readWanted(into: &actions)
        case .evicted(let eviction):
            for draft in eviction.drafts { accounts.cache.cancelEviction(eviction.number, of: draft.whole.address) }
        case .merged(let slot, _, let records):
            log.stallMarks(of: records)
            copies.endMerge(.refused(slot))
        case .moved(let relocation):
            log.stall(relocation)
        case .collect:
            // The gateway asks again.
            break
        case .expired(let records, let wallTime):
            for case .message(let head) in records { expiryQueue.note(.soon(after: wallTime), in: head.recipient) }
        case .fanOut(_, let floors, let heads, _, _):
            log.stallMarks(of: floors)
            for case .message(let head) in floors {
                accounts.withdraw(head.key, number: head.number, from: head.recipient)
            }
            for head in heads.reversed() { accounts.withdraw(head) }
        }
    }

    /// Handles a completed read of the log; `nil` for each body that could not be read.
    mutating func read(_ token: UInt64, bodies: [[UInt8]?], into actions: inout [ShardAction]) {
        if let (purpose, bodies) = log.endRead(token, records: bodies) {
            finish(purpose, bodies: bodies, into: &actions)
        }
    }

    /// Asks the log for the bodies of a user's messages, wherever they are.
    mutating func readBodies(
        of messages: [PendingMessage], in user: Address, for purpose: ReadPurpose, into actions: inout [ShardAction]
    ) {
        guard let index = accounts.index(of: user) else { preconditionFailure("\(user) is not loaded") }
        let whole = Whole(of: user, in: accounts[index].slot)
        log.read(messages.compactMap(\.location).map { bundles.place(of: $0, in: whole) }, for: purpose, into: &actions)
    }

    mutating func finish(_ purpose: ReadPurpose, bodies: [[UInt8]?], into actions: inout [ShardAction]) {
        switch purpose {
        case .load(let whole, let location):
            readForLoad(of: whole, at: location, body: bodies[0], into: &actions)
        case .eviction(let eviction):
            write(eviction, bodies: bodies, into: &actions)
        case .page(let page, let rows, let peer, let token):
            let kind: GatewayReply.Kind =
                page.adding(rows, bodies: bodies).map { .page($0) } ?? .stale(epoch: ring?.epoch ?? 0)
            actions.reply(kind, token: token, to: peer)
        case .dropped(let row, let attempts):
            readForDrop(row, attempts: attempts, body: bodies[0], into: &actions)
        case .push(let user, let device, let sessionNumber, let items):
            guard let index = accounts.index(of: user),
                let subscription = accounts[index].push(
                    items, bodies: bodies, to: device, sessionNumber, into: &actions)
            else { return }
            pump(entry: index, subscription: subscription, into: &actions)
        case .origins(let expiring):
            losses.readForAuthors(expiring, bodies: bodies, &accounts, &presence)
        case .headers(let user, let items, let checked):
            readForReport(of: user, items, bodies: bodies, checked: checked, into: &actions)
        case .fetch(let gateway, let token, let user, let device, let answer, let messages):
            let answer = accounts.complete(answer, user: user, device: device, messages, bodies: bodies)
            actions.reply(.fetched(answer), token: token, to: gateway)
        }
    }
}
