import OrderedCollections
import RoostCore
import RoostMessages
import RoostRegisters
import RoostRing

/// Messages being sent to the same set of members.
struct GroupFanOut: Sendable {
    /// The recipients in one slot.
    struct Place: Sendable {
        let slot: Slot
        var version: SlotVersion
        var owners: Owners
        /// Owners that have everything on disk, one bit each.
        var kept: UInt8 = 0
        var recipients: [FanOut.Recipient]
    }

    /// Identifies the requests. It changes with the owners, so that late answers of earlier owners are ignored.
    private(set) var token: GatewayToken
    let messages: [FanOut.Message]
    var places: [Place]

    var isDone: Bool { places.allSatisfy { $0.owners.isQuorum($0.kept) } }

    init(
        token: GatewayToken, messages: [FanOut.Message], audience: [Group.Member], order: GroupOrder,
        ring: RingTable
    ) {
        self.token = token
        self.messages = messages
        var bySlot: OrderedDictionary<Slot, [FanOut.Recipient]> = [:]
        for member in audience {
            let slot = ring.slot(of: member.address)
            bySlot[slot, default: []].append(
                .init(
                    slot: slot, version: ring.version(of: slot), member: member.address, since: member.since,
                    floor: order.firstNumber(of: member).previous))
        }
        places = bySlot.map { slot, recipients in
            Place(slot: slot, version: ring.version(of: slot), owners: ring.owners(of: slot), recipients: recipients)
        }
    }

    /// Restarts the slots whose owners have changed.
    mutating func adopt(_ ring: RingTable, token: GatewayToken) {
        guard places.contains(where: { ring.version(of: $0.slot) != $0.version }) else { return }
        self.token = token
        for index in places.indices {
            let version = ring.version(of: places[index].slot)
            guard version != places[index].version else { continue }
            places[index].version = version
            places[index].owners = ring.owners(of: places[index].slot)
            places[index].kept = 0
            for place in places[index].recipients.indices { places[index].recipients[place].version = version }
        }
    }

    /// Puts each recipient into the slot of its home, and drops those without a slot.
    mutating func route(in ring: RingTable, token: GatewayToken, by slotOf: (Address) -> Slot?) {
        var moved: [FanOut.Recipient] = []
        for index in places.indices where !places[index].owners.isQuorum(places[index].kept) {
            for var recipient in exchange(&places[index].recipients, with: []) {
                guard let slot = slotOf(recipient.member) else { continue }
                (recipient.slot, recipient.version) = (slot, ring.version(of: slot))
                if slot == places[index].slot {
                    places[index].recipients.append(recipient)
                } else {
                    moved.append(recipient)
                }
            }
        }
        // Answers name slots, so those that are on their way must not count for the newcomers.
        if !moved.isEmpty { self.token = token }
        places.removeAll { $0.recipients.isEmpty }
        var indices: [Slot: Int] = Dictionary(uniqueKeysWithValues: zip(places.map(\.slot), places.indices))
        for recipient in moved {
            let (slot, index): (Slot, Int) = (recipient.slot, indices[recipient.slot] ?? places.count)
            if indices.updateValue(index, forKey: slot) == nil {
                places.append(
                    Place(slot: slot, version: recipient.version, owners: ring.owners(of: slot), recipients: []))
            }
            places[index].kept = 0
            places[index].recipients.append(recipient)
        }
    }

    /// What to send to each node that has not confirmed everything yet.
    func requests(of group: Address) -> [(node: NodeID, FanOut)] {
        var byNode: OrderedDictionary<NodeID, [FanOut.Recipient]> = [:]
        for place in places where !place.owners.isQuorum(place.kept) {
            for (bit, owner) in place.owners.enumerated() where place.kept & 1 << UInt8(bit) == 0 {
                byNode[owner, default: []] += place.recipients
            }
        }
        return byNode.map { node, recipients in
            (node, FanOut(token: token, group: group, messages: messages, recipients: recipients))
        }
    }

    /// Notes that a node has everything for these slots.
    mutating func kept(_ slots: [Slot], by node: NodeID) {
        let slots = Set(slots)
        for index in places.indices where slots.contains(places[index].slot) {
            guard let bit = places[index].owners.firstIndex(of: node) else { continue }
            places[index].kept |= 1 << UInt8(bit)
        }
    }
}
