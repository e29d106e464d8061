import RoostCore
import RoostEncryption
import RoostFrames

/// Faults that no correct server or device has: damaged bodies, forged keys, and backups.
extension World {
    /// The device that the server adds by itself.
    static let forgedDevice: DeviceID = 666
    /// The id of each prekey of zeros.
    static let zeroPrekeyID: [UInt8] = [0, 0, 6, 66]

    /// Flips a bit in the ratchet key or in the sealed key of the device's slot.
    mutating func tampered(_ frame: ServerFrame, for device: Int) -> ServerFrame {
        guard case .message(var message) = frame, chance(faults.damagePercent) else { return frame }
        var body = message.body
        let slots = World.slots(of: body)
        guard let index = slots.firstIndex(where: { $0.device == devices[device].id }) else { return frame }
        let end = slots[...index].reduce(2) { $0 + $1.bytes.count }
        body[end - (chance(50) ? 1 : 80)] ^= 1
        log("this body is damaged")
        message.content = MessageContent(message.content.header, body: body)
        devices[device].damaged += 1
        return .message(message)
    }

    /// The key slots of a body; none if it has another format.
    static func slots(of body: [UInt8]) -> [KeySlot] {
        if let divided = DividedBody(body[...]) {
            return divided.parts.flatMap { slots(of: $0.bytes + divided.common) }
        }
        return body.first == PersonBody.format ? surely { try PersonBody(body) }.slots : []
    }

    mutating func tampered(_ answer: EncryptedSession.Answer, for device: Int) -> EncryptedSession.Answer {
        guard case .keys(let keys) = answer, keys.user != devices[device].user else { return answer }
        var (entries, prekeys) = (keys.entries, keys.prekeys)
        if chance(faults.forgedPercent),
            let owner = devices.first(where: {
                $0.user == keys.user && $0.isActive && $0.keys.ownChain.entries.count == keys.length
            })
        {
            var source = GeneratedRandomness(SeededRandom(seed: 1))
            var own = OwnPrekeys()
            let forged = surely { try OwnDevice(user: keys.user, device: World.forgedDevice, random: &source) }
            var entry = surely { try owner.keys.ownChain.entry(adding: forged.device, forged.keys, by: owner.keys.own) }
            if mutant != .chainNotChecked { entry[entry.count - 40] ^= 1 }
            entries.append(entry)
            prekeys[forged.device] = surely { try own.create(for: forged, random: &source) }.published
        } else if chance(faults.zeroPercent) {
            for owner in devices { prekeys[owner.id] = prekeys[owner.id].map { zeroed($0, of: owner) } }
        } else {
            return answer
        }
        ledger.hasBadKeys = true
        return .keys(
            KeysAnswer(
                user: keys.user, identity: keys.identity, length: keys.length + entries.count - keys.entries.count,
                from: keys.from, entries: entries, prekeys: prekeys))
    }

    private func zeroed(_ prekey: [UInt8], of owner: SimulatedDevice) -> [UInt8] {
        // With the base point the secret is public too, but no check can see that.
        let point: [UInt8] = [mutant == .zeroSecretAccepted ? 9 : 0] + repeatElement(0, count: 31)
        let fields = World.zeroPrekeyID + point + prekey.dropFirst(36).dropLast(64)
        let signed = Array(owner.keys.own.party.who.dropLast(64)) + fields
        return fields + surely { try Primitives.sign(signed, label: "Roost 1 prekey", key: owner.signing) }
    }

    // MARK: Backups

    /// Replaces the keys and streams of a device with older ones. It will not get again what it has acknowledged.
    package mutating func restore(_ device: Int, records: [[UInt8]: [UInt8]]) {
        log("\(name(device)) is restored from a backup")
        ledger.restored.insert(device)
        devices[device].database.records = records
        devices[device].database.drafts = [:]
        devices[device].database.waiting = []
        for name in ledger.texts.keys { ledger.texts[name]?.readers.removeAll { $0 == device } }
        restart(device)
    }

    /// The model's register with the keys of an account.
    package func backUpKeys(of user: UserName) -> [UInt8] {
        (nodes as? ModelNodes)?.registers[Address(user).part(PublishedKeys.part)] ?? []
    }

    /// The model starts again with older keys of an account.
    package mutating func restoreKeys(of user: UserName, _ backup: [UInt8]) {
        log("the keys of \(user) are restored from a backup")
        for device in devices.indices { restart(device) }
        changeModel { $0.registers[Address(user).part(PublishedKeys.part)] = backup }
        ledger.chains[user] = nil
        ledger.hasBadKeys = true
    }
}
