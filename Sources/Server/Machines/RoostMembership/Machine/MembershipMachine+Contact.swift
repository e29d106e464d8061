import RoostCore

/// Discovers other nodes and reads their member lists.
extension MembershipMachine {
    /// Whether news in a datagram of this kind is passed on.
    func spreadsNews(of kind: GossipDatagram.Kind) -> Bool {
        guard case .listPage(let sequence, _) = kind else { return true }
        return listReads.first { $0.sequence == sequence }?.spreads ?? true
    }

    /// Contacts a few of the seeds that have not answered, and of the ring members that are down.
    mutating func contact(now: Instant, into actions: inout [MembershipAction]) {
        let interval = isAlone ? settings.contactIntervalAlone : settings.contactInterval
        nextContactAt = now + interval + randomSpan(below: TimeSpan(nanoseconds: interval.nanoseconds / 10))
        var addresses = seeds.filter { !isAnswered($0) }.map(\.address)
        for record in table.records where record.isInRing && !(record.isPresent && record.isDiscovered) {
            if !addresses.contains(record.description.address) { addresses.append(record.description.address) }
        }
        addresses.shuffle(using: &random)
        for address in addresses.prefix(settings.gossipFanOut) {
            let recipient = table.records.first { $0.description.address == address }?.id
            beginListRead(at: .address(address), recipient: recipient, attempts: 1, now: now, into: &actions)
        }
    }

    private func isAnswered(_ seed: Seed) -> Bool {
        guard !seed.isSelf else { return true }
        guard let node = seed.node, let record = table[node] else { return false }
        return record.isPresent && record.isDiscovered
    }

    /// Reads the whole list of one other member, to find news that no rumour has brought.
    mutating func readList(now: Instant, into actions: inout [MembershipAction]) {
        listInterval = min(listInterval * 2, settings.listIntervalMax)
        nextListAt = now + listInterval + randomSpan(below: listInterval)
        for member in table.sample(1, using: &random, where: { $0.status == .alive }) {
            beginListRead(
                at: .address(member.description.address), recipient: member.id, attempts: settings.pageAttempts,
                now: now,
                into: &actions)
        }
    }

    private mutating func beginListRead(
        at target: GossipTarget, recipient: NodeID?, attempts: Int, now: Instant, into actions: inout [MembershipAction]
    ) {
        guard listReads.count < Limits.listReadsMax else { return }
        let listRead = ListRead(
            sequence: takeSequence(), target: target, after: NodeID(high: 0, low: 0), attemptsLeft: attempts,
            deadline: now + settings.pageTimeout, spreads: !isAlone)
        listReads.append(listRead)
        ask(listRead, recipient: recipient, into: &actions)
    }

    private mutating func ask(_ listRead: ListRead, recipient: NodeID?, into actions: inout [MembershipAction]) {
        send(
            .listRequest(sequence: listRead.sequence, after: listRead.after), to: recipient, at: listRead.target,
            leading: [ownUpdate], into: &actions)
    }

    /// A list contained news that no rumour had brought. The next one may contain more, so read it sooner.
    mutating func foundNewsInList(now: Instant) {
        listInterval = settings.listIntervalMin
        nextListAt = min(nextListAt, now + listInterval + randomSpan(below: listInterval))
    }

    /// Asks again for missing pages, a limited number of times.
    mutating func retryListReads(now: Instant, into actions: inout [MembershipAction]) {
        for index in listReads.indices where now >= listReads[index].deadline {
            listReads[index].attemptsLeft -= 1
            guard listReads[index].attemptsLeft > 0 else { continue }
            listReads[index].deadline = now + settings.pageTimeout
            ask(listReads[index], recipient: nil, into: &actions)
        }
        listReads.removeAll { $0.attemptsLeft <= 0 }
    }

    mutating func receivedPage(
        _ sequence: UInt32, next: NodeID?, from sender: NodeID, at endpoint: IPEndpoint, now: Instant,
        into actions: inout [MembershipAction]
    ) {
        guard let index = listReads.firstIndex(where: { $0.sequence == sequence }) else {
            actions.append(.dropped(.unexpectedAnswer(sender)))
            return
        }
        var listRead = listReads.remove(at: index)
        for seed in seeds.indices where listRead.target == .address(seeds[seed].address) { seeds[seed].node = sender }
        // Without this check, a page that makes no progress would be requested forever.
        guard let next, next > listRead.after else { return }
        listRead.sequence = takeSequence()
        listRead.target = .endpoint(endpoint)
        listRead.after = next
        listRead.attemptsLeft = settings.pageAttempts
        listRead.deadline = now + settings.pageTimeout
        listReads.append(listRead)
        ask(listRead, recipient: sender, into: &actions)
    }

    /// Sends the part of the list after `after` that fits into one datagram.
    mutating func sendPage(
        _ sequence: UInt32, after: NodeID, to recipient: NodeID, at endpoint: IPEndpoint,
        into actions: inout [MembershipAction]
    ) {
        // Reserve space for accusations against the recipient, which go first.
        var room = GossipDatagram.updateBytesMax
        if let accusation = update(about: recipient) { room -= min(accusation.encodedByteCount, 64) }
        var updates: [MemberUpdate] = []
        var last = after
        var next: NodeID?
        var place = table.place(of: after)
        if place < table.records.count, table.records[place].id == after { place += 1 }
        var isOwnDue = local.id > after
        while isOwnDue || place < table.records.count {
            let isOwn = isOwnDue && (place == table.records.count || local.id < table.records[place].id)
            let id = isOwn ? local.id : table.records[place].id
            let entry = listEntry(of: id)
            let count = entry.reduce(0) { $0 + $1.encodedByteCount }
            guard count <= room else {
                next = last
                break
            }
            room -= count
            updates += entry
            last = id
            if isOwn { isOwnDue = false } else { place += 1 }
        }
        // The list already contains everything that a rumour could add.
        send(
            .listPage(sequence: sequence, next: next), to: recipient, at: .endpoint(endpoint), leading: updates,
            withRumors: false,
            into: &actions)
    }

    private func listEntry(of id: NodeID) -> [MemberUpdate] {
        guard let update = update(about: id) else { return [] }
        // Describe a suspect before accusing it: the reader may not know it.
        if case .suspect = update, let record = table[id] { return [aliveUpdate(about: record), update] }
        return [update]
    }
}
