import RoostCore
import RoostMailbox
import RoostMessages
import RoostServerCore

/// Brings idle accounts back into memory. Events wait for that, so all other code sees only ordinary entries.
extension ReplicaMachine {
    /// Whether events must be admitted. It is `mutating` to avoid a copy of the machine for each message.
    var isCaching: Bool { mutating get { accounts.cache.isActive } }

    var pendingAppends: Int { mutating get { log.appendCount } }

    func bundle(of whole: Address, in slot: Slot) -> BundleIndex.Row? { bundles[whole, in: slot] }

    mutating func keep(_ whole: Address, for span: TimeSpan) { accounts.cache.use(whole, for: span) }

    /// The next held event whose accounts are loaded. Call ``resumed()`` when it is handled.
    mutating func resume(now: Instant) -> (event: HeldEvent, hasFailed: Bool)? {
        accounts.cache.time = now
        loads.isResuming = loads.hasReady
        return loads.takeReady()
    }

    mutating func resumed() { loads.isResuming = false }

    func isIdle(_ whole: Whole) -> Bool { bundles.isIdle(whole) }

    /// Returns whether a request can be carried out now. Otherwise it comes again as a ``HeldEvent``.
    mutating func admit(_ request: ReplicaRequest, from peer: NodeID, into actions: inout [ShardAction]) -> Bool {
        var subjects: [Address] = []
        if let subject = request.kind.subject {
            if accounts.cache.use(subject), !loads.hasEarlier(about: subject) { return true }
            subjects = [subject]
        } else if case .accountCheck(let check) = request.kind {
            subjects = check.accounts.map(\.user)
        } else if case .restore(_, let data) = request.kind {
            subjects = Set(data.merged.map(\.whole)).sorted()
        } else if case .pull(_, let cursor?) = request.kind, cursor.isOfListing {
            subjects = bundles.listed(of: request.slot, after: cursor.user).wholes
        }
        let wholes: [Whole] = subjects.map { Whole(of: $0, in: request.slot) }
        return admit(.message(.request(request), from: peer), about: wholes, into: &actions)
    }

    /// Returns whether an event can be handled now. Otherwise it is held until its accounts are loaded.
    mutating func admit(_ event: HeldEvent, about wholes: [Whole], into actions: inout [ShardAction]) -> Bool {
        guard accounts.cache.isActive else { return true }
        var idle: [Whole] = []
        for whole in wholes where !accounts.cache.use(whole.address) && (isIdle(whole) || loads.isLoading(whole)) {
            idle.append(whole)
        }
        guard !idle.isEmpty || wholes.count == 1 && loads.hasEarlier(about: wholes[0].address) else { return true }
        loads.hold(event, about: wholes, idle: idle)
        readWanted(into: &actions)
        return false
    }

    mutating func readWanted(into actions: inout [ShardAction]) {
        while let whole = loads.takeWanted() {
            guard let row = bundles[whole.address, in: whole.slot], row.isIdle else {
                loads.finish(whole)
                continue
            }
            guard row.state == .idle else { continue }
            loads.beganReading(whole)
            log.read([BodyPlace(row.location)], for: .load(whole, row.location), into: &actions)
        }
    }

    mutating func readForLoad(
        of whole: Whole, at location: LogLocation, body: [UInt8]?, into actions: inout [ShardAction]
    ) {
        loads.endedReading(whole)
        if let row = bundles[whole.address, in: whole.slot], row.state == .idle, row.location == location,
            let bundle = AccountBundle(of: whole.address, read: body)
        {
            load(bundle, of: whole, into: &actions)
            loads.finish(whole)
        } else {
            loads.retry(whole)
        }
        readWanted(into: &actions)
    }

    private mutating func load(_ bundle: AccountBundle, of whole: Whole, into actions: inout [ShardAction]) {
        unpack(bundle, of: whole)
        if isQuarantined(whole.slot) { forgetMessages(of: whole, where: missing[whole.slot].parts.cover) }
        // Senders were told of losses before the eviction. Telling them again would load their accounts too.
        let earlier: LossReporter = losses
        applyRegisters(of: whole.address, into: &actions)
        losses = earlier
        for section in bundle.sections where !section.formerDevices.isEmpty {
            guard let index = accounts.index(of: section.address) else { continue }
            accounts[index].mailbox.setFormerDevices(section.formerDevices)
        }
        waiting.watchArrivals(of: whole.address, &accounts)
        accounts.cache.loads += 1
        flushFreed(into: &actions)
    }

    /// Replays the records of a bundle.
    mutating func unpack(_ bundle: AccountBundle, of whole: Whole) {
        bundles[whole.address, in: whole.slot]?.state = .loaded
        if bundle.sections.isEmpty { enter(whole.address, of: whole.slot) }
        // The parts come first: the mark of a released name drops what is there before it.
        for section in bundle.sections.reversed() {
            let index: Int = enter(section.address, of: whole.slot)
            work += 1
            for item in section.items {
                if case .message(let head) = item.record {
                    unpack(head, item, at: index)
                } else {
                    apply(item.record, of: whole.slot, bodyBytes: 0, at: .inBundle())
                }
            }
            for (key, numbers) in section.uncounted { accounts[index].mailbox.setUncounted(numbers, of: key) }
        }
    }

    private mutating func unpack(_ head: ReplicaRecord.MessageHead, _ item: AccountBundle.Item, at index: Int) {
        let location: LogLocation
        let bytes: Int
        switch item.body {
        case .inside(let range): (location, bytes) = (.inBundle(range), range.count)
        case .outside(let other, let count) where shared.contains(other): (location, bytes) = (other, count)
        // The message has moved or died since, as a later record says, or its record is damaged.
        case .outside, .none: return
        }
        accounts[index].add(head, author: item.author, bodyBytes: bytes, at: location)
        expiryQueue.note(head.expiry, in: head.recipient)
        guard location.rangeInBundle == nil else { return }
        accounts[index].mailbox.setLocation(location, key: head.key, number: head.number, isShared: true)
    }

    /// Notes that the log has a new record of an entry. For almost all records this tests one flag.
    @inline(__always)
    mutating func noteRecord(at index: Int) {
        if !accounts[index].hasRecords { noteFirstRecord(at: index) }
    }

    private mutating func noteFirstRecord(at index: Int) {
        accounts[index].hasRecords = true
        guard accounts.cache.isActive else { return }
        let whole = Whole(of: accounts[index].address, in: accounts[index].slot)
        accounts.cache.residents[whole.address]?.eviction = nil
        bundles.outdate(whole, freed: &freed)
    }
}
