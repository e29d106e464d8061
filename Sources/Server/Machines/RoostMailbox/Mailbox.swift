import DequeModule
import RoostCore
import RoostServerCore

/// The messages and receipts of one user on one replica: inbound streams, the user's devices, and receipts for what the
/// user sent. A pure value: the caller reads and writes the log and reports the results.
public struct Mailbox: Sendable {
    /// An entry in the order of arrival. Arrivals are numbered without gaps, so the number follows from the index. A
    /// message has two entries if the log refused it while later ones were accepted, and it then came again.
    struct Arrival: Equatable, Sendable {
        /// The index of its stream in ``Mailbox/streams``.
        let stream: UInt32
        let number: StreamNumber
    }

    /// A message to send to a device, with the accompanying data.
    public struct DueMessage: Equatable, Sendable {
        /// The stream.
        public let key: StreamKey
        /// The sender.
        public let sender: Address
        /// The message.
        public let message: PendingMessage
        /// Its number in the order of arrival at this replica.
        public let arrival: UInt64
        /// The position up to which the device has stored the stream.
        public let watermark: StreamNumber
        /// The first of the lost numbers directly before it; 0 if there are none.
        public let lostFrom: StreamNumber
    }

    /// The active devices, ascending: those of the account, and devices that have connected before this replica learned
    /// of them.
    public private(set) var devices: [DeviceID] = []
    /// Devices removed from the account, the latest last. A late ack from a removed device must not add it again: every
    /// later message would wait for it.
    public private(set) var formerDevices: [DeviceID] = []
    /// Maximum number of remembered devices. If more are removed while an ack of the first is still in transit, the
    /// first one counts as active again until the account changes.
    private static let formerDevicesMax = 16
    /// Whether the account's device list is known. Until then nothing is deleted, because an unknown device may need
    /// it.
    public private(set) var isAccountKnown = false
    /// Whether the list of devices can never change, as in the mailbox of a group. Then messages are deleted as soon as
    /// all devices have stored them.
    var hasFixedDevices = false
    /// The streams sent to this user.
    public internal(set) var streams = DenseTable<StreamKey, InboundStream>()
    /// The rules for who may write to the user, as far as this replica knows.
    public internal(set) var consent = Consent()
    /// Receipts for what this user's devices sent.
    public var receipts = ReceiptTable()
    /// Number of messages held here.
    public private(set) var heldMessages = 0
    /// Total size of their bodies in bytes.
    public internal(set) var heldBytes = 0
    /// Number of messages among them that are fully acked.
    public private(set) var fullyAckedMessages = 0
    var fullyAckedBytes = 0
    /// Streams with fully acked messages that need a deletion check.
    var uncheckedStreams: [StreamKey] = []
    /// Streams in the current deletion check, with their fully acked positions at its start.
    var streamsInCheck: [(key: StreamKey, upTo: StreamNumber)] = []

    /// Messages from people that no device has stored, by author.
    var people = ShareTable()
    /// Messages from groups that no device has stored, by author.
    var groups = ShareTable()

    /// Oldest first. Entries of deleted messages stay until they reach the front.
    var arrivals: Deque<Arrival> = []
    /// The number of the first arrival in the list.
    private var firstArrival: UInt64 = 1

    /// Makes an empty mailbox.
    public init() {}

    // MARK: Devices

    /// Sets the account's active devices. Messages that only waited for removed devices are deleted. A new device
    /// starts after the deleted messages.
    /// - Parameters:
    ///   - active: the devices.
    ///   - areFixed: whether the list can never change.
    ///   - freed: receives the dead log bytes.
    public mutating func setDevices(_ active: [DeviceID], areFixed: Bool = false, freed: inout FreedSpace) {
        let active = active.sorted()
        guard active != devices || !isAccountKnown else { return }
        let removed = devices.filter { !active.contains($0) }
        // Before the first list, a device that has connected may be newer than the list, so it does not count as
        // removed.
        formerDevices = Array(
            (formerDevices + (isAccountKnown ? removed : [])).filter { !active.contains($0) }
                .suffix(Mailbox.formerDevicesMax))
        isAccountKnown = true
        if hasFixedDevices != areFixed {
            hasFixedDevices = areFixed
            updateStrangers()
        }
        devices = active
        receipts.forgetAllBut(active)
        for place in placesByKey {
            for watermark in streams.values[place].watermarks where watermark.reader.isOne(of: removed) {
                freed.add(segment: watermark.segment, bytes: PendingMessage.headBytesEstimate)
            }
            streams.values[place].watermarks.removeAll { $0.reader.isOne(of: removed) }
            resetLapsed(at: place)
            updateFullyAcked(at: place, freed: &freed)
        }
    }

