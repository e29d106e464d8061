import RoostCore
import RoostEncryption
import RoostFrames
import RoostSimulator

/// Checks of what the nodes answer and of what devices send.
extension World {
    /// Compares a register's value with all earlier ones. Requests run one after the other.
    mutating func checkChain(_ value: [UInt8], of user: UserName) -> PublishedKeys? {
        let keys = value.isEmpty ? nil : surely { try PublishedKeys(decoding: value) }
        defer { ledger.chains[user] = keys }
        guard let last = ledger.chains[user] else { return keys }
        if (keys?.chain ?? 0, keys?.length ?? 0) < (last.chain, last.length) {
            violate(.fresh, "the chain of \(user) had \(last.length) entries, and now has \(keys?.length ?? 0)")
        } else if let keys, keys.chain == last.chain, !keys.recent.starts(with: last.recent) {
            violate(.prefix, "the chain of \(user) has other entries than before")
        }
        return keys
    }

    mutating func check(_ arrival: Nodes.Arrival, at device: Int, on connection: Int) {
        let who = devices[device].id
        switch arrival {
        case .frame(.welcome), .frame(.message):
            guard connection > ledger.loggedOutBefore[who] ?? .max else { return }
            violate(.loggedOut, "device \(who) is served after its removal")
        case .frame(.error(let error)) where error.code == .sequenceReused && !ledger.restored.contains(device):
            violate(.numbers, "number \(error.number) of device \(who) to \(error.to) was taken")
        default: break
        }
    }

    /// After `STALE_KEYS`, a device may give new bodies to the refused number and the later ones.
    mutating func noteRefusal(_ frame: ServerFrame, at device: Int) {
        guard case .error(let error) = frame, error.code == .staleKeys else { return }
        ledger.counts.stale += 1
        let key = StreamKey(device: devices[device].id, stream: error.stream)
        ledger.bodies = ledger.bodies.filter { $0.key.key != key || $0.key.number < error.number }
    }

    mutating func noteEncrypted(
        _ id: MessageID, _ key: StreamKey, _ number: StreamNumber, by device: Int, known: KeyStore
    ) {
        guard ledger.encrypted.insert(id).inserted else { return }
        let lists = [known, devices[device].keys].compactMap { $0[World.group]?.members }
        ledger.excluded[Ledger.Place(key: key, number: number)] = ledger.thieves.indices.filter { index in
            let own = ledger.thieves[index].keys.own
            guard let version = ledger.thieves[index].leftAt else {
                return known[own.user].chain.removed.contains { $0.id == own.device }
            }
            return lists.count == 2 && lists.allSatisfy { $0.version >= version && !$0.members.contains(own.user) }
        }
    }

    /// The thieves who must not be able to open a text.
    func excluded(from send: ClientFrame.Send, of device: Int) -> [Ledger.Thief] {
        guard send.content.header.kind == .plain else { return [] }
        let place = Ledger.Place(key: StreamKey(device: devices[device].id, stream: send.stream), number: send.number)
        return ledger.excluded[place, default: []].map { ledger.thieves[$0] }
            .filter { $0.leftAt == nil || send.to == World.group.text }
    }

    mutating func check(_ send: ClientFrame.Send, from device: Int) {
        let (body, writer) = (send.content.body, devices[device].reader)
        let what = { "number \(send.number) of device \(writer.device) to \(send.to)" }
        let place = Ledger.Place(key: StreamKey(device: writer.device, stream: send.stream), number: send.number)
        let before = ledger.bodies.updateValue(body, forKey: place)
        guard before != body else { return }
        let slots = World.slots(of: body)
        if slots.contains(where: { $0.device == World.forgedDevice }) {
            violate(.secrecy, "\(what()) has a slot for the server's device")
        }
        if slots.contains(where: { $0.opening?.dropFirst(32).starts(with: World.zeroPrekeyID) == true }) {
            violate(.secrecy, "\(what()) begins a session with a prekey of zeros")
        }
        let route = Route(from: writer.user, device: writer.device, to: surely { Address(send.to) })
        for thief in excluded(from: send, of: device)
        where slots.contains(where: { $0.device == thief.keys.own.device }) || thief.opens(body, route) {
            violate(.secrecy, "the removed device \(thief.keys.own.device) opens \(what())")
        }
        // A restored device repeats numbers and message keys. Its slot keys differ, because they depend on the payload.
        guard !ledger.restored.contains(device) else { return }
        if before != nil { violate(.numbers, "\(what()) has a second body") }
        let tag = Array(body.suffix(16))
        for key in body.first == GroupBody.format ? [Array(body.prefix(13))] : slots.map(\.header.bytes)
        where ledger.sealed.updateValue(tag, forKey: key) ?? tag != tag {
            violate(.keyReuse, "\(what()) uses a message key again")
        }
    }
}

extension Ledger.Thief {
    fileprivate func opens(_ body: [UInt8], _ route: Route) -> Bool {
        var keys = keys
        do throws(Refused) {
            _ = try keys.open(body, fromGroup: route, hasWaited: true)
            return true
        } catch {
            return false
        }
    }
}
