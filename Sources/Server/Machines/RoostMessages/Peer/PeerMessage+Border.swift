import RoostCore
import RoostRing

/// Between regions, a slot travels with the number that its own region gives it.
extension PeerMessage {
    /// The message as an owner in that region gets it.
    package func leaving(for region: RegionSlots) -> PeerMessage {
        func own(_ slot: Slot) -> Slot { region.contains(slot) ? Slot(Int(slot.index) - region.base) : slot }
        switch self {
        case .request(var request):
            request.slot = own(request.slot)
            return .request(request)
        case .fanOut(var fanOut):
            for index in fanOut.recipients.indices {
                fanOut.recipients[index].slot = own(fanOut.recipients[index].slot)
            }
            return .fanOut(fanOut)
        case .presence(.watch(let slot, let version, let user, let hub, let isWatched)):
            return .presence(.watch(slot: own(slot), version: version, user: user, hub: hub, isWatched: isWatched))
        case .presence(.askVisibility(let slot, let version, let token, let user, let watchers)):
            return .presence(
                .askVisibility(slot: own(slot), version: version, token: token, user: user, watchers: watchers))
        case .presence(.seen(let slot, let version, let seen)):
            return .presence(.seen(slot: own(slot), version: version, seen))
        case .presence(.typing(let slot, let version, let notice)):
            return .presence(.typing(slot: own(slot), version: version, notice))
        case .presence, .reply, .subscribeAgain, .identity, .list:
            return self
        }
    }
}

extension RegionSlots {
    /// This node's number of one of the region's slots. A peer may name any number.
    fileprivate func here(_ slot: Slot) -> Slot { Slot(base + Int(slot.index) % region.slotCount.value) }
}

extension PresenceMessage {
    /// What an owner in that region has sent, as this node numbers the slots.
    package func arriving(from region: RegionSlots) -> PresenceMessage {
        switch self {
        case .sessionAudit(let token, let sessions):
            .sessionAudit(token, sessions.map { AuditedSession(slot: region.here($0.slot), session: $0.session) })
        case .typingFor(let token, let slot, let notice):
            .typingFor(token, slot: region.here(slot), notice)
        case .want, .handed, .watch, .report, .askVisibility, .visibility, .seen, .typing, .clockRequest, .clockReply:
            self
        }
    }
}

extension GatewayReply.Kind {
    /// What an owner in that region has sent, as this node numbers the slots. It covers the cases of `namesOnly`.
    package func arriving(from region: RegionSlots) -> GatewayReply.Kind {
        switch self {
        case .push(var push):
            push.slot = region.here(push.slot)
            return .push(push)
        case .announce(let slot, let key, let sender, let number, let watermark):
            return .announce(slot: region.here(slot), key: key, sender: sender, number: number, watermark: watermark)
        case .receipt(let slot, let receipt):
            return .receipt(slot: region.here(slot), receipt)
        case .seen(let slot, let key, let sender, let upTo):
            return .seen(slot: region.here(slot), key, sender: sender, upTo: upTo)
        case .requested(let slot, let sender, let group):
            return .requested(slot: region.here(slot), by: sender, group: group)
        case .fanOutStored(let slots):
            return .fanOutStored(slots.map(region.here))
        default:
            return self
        }
    }
}
