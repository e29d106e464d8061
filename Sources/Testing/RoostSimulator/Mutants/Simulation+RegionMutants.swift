import RoostConsensus
import RoostCore
import RoostMessages
import RoostRegionLinks
import RoostRegisters
import RoostRing

/// The places where mutants tamper with homes, moves and the links between regions.
extension Simulation {
    /// The request as a broken owner gets it.
    func tamperAbroad(with request: ReplicaRequest) -> ReplicaRequest {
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
    func tamperAbroad(with reply: GatewayReply, from: Int, to index: Int) -> [(sender: Int, PeerMessage)] {
        var reply: GatewayReply = reply
        switch (mutant, reply.kind) {
        case (.nameNotClaimed, .registerPromised(let ballot, let accepted, _)):
            guard case .prepareRegister(_, let key, _) = fence.request(reply.token)?.kind, key.whole.isGroup,
                key == key.whole.part(HomeMark.part)
            else { break }
            reply.kind = .registerPromised(ballot, accepted: accepted, value: [])
        case (.moveFromOneOwner, .page(var page)) where from != index:
            guard case .exportAccount = fence.request(reply.token)?.kind else { break }
            page.items = Array(page.items.prefix(1))
            reply.kind = .page(page)
        case (.moveToOneOwner, .confirmed) where region(of: from) != region(of: index):
            return nodes.indices.filter { region(of: $0) == region(of: from) }.map { ($0, .reply(reply)) }
        case (.sessionStaysBehind, .elsewhere) where nodes[index].sessions[reply.token] != nil:
            return []
        case (.memberAbroadLeftOut, .elsewhere(let member)):
            guard groupLoad.fanOuts[reply.token] != nil, let slot = nodes[from].table?.slot(of: member) else { break }
            reply.kind = .fanOutStored([slot])
        default:
            break
        }
        return [(from, .reply(reply))]
    }

    /// Whether the shard of a broken node does not get this news.
    func isWithheld(_ event: RegionEvent) -> Bool {
        switch (mutant, event) {
        case (.cutNotNoticed, .unreachable): true
        case (.foreignRingStays, .ring): !people.isEmpty
        default: false
        }
    }
}

extension Mutant {
    /// Two regions, with only the load and the faults that this mutant needs.
    func regionOptions() -> SimulationOptions {
        var options = SimulationOptions()
        (options.regions, options.nodes, options.slots, options.plainGossip) = (2, 2, 8, 1)
        (options.safetySeconds, options.livenessSeconds, options.homeMoves) = (10, 60, 3)
        switch self {
        case .moveWithoutMessages, .moveWithoutMarks: options.absences = 8
        case .moveFromOneOwner, .moveToOneOwner:
            (options.nodes, options.absences, options.refusedAppendsPercent) = (6, 12, 20)
            (options.homeMoves, options.livenessSeconds) = (8, SimulationOptions().livenessSeconds)
        case .memberAbroadLeftOut: (options.groups, options.groupMessages) = (1, 4)
        case .cutNotNoticed: (options.groups, options.groupMessages, options.isolation) = (2, 2, 1)
        case .foreignRingStays: (options.spares, options.ringChanges, options.homeMoves) = (2, 4, 0)
        default: break
        }
        return options
    }
}
