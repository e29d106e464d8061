import RoostConsensus
import RoostControl
import RoostCore
import RoostFrames
import RoostMailbox
import RoostMessages
import RoostNode
import RoostRegisters
import RoostRing
import RoostServerCore

/// The places where mutants tamper with messages, records and settings.
extension Simulation {
    /// The messages that a node's shard gets in place of this one: the message itself, unless a mutant changes it.
    mutating func tampered(_ message: PeerMessage, from: Int, to index: Int) -> [(sender: Int, PeerMessage)] {
        guard let mutant else { return [(from, message)] }
        switch message {
        case .request(let request):
            return tampered(for: mutant, request, from: from, to: index)
        case .reply(let reply):
            return tampered(for: mutant, reply, from: from, to: index)
        case .fanOut(var fanOut):
            if mutant == .streamFromOne {
                for place in fanOut.recipients.indices { fanOut.recipients[place].floor = 0 }
            }
            return [(from, .fanOut(fanOut))]
        case .subscribeAgain:
            mutantMemory.forgetSubscriptions(of: index, at: from)
            return mutant == .subscriptionLost ? [] : [(from, message)]
        case .identity:
            return mutant == .identityNotTold ? [] : [(from, message)]
        case .presence(let presence):
            return [(from, .presence(tamper(for: mutant, with: presence)))]
        }
    }

    private func tamper(for mutant: Mutant, with message: PresenceMessage) -> PresenceMessage {
        switch (mutant, message) {
        case (.hiddenShown, .report(let token, let report)):
            // The owner answers that everybody may see everybody.
            return .report(
                token,
                report.map { one in
                    let state = one.state == .unknown ? WatchedState.person(.online) : one.state
                    return .init(user: one.user, version: one.version, state: state, rule: nil)
                })
        case (.typingStaysFresh, .typing(let slot, let version, var notice)):
            notice.stamp = Instant(nanoseconds: notice.stamp.nanoseconds + TimeSpan.seconds(1).nanoseconds)
            return .typing(slot: slot, version: version, notice)
        default:
            return message
        }
    }

    private mutating func tampered(
        for mutant: Mutant, _ request: ReplicaRequest, from: Int, to index: Int
    ) -> [(sender: Int, PeerMessage)] {
        var tampered = request
        switch (mutant, request.kind) {
        case (.noFence, _):
            tampered.version = nodes[index].table?.version(of: request.slot) ?? request.version
        case (.watermarkAbove, .acknowledge(var acknowledge)):
            acknowledge.upTo = acknowledge.upTo.next
            tampered.kind = .acknowledge(acknowledge)
        case (.retryNotMarked, .replicate(var batch)):
            for place in batch.messages.indices { batch.messages[place].isRetry = false }
            tampered.kind = .replicate(batch)
        case (.acknowledgedAtOne, .acknowledge):
            let first = nodes[index].table?.owners(of: request.slot).first
            guard first == nodes[index].id else { return [] }
        case (.subscribedOnce, .subscribe(let subscribe)):
            guard mutantMemory.isFirst(subscribe, version: request.version, of: from, at: index) else { return [] }
        case (.gapBelieved, .collect(var collect)):
            collect.keys = []
            tampered.kind = .collect(collect)
        case (.numberedAgain, .finish(var finish)):
            finish.streams = []
            tampered.kind = .finish(finish)
        case (.receiptsNotReportedAgain, .subscribe(var subscribe)):
            // The owner treats every message as expired.
            subscribe.wallTime = .highest
            tampered.kind = .subscribe(subscribe)
        case (.expiryNotReported, .receipt(var receipt, let token)):
            let progress = receipt.progress
            receipt.progress = ReceiptProgress(
                deliveredUpTo: progress.deliveredUpTo, readUpTo: progress.readUpTo,
                deliveredAt: progress.deliveredAt,
                readAt: progress.readAt)
            tampered.kind = .receipt(receipt, token: token)
        case (.withheldLossForgotten, .receipt(let receipt, _)) where receipt.user.withholdingUser != nil:
            return []
        case (.deletionNotTold, .receipt(let receipt, _)) where receipt.reader.text == LossStory.leaver:
            return []
        case (.authorNotTold, .receipt(let receipt, _)) where receipt.key.stream == LossStory.groupStream:
            return []
        case (.authorForgotten, .receipt(let receipt, _)) where receipt.key.isCopy:
            return []
        case (.erasedAtOne, .erase):
            let first = nodes[index].table?.owners(of: request.slot).first
            guard first == nodes[index].id else { return [] }
        case (.blockNotKept, .acceptRegister(let token, let key, let ballot, let value)):
            tampered.kind = .acceptRegister(
                token: token, key: key, ballot: ballot, value: withoutBlocks(value, of: key))
        case (.requestNotHeld, .acceptRegister(let token, let key, let ballot, let value)):
            tampered.kind = .acceptRegister(token: token, key: key, ballot: ballot, value: letsAllWrite(value, of: key))
        case (.knownNotTaken, .receiptsKnown), (.gapNotRepaired, .fetch), (.neverCompared, .compare),
            (.endedSessionStays, .unsubscribe), (.gapStaysOpen, .closeGap),
            (.endedSessionStays, .forget):
            return []
        case (.promiseBroken, .acceptRegister(let token, let key, let ballot, let value)):
            // The acceptor treats every ballot as higher than its promise.
            let promised = nodes[index].disk.index.register(key).promised
            guard promised > ballot else { break }
            let raised = Ballot(round: promised.round + 1, proposer: ballot.proposer)
            tampered.kind = .acceptRegister(token: token, key: key, ballot: raised, value: value)
        default:
            tampered = tamperAbroad(with: request)
        }
        return [(from, .request(tampered))]
    }

