import OrderedCollections
import RoostConsensus
import RoostCore
import RoostFrames
import RoostMessages
import RoostRegions
import RoostRegisters
import RoostRing
import RoostServerCore
import RoostSession

/// Operations that owners have refused with `elsewhere` begin again at the home, as they do after a change of owners.
extension GatewayMachine {
    mutating func refused(
        _ token: GatewayToken, about whole: Address, by owner: NodeID, now: Instant, into actions: inout [ShardAction]
    ) {
        guard let ring, ring.hasRegions else { return }
        let region: ClusterID = ring.region(ofNode: owner)
        let isPatient: Bool = token == sentReceipts.token || token.part == .sequencer
        if let pinned = registers.reads[token], pinned.region != nil {
            guard case .search(let question, false) = pinned.caller, !pinned.isRefused, whole.kind == .user else {
                return
            }
            registers.reads[token]?.isRefused = true
            let caller: RegisterOperations.Caller = .search(question, isOfMark: true)
            return read(whole.part(HomeMark.part), in: region, for: caller, now: now, into: &actions)
        } else if let round = registers.rounds[token] {
            guard round.region == nil, ring.region(ofSlot: round.slot) == region else { return }
        } else if let subscribed = sessions[token]?.subscription {
            guard let place = ring.owners(of: subscribed.slot).firstIndex(of: owner) else { return }
            unconfirm(token, at: place)
            sessions[token]?.subscription?.retryAt = now + GatewayMachine.retryInterval
        } else if !isPatient, token != .shard(shard), registers.reads[token] == nil,
            calls.caller(of: CallID(number: token.rawValue)) == nil
        {
            return
        }
        let known: ClusterID = ring.region(ofSlot: slot(of: whole, in: ring))
        if known == region {
            search(whole, for: .refused(token, by: region), isPatient: isPatient, now: now, into: &actions)
        } else {
            redirect(token, about: whole, isSameRegion: false, in: ring, now: now, into: &actions)
        }
    }

    /// Searches again for an address whose known home is cut off: it may have moved since.
    mutating func doubt(
        _ address: Address, at slot: Slot, for token: GatewayToken, in ring: RingTable, now: Instant,
        into actions: inout [ShardAction]
    ) {
        guard isCutOff(slot, in: ring) else { return }
        search(address.whole, for: .refused(token, by: RingTable.nobody), now: now, into: &actions)
    }

    /// Passes on a typing notice that has reached an owner in the wrong region.
    mutating func forward(
        _ notice: TypingNotice, age: TimeSpan, from peer: NodeID, now: Instant, into actions: inout [ShardAction]
    ) {
        guard let ring, age < Limits.typingLifetime, age.nanoseconds <= now.nanoseconds else { return }
        let waiter: HomeWaiter = .typing(
            from: notice.from, group: notice.group, isRecording: notice.isRecording,
            since: Instant(nanoseconds: now.nanoseconds - age.nanoseconds))
        // Two regions with old hints would pass it back and forth.
        guard ring.foreignSlots(of: peer) == nil, let home = homes.cache[notice.to], ring.activeRegions.contains(home)
        else { return search(notice.to, for: waiter, now: now, into: &actions) }
        found(notice.to, at: home, for: [waiter], now: now, into: &actions)
    }

    mutating func found(
        _ whole: Address, at home: ClusterID, for waiters: [HomeWaiter], now: Instant,
        into actions: inout [ShardAction]
    ) {
        guard let ring else { return }
        // Receipts may have gone to a former home that cannot refuse them, because it is cut off.
        if homes.cache[whole] ?? home != home { sentReceipts.resend(to: .init(mailboxes: [whole]), now: now) }
        homes.cache.note(home == ring.clusterID ? nil : home, of: whole)
        var hasLaggingOwner: Bool = false
        for waiter in waiters {
            switch waiter {
            case .refused(let token, let region):
                hasLaggingOwner = hasLaggingOwner || region == home
                redirect(token, about: whole, isSameRegion: region == home, in: ring, now: now, into: &actions)
            case .typing(let from, let group, let isRecording, let since):
                guard home != ring.clusterID else { continue }
                let notice = TypingNotice(
                    from: from, to: whole, group: group, isRecording: isRecording, age: now.since(since), stamp: now)
                send(notice, into: &actions)
            case .shell(let token):
                located(at: home, token: token, into: &actions)
            }
        }
        // Deciding the registers again brings them to the owner that has missed one.
        for key in whole.kind == .user ? [whole.part(HomeMark.part), whole] : [whole] where hasLaggingOwner {
            propose(.keep, key: key, in: home, for: .nobody, now: now, into: &actions)
        }
    }

    mutating func foundNowhere(
        _ whole: Address, lastHome: ClusterID?, for waiters: [HomeWaiter], now: Instant,
        into actions: inout [ShardAction]
    ) {
        guard let ring else { return }
        homes.cache.note(nil, of: whole)
        for case .shell(let token) in waiters { located(at: nil, token: token, into: &actions) }
        for case .refused(let token, _) in waiters {
            endAtNowhere(token, about: whole, lastHome: lastHome, in: ring, now: now, into: &actions)
        }
    }

    private mutating func located(at home: ClusterID?, token: UInt64, into actions: inout [ShardAction]) {
        guard homes.shellDeadlines.removeValue(forKey: token) != nil else { return }
        var writer = ByteWriter()
        if let home { writer.write(home) }
        actions.append(.registerAnswer(token: token, .value(writer.bytes)))
    }

