import RoostCore

/// Sends datagrams, each filled with as much news as fits.
extension MembershipMachine {
    /// How often a rumour is sent. It grows with the number of digits in the node count.
    var transmissionsMax: Int {
        var digits = 1
        var rest = presentCount / 10
        while rest > 0 {
            digits += 1
            rest /= 10
        }
        return settings.retransmitMultiplier * digits
    }

    var hasGossip: Bool {
        (!rumors.isEmpty || epochTransmissionsLeft > 0) && !isAlone
    }

    mutating func gossip(now: Instant, into actions: inout [MembershipAction]) {
        nextGossipAt = now + settings.gossipInterval
        epochTransmissionsLeft = max(0, epochTransmissionsLeft - 1)
        for member in table.sample(settings.gossipFanOut, using: &random, where: { $0.isPresent }) {
            send(.gossip, to: member, into: &actions)
        }
    }

    /// This node's news about itself.
    var ownUpdate: MemberUpdate {
        guard phase != .leaving else { return .left(local.id, incarnation: incarnation) }
        var own = local
        own.boot = incarnation.boot
        return .alive(own, cluster: cluster, incarnation: incarnation)
    }

    /// The current news about a node; `nil` when there is none.
    func update(about id: NodeID) -> MemberUpdate? {
        if id == local.id { return ownUpdate }
        guard let record = table[id], record.isDiscovered || !record.isPresent else { return nil }
        return switch record.status {
        case .alive: aliveUpdate(about: record)
        case .suspect: .suspect(id, incarnation: record.incarnation, accuser: lastAccuser(of: id))
        case .dead: .dead(id, incarnation: record.incarnation)
        case .left: .left(id, incarnation: record.incarnation)
        }
    }

    func aliveUpdate(about record: MemberRecord) -> MemberUpdate {
        .alive(record.description, cluster: record.cluster, incarnation: record.incarnation)
    }

    /// The accuser to report: the latest independent one is the most useful.
    func lastAccuser(of id: NodeID) -> NodeID {
        suspicions.first { $0.suspect == id }?.accusers.last ?? local.id
    }

    mutating func send(
        _ kind: GossipDatagram.Kind, to member: MemberRecord, leading: [MemberUpdate] = [],
        into actions: inout [MembershipAction]
    ) {
        send(kind, to: member.id, at: .address(member.description.address), leading: leading, into: &actions)
    }

    /// Sends a datagram with news. Accusations against the recipient go first, so that it can refute them (Lifeguard,
    /// section IV-C), then `leading`, then rumours.
    mutating func send(
        _ kind: GossipDatagram.Kind, to recipient: NodeID?, at target: GossipTarget, leading: [MemberUpdate] = [],
        withRumors: Bool = true, into actions: inout [MembershipAction]
    ) {
        var updates: [MemberUpdate] = []
        if let recipient, let record = table[recipient], record.status != .alive,
            let accusation = update(about: recipient)
        {
            updates.append(accusation)
        }
        updates += leading
        let room = updates.reduce(GossipDatagram.updateBytesMax) { $0 - $1.encodedByteCount }
        precondition(room >= 0, "\(leading.count) updates do not fit")
        if withRumors, !rumors.isEmpty { updates += takeRumors(room: room, for: recipient, besides: updates.map(\.id)) }
        let datagram = GossipDatagram(
            cluster: cluster, sender: local.id, incarnation: incarnation, process: process, epoch: epoch,
            epochHash: epochHash, kind: kind, updates: updates)
        actions.append(.send(datagram, to: target))
    }

    /// Takes the rumours for a datagram. It already contains those in `besides`.
    private mutating func takeRumors(room: Int, for recipient: NodeID?, besides: [NodeID]) -> [MemberUpdate] {
        var room = room
        var updates: [MemberUpdate] = []
        let present = presentCount
        var queue = rumors
        queue.transmit(transmissionsMax: transmissionsMax) { id in
            guard room >= MemberUpdate.encodedByteCountMin else { return .full }
            guard !besides.contains(id) else { return .sent }
            // A node need not hear that it is alive. If no other node is present, the rumour is obsolete.
            guard id != recipient else { return present > 2 ? .skipped : .obsolete }
            guard let update = update(about: id) else { return .obsolete }
            let count = update.encodedByteCount
            guard count <= room else { return .skipped }
            room -= count
            updates.append(update)
            return .sent
        }
        rumors = queue
        return updates
    }
}