    private mutating func tampered(
        for mutant: Mutant, _ reply: GatewayReply, from: Int, to index: Int
    ) -> [(sender: Int, PeerMessage)] {
        var tampered = reply
        switch (mutant, reply.kind) {
        case (.anyTwoOfBoth, .replicated):
            guard mutantMemory.confirmed(reply.token, by: from) == 2, let request = fence.request(reply.token),
                let table = nodes[index].table
            else { break }
            return table.owners(of: request.slot).compactMap { places[$0] }.map { ($0, .reply(reply)) }
        case (.snapshotFromOneOwner, .page), (.oldCopyDroppedAtOnce, .page):
            guard let pull = mutantMemory.pull(reply.token), isPageLost(of: mutant, pull, from: from, to: index) else {
                break
            }
            tampered.kind = .page(CopyPage(items: [], next: nil))
        case (.minorityCounts, .replicated), (.readFromOne, .registerRead), (.erasedAtOne, .erased):
            guard let request = fence.request(reply.token), let table = nodes[index].table else { break }
            let other = table.owners(of: request.slot).compactMap { places[$0] }.first { $0 != from }
            return [from, other].compactMap { $0 }.map { ($0, .reply(reply)) }
        case (.readBeforeSync, .registerRead):
            guard case .readRegister(_, let key) = fence.request(reply.token)?.kind,
                let state = nodes[from].earlyVotes[key]
            else { break }
            tampered.kind = .registerRead(promised: state.promised, accepted: state.accepted, value: state.value)
        case (.noHoldForPredecessor, .push(var push)):
            push.watermark = push.number.previous
            tampered.kind = .push(push)
        case (.lossNotReported, .push(var push)):
            push.lostFrom = 0
            tampered.kind = .push(push)
        case (.lossNotReported, .fetched(var answer)):
            for place in answer.messages.indices { answer.messages[place].lostFrom = 0 }
            tampered.kind = .fetched(answer)
        case (.changeOvertakes, .collected) where reply.token.rawValue.isMultiple(of: 2):
            tampered.kind = .collected([])
        case (.orderedIsRefused, .facts(var facts)):
            guard case .ask(let question) = fence.request(reply.token)?.kind, question.mailbox.isGroup else { break }
            (facts.watermark, facts.deliveredUpTo) = (0, 0)
            tampered.kind = .facts(facts)
        case (.bundleNotCopied, .page(let page)):
            tampered.kind = .page(CopyPage(items: page.items, next: page.next))
        case (.numbersNotReported, .announce):
            return []
        case (.receiptAbove, .receipt(let slot, var receipt)):
            receipt.deliveredUpTo = receipt.deliveredUpTo.next
            tampered.kind = .receipt(slot: slot, receipt)
        case (.readsShownToAll, .registerRead(let promised, let accepted, let value)):
            tampered.kind = .registerRead(promised: promised, accepted: accepted, value: sharingReads(value))
        case (.passOverHeld, .subscribed(var backlog)):
            guard let person = nodes[index].sessions[reply.token]?.person else { break }
            for place in backlog.indices {
                let key = backlog[place].key
                let stored = devices(of: first(of: person)).map { people[$0].watermarks[key] ?? 0 }
                backlog[place].watermark = max(backlog[place].watermark, stored.max() ?? 0)
            }
            tampered.kind = .subscribed(backlog)
        case (.wrongSession, .push):
            tampered.token = nodes[index].sessions.keys.min() ?? reply.token
        case (.promiseBroken, .registerAccepted):
            // The reply has the ballot of the request.
            guard case .acceptRegister(_, _, let ballot, _) = fence.request(reply.token)?.kind else { break }
            tampered.kind = .registerAccepted(ballot)
        default:
            return tamperAbroad(with: reply, from: from, to: index)
        }
        return [(from, .reply(tampered))]
    }

