import OrderedCollections
import RoostCore
import RoostMailbox
import RoostMessages
import RoostRing
import RoostServerCore

/// Gives up messages that no owner has. Later ones would wait for them. The records come before everything logged later
/// about the slot, and so before everything reported about it.
extension ReplicaMachine {
    /// Closes the gaps in a slot's streams. Only its single owner may do that: nobody else can supply the messages.
    mutating func closeGaps(of slot: Slot, into actions: inout [ShardAction]) {
        var loss = DataLoss(cause: isQuarantined(slot) ? .damagedLog : .lostOwners)
        var records: [ReplicaRecord] = []
        for user in accounts.users(of: slot) {
            guard let index = accounts.index(of: user) else { continue }
            for (key, sender, run, count) in accounts[index].mailbox.closeGaps(freed: &freed) {
                records.append(noteLost(.lost(of: user, key, from: sender, run)))
                loss.messages.append(.init(sender: sender, recipient: user, count: count))
            }
        }
        record(loss, with: records, of: slot, into: &actions)
    }

    /// What ``giveUpMissing(of:hasReadAll:into:)`` would give up in a slot of several owners.
    func gapsToGiveUp(in slot: Slot, hasReadAll: Bool) -> [Gap] {
        missing[slot].mayHaveBeenSent(hasReadAll: hasReadAll) ? missing[slot].gaps(where: accounts.lacks) : []
    }

    func countingTime(of slot: Slot, hasReadAll: Bool) -> TimeSpan {
        missing[slot].countingTime(hasReadAll: hasReadAll, lacks: accounts.lacks)
    }

    /// Gives up what a repair has not brought back. It must come before the record that ends the repair. Returns
    /// `false`, and changes nothing, while the ring has yet to tell of a loss whose senders are unknown.
    mutating func giveUpMissing(of slot: Slot, hasReadAll: Bool, into actions: inout [ShardAction]) -> Bool {
        let data: MissingData.OfSlot = missing[slot]
        let isSingle: Bool = ring?.owners(of: slot).currentCount == 1
        let isUnknown: Bool = isSingle ? data.hasLostHeads : data.isBlind && (data.isBlindElsewhere || !hasReadAll)
        if isUnknown || isSingle && data.hasUnknownSenders, !data.isRewound, let ring, ring.canRewind {
            if missing.takeRewindTurn(now: accounts.cache.time) { actions.append(.rewind(from: ring.restoration)) }
            return false
        }
        missing.doubtConfirmations(in: slot, of: ring, now: accounts.cache.time)
        guard isSingle || data.mayHaveBeenSent(hasReadAll: hasReadAll) else { return true }
        var loss = DataLoss(cause: .damagedLog)
        if isUnknown { loss.unknownSlots = [slot] }
        var records: [ReplicaRecord] = []
        for message in data.messages where accounts.lacks(message) {
            let number = LostNumbers(from: message.number, upTo: message.number)
            guard let index = accounts.index(of: message.user),
                accounts.stream(message.key, of: message.user)?.entry(message.number) == nil,
                let lost = accounts[index].lose(message.key, from: message.sender, number, freed: &freed)
            else { continue }
            // It was delivered, so its sender has lost nothing. The mark lets a further device pass it.
            guard message.number > accounts.stream(message.key, of: message.user)?.fullyAckedUpTo ?? 0 else {
                records.append(lost)
                continue
            }
            records.append(noteLost(lost))
            loss.messages.append(.init(sender: message.sender, recipient: message.user, count: 1))
            if let author = message.author, author != message.sender {
                losses.tellAuthor(
                    author, ofNumber: message.number, in: message.sender, lostFor: message.user, &accounts, &presence)
            }
        }
        // Records after a bundle leave a part of its account, which only another owner can complete.
        loss.accounts = data.accounts.filter {
            bundles[$0, in: slot] == nil && (isSingle || accounts.register($0) == nil)
        }
        record(loss, with: records, of: slot, into: &actions)
        if isSingle { closeGaps(of: slot, into: &actions) }
        return true
    }

