import RoostCore
import RoostRegisters

/// People link a second device in the middle of a run. In the simulation it is a separate person with the same name.
extension Simulation {
    /// If the link of a device is not confirmed after this time, the person tries again.
    private static let linkTimeout = TimeSpan.seconds(16)

    /// The index of the first device of this device's user.
    func first(of index: Int) -> Int { people[index].first ?? index }

    /// The current devices of a user, by the index of the first one. Devices that are being removed are left out.
    func devices(of first: Int) -> [Int] {
        everyDevice(of: first).filter { people[$0].revocation == .none }
    }

    /// All devices that a user ever had, by the index of the first one.
    func everyDevice(of first: Int) -> [Int] { [first] + people[first].others }

    /// Chooses the people who link a second device.
    mutating func planDevices() {
        for index in people.indices.shuffled(using: &deviceRandom).prefix(options.devices) {
            let secret = (0..<AccessToken.secretBytes).map { _ in UInt8(truncatingIfNeeded: deviceRandom.next()) }
            let token = AccessToken(
                user: people[index].token.user, device: DeviceID(deviceRandom.next() | 1), secret: secret)
            people[index].linking = token
            let moment = deviceRandom.below(options.safetySeconds * 1000)
            eventQueue.add(.link(person: index), at: now + .milliseconds(UInt64(moment)))
        }
    }

    /// Asks nodes to link the device until one confirms it.
    mutating func link(_ index: Int) {
        guard let token = people[index].linking else { return }
        eventQueue.add(.link(person: index), at: now + Simulation.linkTimeout)
        let device = Account.Device(id: token.device, secretHash: token.secretHash, addedAt: 2)
        let operation = accounts.plan(people[index].user, .putDevice(device))
        linkings[operation] = index
        beginAccountOperation(operation, at: deviceRandom.below(occupants.count))
    }

    /// An operation on an account was answered. If it linked a device, that device must get every message from now on.
    mutating func linkAnswered(_ operation: Int, _ answer: AccountAnswer) {
        guard let first = linkings[operation], let token = people[first].linking, case .account(.some) = answer else {
            return
        }
        people[first].linking = nil
        let index = people.count
        var second = Person(
            index: index, user: people[first].user, device: token.device, token: token, window: people[first].window,
            left: options.messages / 2)
        second.first = first
        second.linkedAt = now
        second.missed = exchange(&people[first].missedWhileLinking, with: [:])
        // In a scenario the device connects when the scenario says so.
        second.isResting = !cast.isEmpty
        second.knownFromConnection = 0
        for sender in people {
            for stream in sender.outbox where stream.to == first {
                second.owed[sender.streamKey] = stream.written.next
            }
        }
        if let stream = people[first].outbox.first { second.outbox = [.init(to: stream.to)] }
        // Copies start again from the next message: the new device need not get those that only an earlier device
        // needed.
        for stream in people[first].outbox.indices { people[first].outbox[stream].copiedFrom = nil }
        for device in people[first].others {
            for stream in people[device].outbox {
                second.owed[people[device].copyKey(to: people[stream.to].user)] = .highest
            }
        }
        people[first].others.append(index)
        people[first].knownFromConnection = nextConnection + 1
        people.append(second)
        trace.note(
            now, .linked, UInt64(first), UInt64(index), saying: "\(second.name) has linked a second device, \(index)")
        // The delay is often long enough for the other devices to store messages before this one connects.
        eventQueue.add(.connect(person: index), at: now + .milliseconds(UInt64(deviceRandom.below(20_000))))
        eventQueue.add(.produce(person: index), at: now + .milliseconds(UInt64(deviceRandom.below(20_000))))
    }

    /// A person writes a message to a connection for the first time. If its node must know of another device by then,
    /// that device must get copies from here on.
    mutating func noteFirstWriting(_ index: Int, stream: Int, number: StreamNumber, connection: Int) {
        let outbox = people[index].outbox[stream]
        guard outbox.copiedFrom == nil, outbox.to != first(of: index), let known = people[index].knownFromConnection,
            connection >= known
        else { return }
        people[index].outbox[stream].copiedFrom = number
    }

    // MARK: Lost devices

    /// Asks nodes to remove a device from its account until one confirms it.
    mutating func revoke(_ index: Int) {
        guard people[index].revocation == .asked else { return }
        eventQueue.add(.revoke(person: index), at: now + Simulation.linkTimeout)
        let operation = accounts.plan(people[index].user, .removeDevice(people[index].device))
        revocations[operation] = index
        beginAccountOperation(operation, at: deviceRandom.below(occupants.count))
    }