    /// Ends what needs a region that is cut off. A client's messages to others would wait behind it.
    mutating func failStuckOperations(now: Instant, into actions: inout [ShardAction]) {
        for (token, whole) in exchange(&homes.waiting, with: [:]).sorted(by: { $0.key < $1.key }) {
            let id = CallID(number: token.rawValue)
            guard calls.caller(of: id) != nil || registers.reads[token] != nil else { continue }
            // A session repeats this one at once.
            if case .question(.checkRead, _) = calls.caller(of: id) { continue }
            if !homes.searches.isStuck(whole) {
                if homes.searches.contains(whole) { homes.waiting[token] = whole }
            } else if let read = registers.reads.removeValue(forKey: token) {
                answer(read.caller, .unavailable, now: now, into: &actions)
            } else if let caller = calls.cancel(id) {
                let owners: Owners? = ring.map { $0.owners(of: slot(of: whole, in: $0)) }
                finished(caller, Answers(.timedOut, of: owners), now: now, into: &actions)
            }
        }
    }

    /// In the same region, operations wait for their next retry: the owner would refuse them again at once.
    private mutating func redirect(
        _ token: GatewayToken, about whole: Address, isSameRegion: Bool, in ring: RingTable, now: Instant,
        into actions: inout [ShardAction]
    ) {
        let slot: Slot = slot(of: whole, in: ring)
        // The fence has dropped the session's reads without a word.
        if sessions.index(forKey: token) != nil { sentReceipts.refusedMailboxes.insert(whole) }
        if token == sentReceipts.token {
            guard !isSameRegion else { return sentReceipts.refusedMailboxes.formUnion([whole]) }
            sentReceipts.resend(to: .init(mailboxes: [whole]), now: now)
        } else if token.part == .calls {
            let id = CallID(number: token.rawValue)
            stepCalls(now: now, into: &actions) { $0.redirect(id, to: slot, slot, now: now, into: &$1) }
        } else if let old = registers.reads[token], old.slot != slot {
            registers.reads.removeValue(forKey: token)
            read(old.key, for: old.caller, now: now, into: &actions)
        } else if let round = registers.rounds[token], round.slot != slot {
            restartRound(token, at: slot, creates: false, in: ring, now: now, into: &actions)
        } else if let subscribed = sessions[token]?.subscription, subscribed.slot != slot {
            var moved: GatewaySession.Subscribed = subscribed
            moved.slot = slot
            moved.hasMoved = subscribed.isLive
            moved.restart(routes(in: ring), now: now)
            sessions[token]?.subscription = moved
            if subscribed.unsent == 0 { renewals.append(token, now: now) }
        } else if token.part == .sequencer || token == .shard(shard), !isSameRegion {
            homes.found.append(FoundHome(token: token, whole: whole, exists: true))
        }
    }

    private mutating func endAtNowhere(
        _ token: GatewayToken, about whole: Address, lastHome: ClusterID?, in ring: RingTable, now: Instant,
        into actions: inout [ShardAction]
    ) {
        if token.part == .calls {
            let id = CallID(number: token.rawValue)
            if case .batch(let batch) = calls.caller(of: id) {
                calls.cancel(id)
                let text: String = "no region has \(whole) any more: drop the messages to it"
                return failed(batch.key, session: batch.session, .unknownUser, now: now, text, into: &actions)
            }
            let slot: Slot = ring.slot(of: whole)
            stepCalls(now: now, into: &actions) { $0.redirect(id, to: slot, slot, now: now, into: &$1) }
            homes.pinnedCalls.insert(id)
            calls.retry(id, by: now)
        } else if let read = registers.reads.removeValue(forKey: token) {
            answer(read.caller, .value([]), now: now, into: &actions)
        } else if let round = registers.rounds[token], !round.creates, let first = ring.activeRegions.first {
            if let result = round.change.answer(withoutWriting: []) {
                return endRound(token, with: result, in: ring, now: now, into: &actions)
            }
            if let lastHome {
                // A user of a retired region keeps the name: the marks of the others still fence it.
                guard let slot = ring.slot(of: whole, in: lastHome) else {
                    return endRound(token, with: .unavailable, in: ring, now: now, into: &actions)
                }
                return restartRound(token, at: slot, creates: true, in: ring, now: now, into: &actions)
            }
            let claim: HomeChange = .claim(for: ring.clusterID, retired: ring.regions.filter(\.isRetired).map(\.id))
            let key: Address = HomeChange.claim(of: whole)
            propose(.home(claim), key: key, in: first, for: .claim(token), now: now, into: &actions)
        } else if token.part == .sequencer || token == .shard(shard) {
            homes.found.append(FoundHome(token: token, whole: whole, exists: false))
        } else {
            step(token, now: now, into: &actions) { machine, output in
                machine.expel(.unavailable, .init(.unavailable, "no region has your account"), into: &output)
            }
        }
    }

    /// Lets a round create its register in the region that has won the name. Rivals meet there, and one is refused.
    mutating func claimed(
        _ answer: RegisterAnswer, for token: GatewayToken, now: Instant, into actions: inout [ShardAction]
    ) {
        guard case .value(let value) = answer, let home = HomeMark(stored: value)?.region, let ring,
            let round = registers.rounds[token], !round.creates, let slot = ring.slot(of: round.key, in: home)
        else { return }
        homes.cache.note(home == ring.clusterID ? nil : home, of: round.key.whole)
        restartRound(token, at: slot, creates: true, in: ring, now: now, into: &actions)
    }
}
