import RoostCore

/// The failure detector. It probes one member a round, in an order that is reshuffled after each pass (SWIM, section
/// 4.3).
extension MembershipMachine {
    /// Ends the current round and begins the next.
    mutating func beginRound(now: Instant, into actions: inout [MembershipAction]) {
        endRound(now: now, into: &actions)
        removeGoneMembers(now: now)
        nextProbeAt = now + health.scale(settings.probeInterval)
        guard let target = nextTarget() else { return }
        let sequence = takeSequence()
        probe = Probe(
            target: target.id, sequence: sequence, phase: .direct(until: now + health.scale(settings.probeTimeout)))
        send(.ping(sequence: sequence, target: target.id), to: target, into: &actions)
    }

    private mutating func nextTarget() -> MemberRecord? {
        // All members left in this pass may be gone. The next pass contains none of them.
        for _ in 0..<2 {
            while probePosition < probeOrder.count {
                let id = probeOrder[probePosition]
                probePosition += 1
                if let record = table[id], record.isPresent { return record }
            }
            probeOrder = table.records.filter(\.isPresent).map(\.id)
            probeOrder.shuffle(using: &random)
            probePosition = 0
        }
        return nil
    }

    /// Asks other nodes to ping a silent target, because only the path from this node may be broken.
    mutating func probeIndirectly(now: Instant, into actions: inout [MembershipAction]) {
        guard var probe, case .direct(let until) = probe.phase, now >= until else { return }
        let target = probe.target
        let asked = table.sample(settings.indirectProbes, using: &random) { $0.status == .alive && $0.id != target }
        for member in asked {
            send(.pingRequest(sequence: probe.sequence, target: target), to: member, into: &actions)
        }
        let ids = asked.map(\.id)
        probe.phase = .indirect(silent: ids, asked: ids)
        self.probe = probe
    }

    /// Ends the round. If the probe is still open, this accuses the target, and lowers this node's own health for every
    /// missing nack.
    private mutating func endRound(now: Instant, into actions: inout [MembershipAction]) {
        guard let probe else { return }
        self.probe = nil
        guard let target = table[probe.target], target.isPresent else { return }
        switch probe.phase {
        case .direct: return
        case .indirect(let silent, let asked): health.worsen(by: asked.isEmpty ? 1 : silent.count)
        }
        let isNews = applySuspect(
            target.id, incarnation: target.incarnation, accuser: local.id, now: now, into: &actions)
        if isNews { rumors.spread(target.id) }
    }

    mutating func receivedAck(_ sequence: UInt32, from sender: NodeID, into actions: inout [MembershipAction]) {
        if let probe, probe.sequence == sequence, probe.accepts(sender) {
            self.probe = nil
            health.improve()
        } else if let index = relayedProbes.firstIndex(where: { $0.sequence == sequence && $0.target == sender }) {
            let relayed = relayedProbes.remove(at: index)
            send(
                .ack(sequence: relayed.askerSequence), to: relayed.asker, at: .endpoint(relayed.askerEndpoint),
                into: &actions)
        } else {
            actions.append(.dropped(.unexpectedAnswer(sender)))
        }
    }

    mutating func receivedNack(_ sequence: UInt32, from sender: NodeID, into actions: inout [MembershipAction]) {
        guard var probe, probe.sequence == sequence, case .indirect(let silent, let asked) = probe.phase,
            silent.contains(sender)
        else {
            actions.append(.dropped(.unexpectedAnswer(sender)))
            return
        }
        probe.phase = .indirect(silent: silent.filter { $0 != sender }, asked: asked)
        self.probe = probe
    }

    // MARK: Probes for other nodes

    mutating func relay(
        _ sequence: UInt32, target: NodeID, asker: NodeID, at endpoint: IPEndpoint, now: Instant,
        into actions: inout [MembershipAction]
    ) {
        guard let record = table[target] else {
            // Take the address from our own table only, so that a request cannot make this node send to an arbitrary
            // host.
            send(.nack(sequence: sequence), to: asker, at: .endpoint(endpoint), into: &actions)
            return
        }
        guard relayedProbes.count < Limits.relayedProbesMax else {
            actions.append(.dropped(.tooManyRelays))
            return
        }
        let own = takeSequence()
        relayedProbes.append(
            RelayedProbe(
                sequence: own, target: target, asker: asker, askerEndpoint: endpoint, askerSequence: sequence,
                nackAt: now + settings.nackDelay, endsAt: now + settings.probeInterval))
        send(.ping(sequence: own, target: target), to: record, into: &actions)
    }

    mutating func updateRelayedProbes(now: Instant, into actions: inout [MembershipAction]) {
        for index in relayedProbes.indices {
            let relayed = relayedProbes[index]
            guard let nackAt = relayed.nackAt, now >= nackAt else { continue }
            relayedProbes[index].nackAt = nil
            send(
                .nack(sequence: relayed.askerSequence), to: relayed.asker, at: .endpoint(relayed.askerEndpoint),
                into: &actions)
        }
        relayedProbes.removeAll { now >= $0.endsAt }
    }

    // MARK: Suspended process

    /// After the process was suspended, every deadline has passed. That says nothing about the other nodes, so this
    /// round does not count and all suspicions are extended by the lost time.
    mutating func compensateForSuspension(now: Instant) {
        let late = now.since(nextProbeAt)
        guard late >= settings.probeInterval else { return }
        health.worsen(by: 1)
        probe = nil
        for index in suspicions.indices { suspicions[index].postpone(by: late) }
    }
}