    /// An operation on an account was answered. If it removed a device, that device must not be able to log in any
    /// more.
    mutating func revocationAnswered(_ operation: Int, _ answer: AccountAnswer) {
        guard let index = revocations[operation], people[index].revocation == .asked else { return }
        switch answer {
        case .account(.some), .refused(.unknownDevice): break
        case .account(.none), .refused, .unavailable, .outcomeUnknown: return
        }
        people[index].revocation = .done(afterConnection: nextConnection)
        people[index].left = 0
        for stream in people[index].outbox.indices {
            people[index].outbox[stream].produced = people[index].outbox[stream].sentUpTo
        }
        trace.note(now, .revoked, UInt64(index), saying: "\(people[index].name)'s device \(index) is out")
    }

    /// A device has logged in. That is an error if its removal was confirmed before it connected.
    mutating func checkAdmission(of index: Int, connection: Int) {
        guard case .done(let last) = people[index].revocation, connection > last else { return }
        violate(.access, "\(people[index].name)'s device \(index) was removed from the account, but could log in")
    }

    // MARK: Expected messages

    /// The first number of a stream that a device must get; `nil` if it need not get any.
    func owed(_ key: StreamKey, to device: Int) -> StreamNumber? {
        if let sibling = copied(key, of: device) {
            return people[device].owed[key] ?? people[sibling.device].outbox[sibling.stream].copiedFrom
        }
        // A device does not get its own messages.
        guard !key.isCopy else { return nil }
        if people[device].first == nil { return 1 }
        return people.contains { $0.device == key.device } ? people[device].owed[key] ?? 1 : nil
    }

    /// The device and stream whose copies this device gets under a key.
    func copied(_ key: StreamKey, of device: Int) -> (device: Int, stream: Int)? {
        guard key.isCopy else { return nil }
        for sibling in everyDevice(of: first(of: device))
        where sibling != device && people[sibling].device == key.device {
            for (place, stream) in people[sibling].outbox.enumerated()
            where people[sibling].copyKey(to: people[stream.to].user) == key {
                return (sibling, place)
            }
        }
        return nil
    }

    /// Whether a device needs a number no more: it has stored it, or never had to get it.
    func isDone(_ key: StreamKey, _ number: StreamNumber, device: Int) -> Bool {
        let stored = people[device].watermarks[key] ?? 0
        return stored >= number || people[device].missed[key] ?? 0 >= number
            || owed(key, to: device).map { number < $0 } ?? true
            || reach(stored, key, on: device) >= number
    }

    /// The number up to which no device of a user needs a stream any more.
    func doneUpTo(_ key: StreamKey, reader: Int) -> StreamNumber {
        devices(of: reader).map { device in
            reach(
                max(
                    people[device].watermarks[key] ?? 0, people[device].missed[key] ?? 0,
                    (owed(key, to: device) ?? .highest).previous), key, on: device)
        }.min() ?? 0
    }

    /// The first message that a device still lacks; `nil` if there is none.
    var missingOnDevice: String? {
        for person in people {
            for stream in person.outbox {
                for device in devices(of: stream.to) where people[device].first != nil {
                    guard !isDone(person.streamKey, stream.sentUpTo, device: device) else { continue }
                    return "\(people[device].name)'s device \(device) lacks \(stream.sentUpTo) of \(person.name)"
                }
                let key = person.copyKey(to: people[stream.to].user)
                for sibling in devices(of: first(of: person.index)) where sibling != person.index {
                    guard stream.copiedFrom != nil, !isDone(key, stream.sentUpTo, device: sibling) else { continue }
                    return "\(person.name)'s device \(sibling) lacks the copy of \(stream.sentUpTo) of \(person.index)"
                }
            }
        }
        return people.contains { $0.linking != nil } ? "somebody could not link a device" : nil
    }
}

extension Person {
    /// The stream on which others get this person's messages.
    var streamKey: StreamKey { StreamKey(device: device, stream: Person.streamID) }

    /// The stream on which the person's other devices get copies of the messages to one recipient.
    func copyKey(to recipient: Address) -> StreamKey {
        .copy(of: device, to: recipient, stream: Person.streamID)
    }
}
