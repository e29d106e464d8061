import OrderedCollections
import RoostConsensus
import RoostCore
import RoostMailbox
import RoostRing
import RoostSession

/// The second half of a sequencing round: sending numbered messages to the mailboxes, and removing them from the
/// sequence.
extension ShardMachine {
    // MARK: Bodies

    /// Selects the first numbers that are not finished.
    mutating func takeChunk(_ group: Address, now: Instant, into actions: inout [ShardAction]) {
        guard var sequencer = groupSequencers[group], let list = sequencer.group else { return }
        // A published change was delivered to everybody, and so was everything before it. Only its removal from the
        // sequence is left.
        let published = sequencer.order.window.last { assignment in
            guard case .change(let version) = assignment.item else { return false }
            return version <= list.publishedVersion
        }
        sequencer.publishedNumber = published?.number ?? 0
        sequencer.chunk = Array(
            sequencer.order.window.drop { $0.number <= sequencer.publishedNumber }.prefix(GroupSequencer.chunkMax))
        // The sequence may contain changes that are newer than the member list that was read.
        if let late = sequencer.chunk.firstIndex(where: { $0.version > list.version }) {
            sequencer.chunk.removeLast(sequencer.chunk.count - late)
        }
        groupSequencers[group] = sequencer
        if sequencer.chunk.isEmpty, sequencer.publishedNumber == 0, sequencer.lagging.isEmpty {
            return endRound(group, didSomething: false, now: now, into: &actions)
        }
        groupSequencers[group]?.step = .fetching
        fetchNext(group, now: now, into: &actions)
    }

    /// Reads the next bodies, first from this node's own copy.
    mutating func fetchNext(_ group: Address, now: Instant, into actions: inout [ShardAction]) {
        guard let sequencer = groupSequencers[group], let ring else { return }
        let missing = sequencer.chunk.compactMap { assignment -> (key: StreamKey, number: StreamNumber)? in
            guard case .message(let key, let number) = assignment.item, sequencer.bodies[assignment.item] == nil,
                !sequencer.isFinished(assignment)
            else { return nil }
            return (key, number)
        }
        guard let first = missing.first else { return fanOut(group, now: now, into: &actions) }
        let slot = ring.slot(of: group)
        let owners = ring.owners(of: slot)
        let own = owners.firstIndex(of: node) ?? 0
        let token = gateway.newToken()
        groupSequencers[group]?.token = token
        groupSequencers[group]?.retryAt = now + GatewayMachine.retryInterval
        let fetch = ReplicaRequest.Fetch(
            token: token, user: group, device: group.group?.asDevice, key: first.key, from: first.number,
            count: UInt32(missing.count { $0.key == first.key }))
        let request = ReplicaRequest(slot: slot, version: ring.version(of: slot), kind: .fetch(fetch))
        actions.append(.send(owners[(own + sequencer.source) % owners.count], .request(request)))
    }

    /// Handles fetched messages. Returns whether they were for a group's sequencer.
    mutating func fetchedForGroup(
        _ answer: GatewayReply.Fetched, token: GatewayToken, now: Instant, into actions: inout [ShardAction]
    ) -> Bool {
        guard let group = group(waitingFor: token, in: .fetching), let sequencer = groupSequencers[group] else {
            return false
        }
        var isNews = false
        for message in answer.messages where answer.sender != nil {
            let item = GroupOrder.Item.message(answer.key, message.number)
            guard sequencer.chunk.contains(where: { $0.item == item }) else { continue }
            groupSequencers[group]?.bodies[item] = message
            groupSequencers[group]?.writers[answer.key] = answer.sender
            isNews = true
        }
        // This owner lacks them, so another one is asked. Requests go out one at a time.
        guard isNews else {
            groupSequencers[group]?.retryAt = now + GatewayMachine.staleRetryInterval
            return true
        }
        fetchNext(group, now: now, into: &actions)
        return true
    }

    // MARK: Fan-out

    private mutating func fanOut(_ group: Address, now: Instant, into actions: inout [ShardAction]) {
        guard let sequencer = groupSequencers[group], let list = sequencer.group, let ring else { return }
        var fanOuts: [GroupFanOut] = []
        // Messages finished by an earlier sequencer are in all mailboxes, and their bodies may be gone.
        var next = sequencer.chunk.filter { !sequencer.isFinished($0) }[...]
        while let first = next.first {
            let audience = audience(of: first, in: list)
            var messages: [FanOut.Message] = []
            var bytes = 0
            while let assignment = next.first, self.audience(of: assignment, in: list) == audience {
                guard let message = message(for: assignment, of: group, sequencer, list) else {
                    return giveUpRound(group, now: now)
                }
                bytes += message.body.count
                guard messages.isEmpty || bytes <= Limits.batchBytesMax else { break }
                messages.append(message)
                next.removeFirst()
            }
            fanOuts.append(
                GroupFanOut(
                    token: gateway.newToken(), messages: messages, audience: audience, order: sequencer.order,
                    ring: ring))
        }
        groupSequencers[group]?.fanOuts = fanOuts
        groupSequencers[group]?.step = .fanningOut
        groupSequencers[group]?.retryAt = now + GatewayMachine.retryInterval
        for fanOut in fanOuts { send(fanOut, of: group, into: &actions) }
        continueWhenStored(group, now: now, into: &actions)
    }

    private func audience(of assignment: GroupOrder.Assignment, in list: Group) -> [Group.Member] {
        switch assignment.item {
        case .message: list.members(at: assignment.version)
        case .change(let version): list.audience(ofEvent: version)
        }
    }

