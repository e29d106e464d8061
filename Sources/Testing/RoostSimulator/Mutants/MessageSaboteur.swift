import RoostConsensus
import RoostCore
import RoostFrames
import RoostMessages
import RoostNode
import RoostRegisters
import RoostRing
import RoostServerCore

/// Breaks the rule of a ``Mutant`` in the messages between nodes.
final class MessageSaboteur {
    private let mutant: Mutant?
    private let people: Population
    private let nodes: NodeSet
    private let fence: FenceCheck
    private let syncCheck: SyncCheck
    private var mutantMemory = MutantMemory()
    /// The registers that each process has begun to log.
    private var earlyVotes: [Int: [Address: RegisterState]] = [:]

    init(mutant: Mutant?, people: Population, nodes: NodeSet, fence: FenceCheck, syncCheck: SyncCheck) {
        (self.mutant, self.people, self.nodes) = (mutant, people, nodes)
        (self.fence, self.syncCheck) = (fence, syncCheck)
    }

    func sent(_ request: ReplicaRequest) { if mutant != nil { mutantMemory.sent(request) } }

    func restarted(_ index: Int) { earlyVotes[index] = nil }

    /// The messages that a node's shard gets in place of this one: the message itself, unless a mutant changes it.
    func tampered(_ message: PeerMessage, from: Int, to index: Int) -> [(sender: Int, PeerMessage)] {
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
        case .list(let list):
            return list.messages.flatMap { tampered($0, from: from, to: index) }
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

    private func tampered(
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
        case (.acknowledgedAtOne, .acknowledge), (.erasedAtOne, .erase):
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

    private func tampered(
        for mutant: Mutant, _ reply: GatewayReply, from: Int, to index: Int
    ) -> [(sender: Int, PeerMessage)] {
        var tampered = reply
        switch (mutant, reply.kind) {
        case (.anyTwoOfBoth, .replicated):
            guard mutantMemory.confirmed(reply.token, by: from) == 2, let request = fence.request(reply.token),
                let table = nodes[index].table
            else { break }
            return table.owners(of: request.slot).compactMap { nodes.places[$0] }.map { ($0, .reply(reply)) }
        case (.snapshotFromOneOwner, .page), (.oldCopyDroppedAtOnce, .page):
            guard let pull = mutantMemory.pull(reply.token), isPageLost(of: mutant, pull, from: from, to: index)
            else { break }
            tampered.kind = .page(CopyPage(items: [], next: nil))
        case (.minorityCounts, .replicated), (.readFromOne, .registerRead), (.erasedAtOne, .erased):
            guard let request = fence.request(reply.token), let table = nodes[index].table else { break }
            let other = table.owners(of: request.slot).compactMap { nodes.places[$0] }.first { $0 != from }
            return [from, other].compactMap { $0 }.map { ($0, .reply(reply)) }
        case (.readBeforeSync, .registerRead):
            guard case .readRegister(_, let key) = fence.request(reply.token)?.kind,
                let state = earlyVotes[from]?[key]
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
            tampered.kind = .registerRead(
                promised: promised, accepted: accepted, value: changingAccount(value) { $0.readReceipts = true })
        case (.passOverHeld, .subscribed(var backlog)):
            guard let person = nodes[index].sessions[reply.token]?.person else { break }
            for place in backlog.indices {
                let key = backlog[place].key
                let stored = people.devices(of: people.first(of: person)).map { people[$0].watermarks[key] ?? 0 }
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
        return changingAccount(value) { $0.firstMessages = .everyone }
    }

    /// The account with other privacy settings.
    private func changingAccount(_ value: [UInt8], _ change: (inout Privacy) -> Void) -> [UInt8] {
        do throws(ByteReaderError) {
            var account = try Account(decoding: value)
            change(&account.profile.privacy)
            return account.encode()
        } catch {
            // The value is not an account.
            return value
        }
    }

    /// Whether an owner's page of a copy is withheld from the node that copies.
    private func isPageLost(of mutant: Mutant, _ pull: MutantMemory.VersionedSlot, from: Int, to index: Int) -> Bool {
        guard let owners = nodes[index].table?.owners(of: pull.slot), owners.isNext(nodes[index].id)
        else { return false }
        guard mutant == .snapshotFromOneOwner else { return !owners.isNext(nodes[from].id) }
        // The node's own copy counts as one.
        guard !owners.isCurrent(nodes[index].id) else { return true }
        return !mutantMemory.isFirstSource(from, of: pull, for: index)
    }

    /// Actions that a broken node adds to those of its machine.
    func tamper(_ action: ShardAction, on index: Int, now: Instant, into actions: inout [ShardAction]) {
        switch (mutant, action) {
        case (.readBeforeSync, .append(let records, _, _)):
            for case .register(let key, let state)? in records.map(\.contents?.record) {
                earlyVotes[index, default: [:]][key] = state
            }
        case (.dropUnconfirmed, .send(let peer, let message)):
            // The owner hears that the other has the same accounts before the other was asked.
            for case .request(let request) in message.unpacked {
                guard case .accountCheck(let accountCheck) = request.kind else { continue }
                let reply = GatewayReply(token: accountCheck.token, kind: .accountsChecked([]))
                nodes[index].shard.peerSent(.reply(reply), from: peer, now: now, into: &actions)
            }
        default:
            break
        }
    }

    // MARK: Regions

    /// The request as a broken owner gets it.
    private func tamperAbroad(with request: ReplicaRequest) -> ReplicaRequest {
        var request: ReplicaRequest = request
        switch (mutant, request.kind) {
        case (.strangerServed, .replicate), (.strangerServed, .readRegister):
            request.isPinned = true
        case (.moveWithoutMessages, .restore(let token, let data)):
            request.kind = .restore(token: token, RestoredData(page: data.page))
        case (.moveWithoutMarks, .restore(let token, var data)):
            data.page.items.removeAll { if case .stream = $0 { true } else { false } }
            request.kind = .restore(token: token, data)
        case (.oldHomeKeeps, .acceptRegister(let token, let key, let ballot, let value)),
            (.fenceLifted, .acceptRegister(let token, let key, let ballot, let value)):
            guard key.isHomeMark, let mark = HomeMark(stored: value), mark.stage == .gone else { break }
            let other: HomeMark = mark.at(mutant == .fenceLifted ? .here : .released)
            request.kind = .acceptRegister(token: token, key: key, ballot: ballot, value: other.encode())
        default:
            break
        }
        return request
    }

    /// The messages that a broken node gets in place of a reply.
    private func tamperAbroad(with reply: GatewayReply, from: Int, to index: Int) -> [(sender: Int, PeerMessage)] {
        var reply: GatewayReply = reply
        switch (mutant, reply.kind) {
        case (.nameNotClaimed, .registerPromised(let ballot, let accepted, _)):
            guard case .prepareRegister(_, let key, _) = fence.request(reply.token)?.kind, key.whole.isGroup,
                key == key.whole.part(.home)
            else { break }
            reply.kind = .registerPromised(ballot, accepted: accepted, value: [])
        case (.moveFromOneOwner, .page(var page)) where from != index:
            guard case .exportAccount = fence.request(reply.token)?.kind else { break }
            page.items = Array(page.items.prefix(1))
            reply.kind = .page(page)
        case (.moveToOneOwner, .confirmed) where nodes.region(of: from) != nodes.region(of: index):
            return nodes.indices.filter { nodes.region(of: $0) == nodes.region(of: from) }.map { ($0, .reply(reply)) }
        case (.sessionStaysBehind, .elsewhere) where nodes[index].sessions[reply.token] != nil:
            return []
        case (.memberAbroadLeftOut, .elsewhere(let member)):
            guard syncCheck.isFanOut(reply.token), let slot = nodes[from].table?.slot(of: member) else { break }
            reply.kind = .fanOutStored([slot])
        default:
            break
        }
        return [(from, .reply(reply))]
    }
}
