import RoostConsensus
import RoostCore
import RoostMailbox
import RoostMessages
import RoostRegisters
import RoostRing
import RoostServerCore

/// With regions, an owner serves only what is at home with it: it has the address's register, and no fence.
extension ReplicaMachine {
    /// The marks of the users in memory who have ever moved.
    struct Homes: Sendable {
        var marks: [Address: HomeMark] = [:]
        /// Users with a new mark: of a move that is not finished, and of one that is.
        var unfinished: [(user: Address, stage: HomeMark.Stage)] = []
        var settled: [Address] = []
    }

    /// What an owner does with a request.
    enum HomeRuling: Sendable {
        case serve
        /// Answer `elsewhere`.
        case refuse
        /// Say nothing: this copy of the slot is not complete yet.
        case ignore
    }

    func isFenced(_ whole: Address) -> Bool { !homes.marks.isEmpty && homes.marks[whole]?.stage ?? .here != .here }

    /// Whether this region must keep nothing at this address.
    func hasLeft(_ address: Address) -> Bool {
        !homes.marks.isEmpty && homes.marks[address.whole]?.stage == .gone && !address.isRegional
    }

    func ruling(on whole: Address, in slot: Slot, as node: NodeID) -> HomeRuling {
        if isFenced(whole) { return .refuse }
        if registers[whole]?.state.value.isEmpty == false { return .serve }
        return isQuarantined(slot) || ring?.owners(of: slot).isCurrent(node) != true ? .ignore : .refuse
    }

    /// Returns whether a request is carried out here. Otherwise its gateway is told.
    func serves(_ request: ReplicaRequest, from peer: NodeID, as node: NodeID, into actions: inout [ShardAction])
        -> Bool
    {
        guard let subject = request.kind.subject, !subject.isRegional else { return true }
        let whole: Address = subject.whole
        switch request.kind {
        case .exportAccount, .unsubscribe, .collect, .finish: return true
        // Copies are read behind the fence.
        case .fetch(let fetch) where fetch.device == nil: return true
        // The user has left for a region that no longer exists.
        case .ask where request.isPinned && hasLeft(whole): return true
        default: if request.isPinned, !isFenced(whole) { return true }
        }
        return serves(whole, in: request.slot, token: request.kind.token, of: peer, as: node, into: &actions)
    }

    func serves(
        _ whole: Address, in slot: Slot, token: GatewayToken?, of peer: NodeID, as node: NodeID,
        into actions: inout [ShardAction]
    ) -> Bool {
        let ruling: HomeRuling = ruling(on: whole, in: slot, as: node)
        if ruling == .refuse, let token { reply(.elsewhere(whole), token: token, to: peer, into: &actions) }
        return ruling == .serve
    }

    /// Removes the members who are not at home here. Returns their slots, which must not be confirmed.
    func removeStrangers(
        from fanOut: inout FanOut, of peer: NodeID, as node: NodeID, into actions: inout [ShardAction]
    ) -> Set<Slot> {
        var slots: Set<Slot> = []
        for recipient in exchange(&fanOut.recipients, with: []) {
            if serves(recipient.member, in: recipient.slot, token: fanOut.token, of: peer, as: node, into: &actions) {
                fanOut.recipients.append(recipient)
            } else {
                slots.insert(recipient.slot)
            }
        }
        return slots
    }

    // MARK: Moves

    mutating func takeUnfinishedMoves() -> [(user: Address, stage: HomeMark.Stage)] {
        exchange(&homes.unfinished, with: [])
    }

    mutating func takeSettledMoves() -> [Address] { exchange(&homes.settled, with: []) }

    /// Applies the value of a register, if it is a user's mark.
    mutating func takeHome(_ key: Address, _ value: [UInt8], into actions: inout [ShardAction]) {
        guard let user = key.user(ofPart: .home), case let mark = HomeMark(stored: value),
            case let before = exchange(&homes.marks[user], with: mark), before != mark, let mark
        else { return }
        if mark.isUnderWay {
            homes.unfinished.append((user, mark.stage))
        } else if before != nil {
            homes.settled.append(user)
        }
        guard mark.stage != .here else {
            if before != nil { note(.accountChanged, of: user) }
            return
        }
        // Sessions and watchers may have nothing to ask, and would never be refused.
        for subscription in entries[user]?.subscriptions ?? [] {
            reply(.elsewhere(user), token: subscription.session, to: subscription.gateway, into: &actions)
        }
        for hub in presence.watched[user]?.hubs ?? [] {
            reply(.elsewhere(user), token: hub.token, to: hub.node, into: &actions)
        }
        forgetWatched(user)
        if mark.stage == .gone { wipe(user) }
    }

    /// The log may still have the data, so each replay wipes it again.
    private mutating func wipe(_ user: Address) {
        presence.unlogged.removeValue(forKey: user)
        for index in indices(of: user) where !entries.keys[index].isRegional {
            let (address, entry): (Address, Entry) = (entries.keys[index], entries.values[index])
            release(entry, at: address)
            entries.values[index] = Entry(
                slot: entry.slot, isUnchecked: entry.isUnchecked, isOfWithheld: entry.isOfWithheld)
        }
    }

    /// Puts a user's mark before all items of a page. An owner with an older mark might drop them.
    func addMark(of address: Address, to page: inout CopyPage) {
        guard !homes.marks.isEmpty, homes.marks[address.whole] != nil,
            case let key = address.whole.part(HomeMark.part), let state = registers[key]?.durable,
            !page.items.contains(.register(key, state))
        else { return }
        page.items.insert(.register(key, state), at: 0)
    }

    private func durableMark(of user: Address) -> HomeMark? {
        guard let mark = homes.marks[user], let value = registers[user.part(HomeMark.part)]?.durable.value else {
            return nil
        }
        return HomeMark(stored: value) == mark ? mark : nil
    }

    /// A page of a leaving user. The log keeps its order, so with the fence, all that came before is on disk.
    func export(_ user: Address, move: UInt64, after cursor: CopyCursor?) -> GatewayReply.Kind {
        guard let mark = durableMark(of: user), mark.stage == .leaving, mark.version == move else { return .behind }
        var (page, bytes): (CopyPage, Int) = (CopyPage(items: [], next: nil), 0)
        fill(&page, bytes: &bytes, from: addresses(of: user), after: cursor)
        return .page(page)
    }

    /// Whether this is a part of the copy of an arriving user.
    func isArriving(_ data: RestoredData) -> Bool {
        let wholes = Set(data.merged.map(\.whole))
        return data.page.bundles.isEmpty && wholes.count == 1
            && wholes.allSatisfy { homes.marks[$0]?.stage == .arriving }
    }
}