    /// Adds a device that has connected. The account's change may not have reached this replica yet. From now on,
    /// messages wait for this device too.
    public mutating func subscribed(_ device: DeviceID, freed: inout FreedSpace) {
        guard !devices.contains(device), !isFormer(device) else { return }
        devices.append(device)
        devices.sort()
        guard isAccountKnown else { return }
        for place in placesByKey {
            resetLapsed(at: place)
            updateFullyAcked(at: place, freed: &freed)
        }
    }

    /// Restores the list of removed devices. Call it after ``setDevices(_:areFixed:freed:)``.
    public mutating func setFormerDevices(_ former: [DeviceID]) {
        formerDevices = former.filter { !devices.contains($0) }
    }

    /// Whether the device was removed from the account.
    public func isFormer(_ device: DeviceID) -> Bool { formerDevices.contains(device) }

    // MARK: Messages

    /// Decides whether to accept a message from a person, also one sent to a group's mailbox. Does not change anything,
    /// like ``next(after:for:)``.
    public mutating func decide(
        _ key: StreamKey, from sender: Address, number: StreamNumber, bodyHash: UInt64, isRetry: Bool,
        limits: MailboxLimits = MailboxLimits()
    ) -> AppendDecision {
        guard let place = streams.index(forKey: key) else {
            return room(for: sender, on: key, limits: limits)
        }
        return decide(number, at: place, bodyHash: bodyHash, isRetry: isRetry)
            ?? room(for: sender, on: key, limits: limits)
    }

    /// The decision that follows from the stream alone; `nil` if the message is new and needs room.
    func decide(_ number: StreamNumber, at place: Int, bodyHash: UInt64, isRetry: Bool) -> AppendDecision? {
        // Almost every message is the next of its stream.
        guard number <= streams.values[place].top else { return nil }
        let stream = streams.values[place]
        guard !stream.isLost(number) else { return .reused }
        if let held = stream.entry(number) {
            // For an expired message, this replica may only have the expiry notice.
            guard held.bodyHash == bodyHash || held.expiry == .expired && isRetry else { return .reused }
            return held.location == nil ? .becomingDurable : .alreadyHeld
        }
        guard number <= max(stream.deliveredUpTo, stream.skippedUpTo) else { return nil }
        guard isRetry else { return .reused }
        // One device has stored it, but another may still need it, even one that this replica does not know. So it must
        // be stored here too.
        return number <= stream.goneUpTo ? .becomingDurable : nil
    }

    /// Decides whether to accept a group message. Its number is always recorded, so that the stream has no gaps.
    /// Without room, only the number is, see ``lose(_:from:_:freed:)``.
    public mutating func decide(
        _ key: StreamKey, groupMessageOf author: Address, number: StreamNumber, limits: MailboxLimits
    ) -> AppendDecision {
        let known = streams.index(forKey: key).flatMap { decide(number, at: $0, bodyHash: 0, isRetry: true) }
        return known ?? (hasRoom(forGroupMessageOf: author, on: key, limits: limits) ? .append : .mailboxFull)
    }

    /// Whether the log has the message, or the mark that it is deleted. Once the log is synced, a crash cannot undo
    /// that.
    public func isLogged(_ key: StreamKey, number: StreamNumber) -> Bool {
        streams[key]?.isLogged(number) ?? false
    }

    /// A message that is held here. It is `mutating` for the same reason as ``next(after:for:)``.
    public mutating func entry(_ key: StreamKey, number: StreamNumber) -> PendingMessage? {
        guard let place = streams.index(forKey: key) else { return nil }
        return streams.values[place].entry(number)
    }

    /// Whether the message is deleted because all devices have stored it, or was never meant for this mailbox.
    public func isGone(_ key: StreamKey, number: StreamNumber) -> Bool {
        number <= streams[key]?.goneUpTo ?? 0
    }

