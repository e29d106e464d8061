import RoostCore

/// Handles incoming datagrams.
extension MembershipMachine {
    /// Handles a datagram from this endpoint. Answers go back there.
    public mutating func received(
        _ datagram: GossipDatagram, from endpoint: IPEndpoint, now: Instant, into actions: inout [MembershipAction]
    ) {
        guard phase != .waiting else {
            actions.append(.dropped(.notStarted))
            return
        }
        guard datagram.sender != local.id else {
            receivedOwnIdentity(datagram, from: endpoint, now: now, into: &actions)
            return
        }
        if let reason = refusal(of: datagram, from: endpoint) {
            actions.append(.dropped(reason))
            answerRefused(datagram, reason, at: endpoint, into: &actions)
            if case .epochForked = reason { meet(datagram, from: endpoint, now: now, into: &actions) }
            return
        }
        if !datagram.cluster.isZero, datagram.epoch > epoch {
            actions.append(.peerHasNewerEpoch(datagram.epoch, from: datagram.sender))
        }
        let spreads = spreadsNews(of: datagram.kind)
        var isNews = false
        for update in datagram.updates {
            let update = weighed(update, in: datagram)
            isNews = apply(update, from: endpoint, spreads: spreads, now: now, into: &actions) || isNews
        }
        if isNews, case .listPage = datagram.kind { foundNewsInList(now: now) }
        noteProcess(of: datagram, at: endpoint)
        answer(datagram, from: endpoint, now: now, into: &actions)
    }

    /// A seed address leads back to this node, or another process runs on a copy of its data directory.
    private mutating func receivedOwnIdentity(
        _ datagram: GossipDatagram, from endpoint: IPEndpoint, now: Instant, into actions: inout [MembershipAction]
    ) {
        guard datagram.process == process else {
            reportConflict(datagram.incarnation, address: endpoint.description, now: now, into: &actions)
            return
        }
        if case .listRequest(let sequence, _) = datagram.kind,
            let index = listReads.firstIndex(where: { $0.sequence == sequence })
        {
            let listRead = listReads.remove(at: index)
            for seed in seeds.indices where listRead.target == .address(seeds[seed].address) {
                seeds[seed].isSelf = true
            }
        }
        actions.append(.dropped(.ownDatagram))
    }

    /// Reports a conflict at most once per contact interval, because the owner must investigate each report.
    mutating func reportConflict(
        _ incarnation: Incarnation, address: String, now: Instant, into actions: inout [MembershipAction]
    ) {
        claim = max(claim ?? incarnation, incarnation)
        guard now >= conflictQuietUntil else { return }
        conflictQuietUntil = now + settings.contactInterval
        actions.append(.identityConflict(address: address))
    }

    /// The owner has investigated the conflict: no other process uses this node's identity, or the other one must stop.
    /// The node takes a higher incarnation than the one claimed in its name. Otherwise its peers would believe the
    /// claimed incarnation and ignore this node's datagrams as outdated.
    public mutating func identityUpheld(into actions: inout [MembershipAction]) {
        guard phase == .takingPart, let claim else { return }
        self.claim = nil
        guard claim.boot >= incarnation.boot else { return }
        guard claim.boot < .highest else {
            actions.append(.dropped(.implausibleIncarnation))
            return
        }
        incarnation = Incarnation(boot: claim.boot.next)
        rumors.spread(local.id)
    }

    private func refusal(of datagram: GossipDatagram, from endpoint: IPEndpoint) -> GossipDropReason? {
        if !cluster.isZero, !datagram.cluster.isZero {
            guard datagram.cluster == cluster else { return .otherCluster(datagram.cluster) }
            if datagram.epoch == epoch, datagram.epochHash != epochHash {
                return .epochForked(epoch, datagram.sender)
            }
        }
        guard let known = table[datagram.sender], known.isDiscovered else { return nil }
        guard datagram.incarnation.boot >= known.incarnation.boot else { return .staleIncarnation(datagram.sender) }
        // A process that is gone may have run on an older copy of the directory and been refused by its peers. The
        // right process may start before the other one is missed. Two processes cannot share an endpoint, so a new
        // process at the known endpoint has replaced the old one.
        if datagram.incarnation.boot == known.incarnation.boot, known.isPresent, let process = known.process,
            process != datagram.process, endpoint != known.endpoint
        {
            return .identityInUse(datagram.sender)
        }
        return nil
    }

    /// Two processes with the same identity never hear of each other, because each takes the other's news for its own.
    /// So a refused process is told which one has the identity.
    private mutating func answerRefused(
        _ datagram: GossipDatagram, _ reason: GossipDropReason, at endpoint: IPEndpoint,
        into actions: inout [MembershipAction]
    ) {
        switch datagram.kind {
        case .ping, .listRequest: break
        case .ack, .pingRequest, .nack, .gossip, .listPage: return
        }
        guard reason == .staleIncarnation(datagram.sender) || reason == .identityInUse(datagram.sender),
            let holder = table[datagram.sender]
        else { return }
        send(.gossip, to: holder.id, at: .endpoint(endpoint), leading: [aliveUpdate(about: holder)], into: &actions)
    }

    /// Handles a node that has a different ring with the same number. Nothing it says is used except that it exists:
    /// the owner must contact it to find out which of the two continues.
    private mutating func meet(
        _ datagram: GossipDatagram, from endpoint: IPEndpoint, now: Instant, into actions: inout [MembershipAction]
    ) {
        for update in datagram.updates where update.id == datagram.sender {
            guard case .alive = update else { continue }
            _ = apply(update, from: endpoint, spreads: false, now: now, into: &actions)
        }
    }

    /// A list may contain an outdated death, or one seen only from the other side of a partition. So it counts as a
    /// suspicion, which gives the node time to refute it. A rumour of a death has already had that time.
    private func weighed(_ update: MemberUpdate, in datagram: GossipDatagram) -> MemberUpdate {
        guard case .listPage = datagram.kind, case .dead(let id, let incarnation) = update else { return update }
        return .suspect(id, incarnation: incarnation, accuser: datagram.sender)
    }

    private mutating func noteProcess(of datagram: GossipDatagram, at endpoint: IPEndpoint) {
        guard let index = table.index(of: datagram.sender) else { return }
        let known = table.records[index]
        guard known.isDiscovered, known.process != datagram.process || known.endpoint != endpoint,
            known.incarnation.boot == datagram.incarnation.boot
        else { return }
        table.update(at: index) {
            $0.process = datagram.process
            $0.endpoint = endpoint
        }
    }

    private mutating func answer(
        _ datagram: GossipDatagram, from endpoint: IPEndpoint, now: Instant, into actions: inout [MembershipAction]
    ) {
        let sender = datagram.sender
        switch datagram.kind {
        case .ping(let sequence, let target):
            guard target == local.id else {
                actions.append(.dropped(.notForThisNode(target)))
                return
            }
            send(.ack(sequence: sequence), to: sender, at: .endpoint(endpoint), into: &actions)
        case .ack(let sequence):
            receivedAck(sequence, from: sender, into: &actions)
        case .pingRequest(let sequence, let target):
            relay(sequence, target: target, asker: sender, at: endpoint, now: now, into: &actions)
        case .nack(let sequence):
            receivedNack(sequence, from: sender, into: &actions)
        case .gossip:
            break
        case .listRequest(let sequence, let after):
            sendPage(sequence, after: after, to: sender, at: endpoint, into: &actions)
        case .listPage(let sequence, let next):
            receivedPage(sequence, next: next, from: sender, at: endpoint, now: now, into: &actions)
        }
    }
}
