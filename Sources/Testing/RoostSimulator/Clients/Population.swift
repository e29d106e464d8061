import RoostCore
import RoostFrames

/// A stream from one device to another person, by their indices.
package struct PersonStream: Hashable, Sendable {
    let sender: Int
    let reader: Int

    package init(sender: Int, reader: Int) { (self.sender, self.reader) = (sender, reader) }
}

/// The devices of the honest people, and which messages each of them must get.
package final class Population: RandomAccessCollection {
    private var people: [Person] = []
    /// Numbers that need not arrive, because their author is blocked or the conversation was erased.
    private var waivers: [Waiver] = []
    /// The users who break the rules.
    private(set) var hostile: [Address] = []
    /// The number of the latest connection of any device.
    private(set) var lastConnection = 0

    package init() {}

    package var startIndex: Int { 0 }
    package var endIndex: Int { people.count }

    package func append(_ person: Person) { people.append(person) }

    func index(of device: DeviceID) -> Int? { people.indices.first { people[$0].device == device } }

    func append(hostile user: Address) { hostile.append(user) }

    func isHostile(_ user: Address) -> Bool { hostile.contains(user) }

    /// A device begins a connection. Returns its number.
    func connect(_ index: Int, to node: Int) -> Int {
        lastConnection += 1
        people[index].link = .greeting(node: node, connection: lastConnection)
        people[index].unacknowledged = [:]
        people[index].inFlight = 0
        people[index].hasDrained = false
        people[index].receiptsDue = []
        return lastConnection
    }

    /// The index of the first device of this device's user.
    func first(of index: Int) -> Int { people[index].first ?? index }

    /// The current devices of a user, by the index of the first one. Devices that are being removed are left out.
    func devices(of first: Int) -> [Int] {
        everyDevice(of: first).filter { people[$0].revocation == .none }
    }

    /// All devices that a user ever had, by the index of the first one.
    func everyDevice(of first: Int) -> [Int] { [first] + people[first].others }

    func outbox(_ person: Int, to: Address) -> Int? {
        people[person].outbox.firstIndex { people[$0.to].user == to }
    }

    /// The stream of a receipt: it belongs to the receiving device or to the person's other one.
    func outbox(of receipt: StreamReceipt, shownTo person: Int) -> (author: Int, stream: Int)? {
        guard let author = everyDevice(of: first(of: person)).first(where: { people[$0].device == receipt.key.device })
        else { return nil }
        return outbox(author, to: receipt.reader).map { (author, $0) }
    }

    /// The stream that a device gets under a key.
    func stream(of key: StreamKey, to device: Int) -> (PersonStream, isCopy: Bool)? {
        if let (sibling, place) = copied(key, of: device) {
            return (.init(sender: sibling, reader: people[sibling].outbox[place].to), true)
        }
        guard !key.isCopy, let sender = index(of: key.device) else { return nil }
        return (.init(sender: sender, reader: first(of: device)), false)
    }

    func message(_ number: StreamNumber, of stream: PersonStream) -> DiskIndex.Message {
        DiskIndex.Message(recipient: people[stream.reader].user, key: people[stream.sender].streamKey, number: number)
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
        return index(of: key.device) != nil ? people[device].owed[key] ?? 1 : nil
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
                Swift.max(
                    people[device].watermarks[key] ?? 0, people[device].missed[key] ?? 0,
                    (owed(key, to: device) ?? .highest).previous), key, on: device)
        }.min() ?? 0
    }

    /// The number up to which some device of a user has stored a stream.
    func storedUpTo(_ key: StreamKey, by first: Int) -> StreamNumber {
        everyDevice(of: first).map { reach(people[$0].watermarks[key] ?? 0, key, on: $0) }.max() ?? 0
    }

    /// The number up to which a person has seen a stream, on any of its devices.
    func seenUpTo(_ key: StreamKey, by first: Int) -> StreamNumber {
        everyDevice(of: first).map { reach(people[$0].seen[key] ?? 0, key, on: $0) }.max() ?? 0
    }

    /// Whether a device has missed the numbers of a notice. The last ones may have been deleted before it was linked.
    func hasMissed(upTo notice: ServerFrame.Message, on device: Int, owed: StreamNumber?) -> Bool {
        guard let missed = people[device].missed[notice.key], notice.lostFrom > 0, notice.lostFrom <= missed else {
            return false
        }
        return notice.number <= missed || people[device].first != nil && notice.number < owed ?? .highest
    }

    /// Whether a message tells a device that it has missed all messages since the last one that it stored.
    func isNotifiedOfMissing(_ message: ServerFrame.Message, on device: Int) -> Bool {
        // Messages that are older than the device, or were erased, are not missing.
        let begin = Swift.max(owed(message.key, to: device) ?? 1, 1)
        let stored = reach(
            Swift.max(people[device].watermarks[message.key] ?? 0, begin.previous), message.key, on: device)
        return message.lostFrom > 0 && message.lostFrom <= stored.next
            && message.number <= (people[device].missed[message.key] ?? 0).next
    }

    // MARK: Waivers

    /// From now on, the messages of one person need not reach another. Returns the index of the waiver.
    func waive(from sender: Int, to reader: Int, includesCopies: Bool) -> Int {
        waivers.append(Waiver(sender: sender, reader: reader, includesCopies: includesCopies))
        return waivers.count - 1
    }

    /// A waiver covers no message that is written from now on.
    func endWaiver(_ place: Int) {
        let waiver: Waiver = waivers[place]
        waivers[place].upTo = everyDevice(of: waiver.sender).reduce(into: [:]) { written, device in
            written[device] = people[device].outbox.first { $0.to == waiver.reader }?.written ?? 0
        }
    }

    func endBlockWaivers(from sender: Int, to reader: Int) {
        for (place, waiver) in waivers.enumerated() where waiver.upTo == nil && !waiver.includesCopies {
            if waiver.sender == sender, waiver.reader == reader { endWaiver(place) }
        }
    }

    /// Whether the reader of a stream need not get a number. With `copies`: whether the sender's other devices need not
    /// get it.
    func isWaived(_ stream: PersonStream, _ number: StreamNumber, copies: Bool = false) -> Bool {
        guard !waivers.isEmpty else { return false }
        let sender = first(of: stream.sender)
        return waivers.contains { waiver in
            waiver.sender == sender && waiver.reader == stream.reader && (!copies || waiver.includesCopies)
                && waiver.contains(number, of: stream.sender)
        }
    }

    /// The number up to which a device needs nothing more, if it has stored everything up to `watermark`.
    func reach(_ watermark: StreamNumber, _ key: StreamKey, on device: Int) -> StreamNumber {
        guard !waivers.isEmpty, let (stream, copies) = stream(of: key, to: device) else { return watermark }
        var number = watermark
        while number < people[stream.sender].outbox.first(where: { $0.to == stream.reader })?.written ?? 0,
            isWaived(stream, number.next, copies: copies)
        { number = number.next }
        return number
    }
}

extension Population {
    // A person is large, so it is read and changed in place. In the class itself, nothing can be transparent.
    package subscript(index: Int) -> Person {
        @_transparent _read { yield people[index] }
        _modify { yield &people[index] }
    }
}