    /// The position up to which all active devices have stored the stream.
    private func lowestStored(at place: Int) -> StreamNumber {
        var lowest: StreamNumber?
        for device in devices where Mailbox.isFor(device, streams.keys[place]) {
            let stored = streams.values[place].stored(by: device)
            lowest = min(lowest ?? stored, stored)
        }
        // The stream is for none of the devices, so all of it can be deleted.
        return lowest ?? streams.values[place].top
    }

    /// Whether a device receives a stream. Copies of its own messages do not go back to it.
    public static func isFor(_ device: DeviceID, _ key: StreamKey) -> Bool {
        !(key.isCopy && key.device == device)
    }

    /// Number of messages that some device has not stored.
    public var pendingMessages: Int { heldMessages - fullyAckedMessages }

    /// Total size of their bodies in bytes.
    public var pendingBytes: Int { heldBytes - fullyAckedBytes }

    /// Adds a message that ``decide(_:from:number:bodyHash:isRetry:limits:)`` has allowed. It counts as held from now
    /// on, and as durable after ``setLocation(_:key:number:isShared:)``. `author` is only given if the stream's sender
    /// is not the author.
    public mutating func append(
        _ key: StreamKey, from sender: Address, author: Address? = nil, number: StreamNumber, bodyHash: UInt64,
        bodyBytes: Int, sentAt: WallTime, expiry: MessageExpiry = .never, location: LogLocation? = nil
    ) {
        let place = ensureStream(key, from: sender)
        let index = streams.values[place].position(of: number)
        guard number > streams.values[place].goneUpTo, !streams.values[place].isLost(number),
            index == streams.values[place].pending.count || streams.values[place].pending[index].number != number
        else { return }
        var entry = PendingMessage(
            number: number, bodyHash: bodyHash, sentAt: sentAt,
            bodyBytes: UInt32(bodyBytes), expiry: expiry, location: location)
        if number > streams.values[place].shareReleasedUpTo {
            entry.share = count(bodyBytes, of: author ?? sender, isOfGroup: streams.values[place].isOfGroup)
        }
        streams.values[place].insert(entry, at: index)
        arrivals.append(Arrival(stream: UInt32(place), number: number))
        heldMessages += 1
        heldBytes += bodyBytes
        if number <= streams.values[place].fullyAckedUpTo {
            fullyAckedMessages += 1
            fullyAckedBytes += bodyBytes
        }
        // There may be no device that needs the copy.
        if key.isCopy { updateFullyAcked(at: place) }
    }

    /// Notes the location of a durable message in the log. Returns false if the message is already deleted or has
    /// expired.
    @discardableResult
    public mutating func setLocation(
        _ location: LogLocation, key: StreamKey, number: StreamNumber, isShared: Bool = false
    ) -> Bool {
        var found = false
        modifyStream(key) { stream in
            let index = stream.position(of: number)
            // The log was asked for this copy before the message expired, so it is not needed.
            guard index < stream.pending.count, stream.pending[index].number == number,
                stream.pending[index].expiry != .expired
            else { return }
            found = true
            stream.pending[index].location = location
            stream.pending[index].isShared = isShared
        }
        return found
    }

    /// Removes a message that the log refused: it was never stored. Its arrival number may be used again, so lower all
    /// cursors to ``lastArrival``.
    public mutating func withdraw(_ key: StreamKey, number: StreamNumber) {
        guard let place = streams.index(forKey: key), let index = streams.values[place].index(of: number),
            streams.values[place].pending[index].location == nil
        else { return }
        let entry = streams.values[place].pending.remove(at: index)
        streams.values[place].lowerTop()
        if arrivals.last == Arrival(stream: UInt32(place), number: number) { arrivals.removeLast() }
        uncount(entry, of: place)
    }

    /// Updates the counters for a message that is no longer held.
    private mutating func uncount(_ entry: PendingMessage, of place: Int) {
        let bytes = Int(entry.bodyBytes)
        heldMessages -= 1
        heldBytes -= bytes
        if entry.number <= streams.values[place].fullyAckedUpTo {
            fullyAckedMessages -= 1
            fullyAckedBytes -= bytes
        }
        if entry.number > streams.values[place].shareReleasedUpTo { release(entry, of: place) }
    }

    // MARK: Watermarks