    /// Has the sender told of a loss, and returns its record.
    private mutating func noteLost(_ record: ReplicaRecord) -> ReplicaRecord {
        guard case .lost(let loss) = record else { return record }
        losses.noteLoss(from: loss.from, upTo: loss.upTo, loss.key, sender: loss.sender, user: loss.user)
        if loss.user.isGroup { unsequencedGroups.append(loss.user) }
        return record
    }

    private mutating func record(
        _ loss: DataLoss, with marks: [ReplicaRecord], of slot: Slot, into actions: inout [ShardAction]
    ) {
        var loss: DataLoss = loss
        loss.segments = Set(missing[slot].parts.map(\.segment))
        if !loss.isEmpty { actions.append(.lost(loss)) }
        log.logMarks(marks, of: slot, &accounts, into: &actions)
        flushFreed(into: &actions)
    }

    /// Promises to refuse the numbers of a gap, or marks them as lost. The reader's gateway, which asks for them
    /// regularly, then gets the messages behind them.
    mutating func close(
        _ request: ReplicaRequest.CloseGap, slot: Slot, for gateway: NodeID, into actions: inout [ShardAction]
    ) {
        let gap = request.gap
        let isOpen: Bool = accounts.isOpen(gap)
        guard request.isFinal else {
            // A repair also knows of messages at the end of a stream.
            let isMissing: Bool = request.token.part == .restorer ? accounts.lacksAll(of: gap) : isOpen
            let isPromised: Bool = isMissing && gaps.promise(gap, in: accounts, now: accounts.cache.time)
            return actions.reply(isPromised ? .confirmed : .behind, token: request.token, to: gateway)
        }
        gaps.endPromise(gap)
        guard isOpen, let index = accounts.index(of: gap.user),
            let sender = accounts.stream(gap.key, of: gap.user)?.sender,
            let lost = accounts[index].lose(
                gap.key, from: sender, LostNumbers(from: gap.from, upTo: gap.upTo), freed: &freed)
        else { return }
        log.logMark(noteLost(lost), slot: slot, &accounts, into: &actions)
    }

    mutating func takeOverdueGaps() -> [(Gap, sender: Address)] {
        gaps.takeOverdue().compactMap { gap in accounts.stream(gap.key, of: gap.user).map { (gap, $0.sender) } }
    }

    /// Whether ``takeLossReports()`` has work to do. It is `mutating` to avoid a copy of the machine after each event.
    var hasLossReports: Bool { mutating get { !losses.isEmpty } }

    mutating func takeLossReports() -> [LossReport] { losses.take(&accounts, &presence) }
}

extension ReplicaRecord {
    /// The record for a run of lost numbers.
    static func lost(of user: Address, _ key: StreamKey, from sender: Address, _ run: LostNumbers) -> ReplicaRecord {
        .lost(Loss(user: user, sender: sender, key: key, from: run.from, upTo: run.upTo))
    }
}

extension [ShardAction] {
    /// Joins the losses from an index on to one for each cause, because the log waits while each is recorded.
    mutating func joinLosses(from start: Int) {
        var joined: OrderedDictionary<DataLoss.Cause, DataLoss> = [:]
        var others: [ShardAction] = []
        for action in self[start...] {
            guard case .lost(let loss) = action else {
                others.append(action)
                continue
            }
            joined[loss.cause, default: DataLoss(cause: loss.cause)].add(loss)
        }
        if !joined.isEmpty { replaceSubrange(start..., with: joined.values.map { .lost($0) } + others) }
    }
}

extension DataLoss {
    fileprivate mutating func add(_ other: DataLoss) {
        segments.formUnion(other.segments)
        accounts += other.accounts
        messages += other.messages
        unknownSlots += other.unknownSlots
    }
}