    /// The message for the members; `nil` if the list does not have the change, which means that it was published in
    /// the meantime.
    private func message(
        for assignment: GroupOrder.Assignment, of group: Address, _ sequencer: GroupSequencer, _ list: Group
    ) -> FanOut.Message? {
        switch assignment.item {
        case .message:
            guard let message = sequencer.bodies[assignment.item] else { return nil }
            return .init(
                number: assignment.number, sentAt: message.sentAt, body: message.body)
        case .change(let version):
            guard let event = list.event(version) else { return nil }
            let origin = MessageOrigin(
                author: event.author, to: group, key: .ofGroup(group, since: 0),
                number: StreamNumber(clamping: version.rawValue))
            let content = MessageContent(MessageHeader(kind: .groupEvent, origin: origin), body: event.body(in: list))
            return .init(
                number: assignment.number, sentAt: event.at, body: content.bytes)
        }
    }

    func send(_ fanOut: GroupFanOut, of group: Address, into actions: inout [ShardAction]) {
        for (peer, request) in fanOut.requests(of: group) { actions.append(.send(peer, .fanOut(request))) }
    }

    mutating func fanOutStored(
        _ slots: [Slot], token: GatewayToken, by peer: NodeID, now: Instant, into actions: inout [ShardAction]
    ) {
        for group in groupSequencers.keys {
            guard let index = groupSequencers[group]?.fanOuts.firstIndex(where: { $0.token == token }) else { continue }
            groupSequencers[group]?.fanOuts[index].kept(slots, by: peer)
            return continueWhenStored(group, now: now, into: &actions)
        }
    }

    /// Handles a node that refused messages because it uses another ring or its disk is full.
    mutating func fanOutRefused(_ token: GatewayToken, epoch: Epoch, now: Instant) {
        guard let ring, epoch < ring.epoch,
            let group = groupSequencers.first(where: { $0.value.fanOuts.contains { $0.token == token } })?.key
        else { return }
        groupSequencers[group]?.retryAt = now + GatewayMachine.staleRetryInterval
    }

    private mutating func continueWhenStored(_ group: Address, now: Instant, into actions: inout [ShardAction]) {
        guard let sequencer = groupSequencers[group], sequencer.step == .fanningOut,
            sequencer.fanOuts.allSatisfy(\.isDone)
        else { return }
        groupSequencers[group]?.fanOuts = []
        guard !finished(sequencer).isEmpty else { return publishChanges(group, now: now, into: &actions) }
        groupSequencers[group]?.step = .finishing
        groupSequencers[group]?.token = gateway.newToken()
        groupSequencers[group]?.answered = 0
        retryStep(group, now: now, into: &actions)
    }

    // MARK: Finishing

    /// The finished position of each stream after this round, and those that some owner had missed.
    func finished(_ sequencer: GroupSequencer) -> [ReplicaRequest.Finish.Stream] {
        var streams: OrderedDictionary<StreamKey, ReplicaRequest.Finish.Stream> = [:]
        for assignment in sequencer.chunk {
            guard case .message(let key, let number) = assignment.item else { continue }
            guard let author = sequencer.author(of: key) else {
                preconditionFailure("a message of \(key) has no author")
            }
            streams[key] = .init(key: key, author: author, upTo: number)
        }
        return streams.values + sequencer.lagging
    }

    mutating func finishAnswered(
        _ token: GatewayToken, by peer: NodeID, now: Instant, into actions: inout [ShardAction]
    ) {
        guard let group = group(waitingFor: token, in: .finishing), count(peer, for: group) else { return }
        publishChanges(group, now: now, into: &actions)
    }

    private mutating func publishChanges(_ group: Address, now: Instant, into actions: inout [ShardAction]) {
        guard let sequencer = groupSequencers[group] else { return }
        let published = sequencer.chunk.compactMap { assignment -> GroupOrder.PublishedChange? in
            guard case .change(let version) = assignment.item else { return nil }
            return .init(version: version, number: assignment.number)
        }
        guard !published.isEmpty else { return close(group, now: now, into: &actions) }
        groupSequencers[group]?.step = .publishingChanges
        groupSequencers[group]?.retryAt = .distantFuture
        gateway.propose(
            .group(.markPublished(published)), key: group, for: .sequencer(group, sequencer.round), now: now,
            into: &actions)
    }

    mutating func close(_ group: Address, now: Instant, into actions: inout [ShardAction]) {
        guard let sequencer = groupSequencers[group] else { return }
        let last = max(sequencer.chunk.last?.number ?? 0, sequencer.publishedNumber)
        guard last > 0 else { return endRound(group, didSomething: true, now: now, into: &actions) }
        groupSequencers[group]?.step = .closing
        groupSequencers[group]?.retryAt = .distantFuture
        gateway.propose(
            .order(.finish(upTo: last)), key: group.part(GroupOrder.part), for: .sequencer(group, sequencer.round),
            now: now,
            into: &actions)
    }

    mutating func endRound(
        _ group: Address, didSomething: Bool, now: Instant, into actions: inout [ShardAction]
    ) {
        guard var sequencer = groupSequencers[group] else { return }
        if didSomething { sequencer.pause = GroupSequencer.takeoverDelay }
        groupSequencers[group] = sequencer
        let last = max(sequencer.chunk.last?.number ?? 0, sequencer.publishedNumber)
        let isMore = sequencer.hasNewWork || sequencer.order.window.contains { $0.number > last }
        if isMore, didSomething || sequencer.hasNewWork { return beginRound(group, now: now, into: &actions) }
        guard replica.hasPendingWork(group) || isMore else {
            groupSequencers.removeValue(forKey: group)
            return
        }
        // This node still considers something unfinished. It may have missed the end of it.
        if let ring { compare(group, ring, now: now) }
        giveUpRound(group, now: now)
    }
}