    /// Notes that a reader is done with everything up to `upTo`; see `StreamReader` for the meaning. Returns false if
    /// that was known already.
    ///
    /// The number may be higher than what this replica holds, because another replica may have held the messages. The
    /// gateway limits it to what the device was sent.
    public mutating func acknowledge(
        _ key: StreamKey, from sender: Address, by reader: StreamReader, upTo: StreamNumber, freed: inout FreedSpace
    ) -> Bool {
        guard !reader.isOne(of: formerDevices) else { return false }
        let place = ensureStream(key, from: sender)
        guard streams.values[place].raise(reader, to: upTo, freed: &freed) else { return false }
        switch reader {
        case .person, .missed: return true
        case .skipped: dropGone(at: place, freed: &freed)
        case .deleted:
            releaseStoredShares(at: place)
            dropGone(at: place, freed: &freed)
        case .device(let device):
            releaseStoredShares(at: place)
            streams.values[place].forgetMissed(by: device, freed: &freed)
            subscribed(device, freed: &freed)
        }
        updateFullyAcked(at: place, freed: &freed)
        return true
    }

    /// Notes the segment of a watermark's record. The record is dead if the watermark has risen since.
    public mutating func setWatermarkSegment(
        _ segment: UInt32, key: StreamKey, by reader: StreamReader, upTo: StreamNumber, freed: inout FreedSpace
    ) {
        modifyStream(key) { stream in
            guard let index = stream.watermarks.firstIndex(where: { $0.reader == reader }) else {
                return freed.add(segment: segment, bytes: PendingMessage.headBytesEstimate)
            }
            stream.watermarks[index].loggedUpTo = max(stream.watermarks[index].loggedUpTo, upTo)
            guard stream.watermarks[index].upTo == upTo else {
                return freed.add(segment: segment, bytes: PendingMessage.headBytesEstimate)
            }
            freed.add(segment: stream.watermarks[index].segment, bytes: PendingMessage.headBytesEstimate)
            stream.watermarks[index].segment = segment
        }
    }

    /// Marks all log records of the mailbox as dead, because the whole mailbox is dropped.
    public func release(into freed: inout FreedSpace) {
        for stream in streams.values { stream.release(into: &freed) }
        for receipt in receipts.entries.values {
            freed.add(segment: receipt.segment, bytes: PendingMessage.headBytesEstimate)
        }
    }

    /// Recomputes the fully acked position of a stream. If the devices can never change, deletes up to there.
    private mutating func updateFullyAcked(at place: Int, freed: inout FreedSpace) {
        updateFullyAcked(at: place)
        if hasFixedDevices { dropGone(at: place, freed: &freed) }
    }

    mutating func updateFullyAcked(at place: Int) {
        let isCertain = isAccountKnown && !devices.isEmpty
        let lowest =
            isCertain ? max(lowestStored(at: place), streams.values[place].lapsedUpTo) : streams.values[place].floor
        if hasFixedDevices { streams.values[place].floor = max(streams.values[place].floor, lowest) }
        let more = streams.values[place].updateFullyAcked(upTo: max(lowest, streams.values[place].goneUpTo))
        fullyAckedMessages += more.messages
        fullyAckedBytes += more.bytes
        queueForCheck(at: place)
    }

    private mutating func dropGone(at place: Int, freed: inout FreedSpace) {
        let gone = streams.values[place].goneUpTo
        if streams.values[place].isOfGroup { streams.values[place].forgetLost(upTo: gone, freed: &freed) }
        dropPending(at: place, from: 1, upTo: gone, freed: &freed)
    }

    /// Drops the held messages with these numbers.
    mutating func dropPending(
        at place: Int, from first: StreamNumber, upTo last: StreamNumber, freed: inout FreedSpace
    ) {
        let range = streams.values[place].position(of: first)..<streams.values[place].position(of: last.next)
        guard !range.isEmpty else { return }
        for index in range {
            let entry = streams.values[place].pending[index]
            freed.add(entry)
            uncount(entry, of: place)
        }
        streams.values[place].pending.removeSubrange(range)
        trimArrivals()
    }

    mutating func trimArrivals() {
        while let first = arrivals.first,
            streams.isEmpty || streams.values[Int(first.stream)].entry(first.number) == nil
        {
            arrivals.removeFirst()
            firstArrival += 1
        }
        // Also frees the memory that a long queue used.
        if arrivals.isEmpty { arrivals.removeAll() }
    }

    // MARK: Reading in order of arrival

    /// The arrival number of the latest message.
    public var lastArrival: UInt64 { firstArrival + UInt64(arrivals.count) - 1 }