    /// The value without the person's block list. Values of other registers stay the same.
    private func withoutBlocks(_ value: [UInt8], of key: Address) -> [UInt8] {
        guard let user = UserName(String(key.placeText)), key == Address(user).people else { return value }
        do throws(ByteReaderError) {
            var people = try People(decoding: value)
            for name in people.blocked { people.remove(name, from: .blocked) }
            return people.encode()
        } catch {
            return value
        }
    }

    /// The account with a setting that lets everybody write first. Values of other registers stay the same.
    private func letsAllWrite(_ value: [UInt8], of key: Address) -> [UInt8] {
        guard key.kind == .user, !value.isEmpty else { return value }
        do throws(ByteReaderError) {
            var account = try Account(decoding: value)
            account.profile.privacy.firstMessages = .everyone
            return account.encode()
        } catch {
            return value
        }
    }

    /// The request as a broken node sees it: a handle that belongs to somebody else looks free.
    func tamper(with request: RegisterRequest) -> RegisterRequest {
        guard mutant == .handleStolen, case .read(let address) = request, address.kind == .user,
            let nobody = UserName("nobody-at-all")
        else { return request }
        return .read(Address(nobody))
    }

    /// The request as a broken node sees it: a page of a device chain looks stored.
    func tamper(withPage request: RegisterRequest) -> RegisterRequest {
        guard mutant == .pageNotStored, case .change(let address, .chainPage(.put)) = request else { return request }
        return .read(address)
    }

    /// The account with read receipts switched on.
    private func sharingReads(_ value: [UInt8]) -> [UInt8] {
        do throws(ByteReaderError) {
            var account = try Account(decoding: value)
            account.profile.privacy.readReceipts = true
            return account.encode()
        } catch {
            // The value is not an account.
            return value
        }
    }

    /// Whether an owner's page of a copy is withheld from the node that copies.
    private mutating func isPageLost(
        of mutant: Mutant, _ pull: MutantMemory.VersionedSlot, from: Int, to index: Int
    ) -> Bool {
        guard let owners = nodes[index].table?.owners(of: pull.slot), owners.isNext(nodes[index].id) else {
            return false
        }
        guard mutant == .snapshotFromOneOwner else { return !owners.isNext(nodes[from].id) }
        // The node's own copy counts as one.
        guard !owners.isCurrent(nodes[index].id) else { return true }
        return !mutantMemory.isFirstSource(from, of: pull, for: index)
    }

    /// The damage as a broken node hears of it: the parts include the offset of no block.
    func tamper(with damage: SlotDamage) -> SlotDamage {
        guard mutant == .damageMisplaced else { return damage }
        let parts: [DamagedBytes] = damage.parts.map {
            DamagedBytes(segment: $0.segment, from: $0.from + 1, upTo: $0.from + 2)
        }
        return SlotDamage(slot: damage.slot, parts: parts, hasLostHeads: damage.hasLostHeads)
    }

    /// The result of a hello: a broken node accepts links that it should refuse.
    func tamper(with result: HelloResult) -> HelloResult {
        guard mutant == .olderStateServes else { return result }
        switch result {
        case .refused(.ownDirectoryIsOlder), .answered(.peerIsOlder): return .accepted
        case .accepted, .answered, .refused: return result
        }
    }

