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
        for user in users(of: slot) {
            guard let index = entries.index(forKey: user) else { continue }
            for (key, sender, run, count) in entries.values[index].mailbox.closeGaps(freed: &freed) {
                records.append(noteLost(run, key, from: sender, to: user))
                loss.messages.append(.init(sender: sender, recipient: user, count: count))
            }
        }
        record(loss, with: records, of: slot, into: &actions)
    }

    /// Gives up what a repair has not brought back. It must come before the record that ends the repair. Returns
    /// `false`, and changes nothing, while the ring has yet to tell of a loss of unknown records.
    ///
    /// If all other owners were read and whole, what they lack was never confirmed to anybody. Its sender may still be
    /// sending it, so it must not count as lost.
    mutating func giveUpMissing(of slot: Slot, hasReadAll: Bool, into actions: inout [ShardAction]) -> Bool {
        let data: MissingData.OfSlot = missing[slot]
        let isSingle: Bool = ring?.owners(of: slot).currentCount == 1
        let isUnknown: Bool = isSingle ? data.hasLostHeads : data.isBlind && (data.isBlindElsewhere || !hasReadAll)
        if isUnknown, !data.isRewound, let ring, ring.canRewind {
            if missing.takeRewindTurn(now: cache.time) { actions.append(.rewind(from: ring.restoration)) }
            return false
        }
        if !isSingle { missing.doubtConfirmations(now: cache.time) }
        guard isSingle || !hasReadAll || data.isDamagedElsewhere else { return true }
        var loss = DataLoss(cause: .damagedLog)
        if isUnknown { loss.unknownSlots = [slot] }
        var records: [ReplicaRecord] = []
        for message in data.messages where lacks(message) {
            let number = LostNumbers(from: message.number, upTo: message.number)
            guard let index = entries.index(forKey: message.user),
                stream(message.key, of: message.user)?.entry(message.number) == nil,
                let run = entries.values[index].mailbox.lose(message.key, from: message.sender, number, freed: &freed)
            else { continue }
            // It was delivered, so its sender has lost nothing. The mark lets a further device pass it.
            guard message.number > stream(message.key, of: message.user)?.fullyAckedUpTo ?? 0 else {
                records.append(.lost(of: message.user, message.key, from: message.sender, run))
                continue
            }
            records.append(noteLost(run, message.key, from: message.sender, to: message.user))
            loss.messages.append(.init(sender: message.sender, recipient: message.user, count: 1))
            if let author = message.author, author != message.sender {
                tellAuthor(author, ofNumber: message.number, in: message.sender, lostFor: message.user)
            }
        }
        // Records after a bundle leave a part of its account, which only another owner can complete.
        loss.accounts = data.accounts.filter { bundles[$0, in: slot] == nil && (isSingle || registers[$0] == nil) }
        record(loss, with: records, of: slot, into: &actions)
        if isSingle { closeGaps(of: slot, into: &actions) }
        return true
    }

    /// Has the sender told, and returns the record to log.
    mutating func noteLost(_ run: LostNumbers, _ key: StreamKey, from sender: Address, to user: Address)
        -> ReplicaRecord
    {
        noteLoss(from: run.from, upTo: run.upTo, key, sender: sender, user: user)
        if user.isGroup { unsequencedGroups.append(user) }
        return .lost(of: user, key, from: sender, run)
    }

    private mutating func record(
        _ loss: DataLoss, with marks: [ReplicaRecord], of slot: Slot, into actions: inout [ShardAction]
    ) {
        var loss: DataLoss = loss
        loss.segments = Set(missing[slot].parts.map(\.segment))
        if !loss.isEmpty { actions.append(.lost(loss)) }
        var rest = marks[...]
        while !rest.isEmpty {
            logMarks(rest.prefix(ReplicaMachine.marksAtOnce).map { ($0, slot) }, into: &actions)
            rest = rest.dropFirst(ReplicaMachine.marksAtOnce)
        }
        flushFreed(into: &actions)
    }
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