    /// Puts each device's messages in the order of sending. Returns whether any has moved: cursors must then rewind.
    public mutating func sortArrivals() -> Bool {
        heldMessages > 1 && SendingOrder(streams: streams).sort(&arrivals)
    }

    /// The oldest message that arrived after `cursor` and that `device` has not stored. It may not be durable yet.
    ///
    /// It is `mutating` although it changes nothing: it runs for every message, and this avoids a copy.
    public mutating func next(after cursor: UInt64, for device: DeviceID) -> DueMessage? {
        var index = Int(max(cursor + 1, firstArrival) - firstArrival)
        while index < arrivals.count {
            let arrival = arrivals[index]
            let place = Int(arrival.stream)
            defer { index += 1 }
            guard let entry = streams.values[place].entry(arrival.number),
                let due = due(entry, of: place, arrival: firstArrival + UInt64(index), for: device)
            else { continue }
            return due
        }
        return nil
    }

    /// A message as it is sent to a device, without its arrival number; `nil` if the device has stored it or does not
    /// receive it.
    public func due(_ message: PendingMessage, _ key: StreamKey, for device: DeviceID) -> DueMessage? {
        streams.index(forKey: key).flatMap { due(message, of: $0, arrival: 0, for: device) }
    }

    private func due(
        _ message: PendingMessage, of stream: Int, arrival: UInt64, for device: DeviceID
    ) -> DueMessage? {
        let watermark = streams.values[stream].watermark(of: device)
        guard message.number > watermark, !streams.values[stream].isHeldBack,
            Mailbox.isFor(device, streams.keys[stream])
        else { return nil }
        return DueMessage(
            key: streams.keys[stream], sender: streams.values[stream].sender, message: message, arrival: arrival,
            watermark: watermark, lostFrom: streams.values[stream].lostFrom(before: message.number, for: device))
    }

    /// The streams with messages that `device` has not stored, in order. Also has streams with skipped numbers that
    /// it has not acked: another replica may still hold those messages without knowing that they are skipped, or that
    /// their sender is held back.
    public func backlog(of device: DeviceID) -> [(key: StreamKey, stream: InboundStream)] {
        var result: [(key: StreamKey, stream: InboundStream)] = []
        // Accessed in place: there may be thousands of streams without waiting messages.
        for place in streams.values.indices where Mailbox.isFor(device, streams.keys[place]) {
            let watermark = streams.values[place].watermark(of: device)
            let isHeld = streams.values[place].pending.last.map { $0.number > watermark } ?? false
            // The device's own mark, not the floor: another owner may have missed the deletion too.
            let hasSkipped = streams.values[place].skippedUpTo > streams.values[place].mark(of: .device(device))
            let hasLostEnd: Bool = streams.values[place].lostEnd(streams.keys[place], for: device) != nil
            guard hasSkipped || hasLostEnd || isHeld && !streams.values[place].isHeldBack else { continue }
            result.append((streams.keys[place], streams.values[place]))
        }
        result.sort { SendingOrder.rank($0.key, $0.stream) < SendingOrder.rank($1.key, $1.stream) }
        return result
    }

    // MARK: Storage

    /// The indices of all streams, in the order of their keys.
    private var placesByKey: [Int] { streams.values.indices.sorted { streams.keys[$0] < streams.keys[$1] } }

    /// The index of a stream, which is created if necessary.
    mutating func ensureStream(_ key: StreamKey, from sender: Address) -> Int {
        streams.index(forKey: key)
            ?? streams.append(
                InboundStream(sender: sender, isCopy: key.isCopy, isHeldBack: consent.holdsBack(sender)), forKey: key)
    }

    /// Changes a stream in place, if it exists.
    mutating func modifyStream(_ key: StreamKey, _ change: (inout InboundStream) -> Void) {
        if let place = streams.index(forKey: key) { change(&streams.values[place]) }
    }
}

/// The decision on a message that a replica is asked to store.
public enum AppendDecision: Equatable, Sendable {
    /// The message is new: log it.
    case append
    /// The message is already held and durable: confirm it.
    case alreadyHeld
    /// The message is held or was stored by every device, but that may not be durable yet. Confirm it when everything
    /// logged so far is.
    case becomingDurable
    /// The number belongs to another message, to one delivered long ago, or to a lost one.
    case reused
    /// The mailbox is full, in total or for this kind of sender.
    case mailboxFull
    /// The sender has too many messages waiting in the mailbox.
    case shareFull
}