    /// An owner with a broken ring deletes the slots that are about to get other owners.
    mutating func tamperWithOldCopies(_ table: RingTable, of ring: EpochRecord, on index: Int) {
        guard mutant == .oldCopyDroppedAtOnce else { return }
        let node = nodes[index]
        for slot in ring.slots.indices.map({ Slot($0) }) {
            let owners = table.owners(of: slot)
            if owners.isMoving, owners.isCurrent(node.id), !owners.isNext(node.id) {
                node.disk.index.drop(slot, of: table)
            }
        }
        checkKept("n\(index) has deleted copies before their new owners have them")
    }

    /// Whether a broken node treats these records as durable once they are written: the record that ends a copy.
    func isEarlyMark(_ records: [LogRecord]) -> Bool {
        mutant == .mergeReportedBeforeSync && records.contains { $0.kind == ReplicaRecord.Kind.merged.rawValue }
    }

    /// Answers a refused append of a broken node like a successful one, with locations that do not exist. Returns
    /// whether it did.
    mutating func tamperWithRefusal(isDurable: Bool, records: Int, token: UInt64, on index: Int) -> Bool {
        guard mutant == .refusalIsDurable, isDurable else { return false }
        let locations = (0..<records).map { LogLocation(segment: .max, blockOffset: 0, index: UInt32($0)) }
        eventQueue.add(
            .written(node: index, incarnation: nodes[index].incarnation, token: token, locations: locations), at: now)
        return true
    }

    /// A broken next owner reports a complete copy as soon as it learns that it is a next owner.
    mutating func tamperWithMerges(_ table: RingTable, on index: Int) {
        guard mutant == .commitBeforeMerge else { return }
        for slot in table.slotCount.slots where table.owners(of: slot).isNext(nodes[index].id) {
            control(index) { machine, now, actions in
                machine.slotMerged(slot, version: table.version(of: slot), now: now, into: &actions)
            }
        }
    }

    /// Actions that a broken node adds to those of its machine.
    mutating func tamper(_ action: ShardAction, on index: Int, into actions: inout [ShardAction]) {
        switch (mutant, action) {
        case (.readBeforeSync, .append(let records, _, _)):
            for record in records where record.kind == ReplicaRecord.Kind.register.rawValue {
                noteEarly(record, on: index)
            }
        case (.dropUnconfirmed, .send(let peer, .request(let request))):
            // The owner hears that the other has the same accounts before the other was asked.
            guard case .accountCheck(let accountCheck) = request.kind else { break }
            let reply = GatewayReply(token: accountCheck.token, kind: .accountsChecked([]))
            nodes[index].shard.peerSent(.reply(reply), from: peer, now: clock(index), into: &actions)
        default:
            break
        }
    }

    /// The limits of a mailbox, without shares for authors or for strangers.
    func tamper(with limits: MailboxLimits) -> MailboxLimits {
        var limits = limits
        if mutant == .oneShareForGroups {
            (limits.strangersGroups, limits.groupStrangers) = (limits.groups, limits.groups)
        }
        guard mutant == .oneShareForAll else { return limits }
        (limits.contact, limits.stranger, limits.strangers) = (limits.whole, limits.whole, limits.whole)
        return limits
    }

    /// Whether a node forgets a record at its next start.
    mutating func isForgotten(_ logRecord: LogRecord) -> Bool {
        switch mutant {
        case .floorForgotten: reader(of: logRecord) == .deleted
        case .missedForgotten: if case .missed = reader(of: logRecord) { true } else { false }
        default: false
        }
    }

    /// Whose progress a record tells, if it is a watermark.
    private mutating func reader(of logRecord: LogRecord) -> StreamReader? {
        guard logRecord.kind == ReplicaRecord.Kind.watermark.rawValue else { return nil }
        do throws(ByteReaderError) {
            guard case .watermark(let watermark) = try ReplicaRecord(kind: logRecord.kind, head: logRecord.head) else {
                return nil
            }
            return watermark.reader
        } catch {
            return nil
        }
    }

    private mutating func noteEarly(_ logRecord: LogRecord, on index: Int) {
        do throws(ByteReaderError) {
            guard case .register(let key, let state) = try ReplicaRecord(kind: logRecord.kind, head: logRecord.head)
            else { return }
            nodes[index].earlyVotes[key] = state
        } catch {
            violate(.log, "n\(index) logs what it cannot read: \(error)")
        }
    }
}
