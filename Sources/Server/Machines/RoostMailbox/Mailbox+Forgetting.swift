import DequeModule
import RoostCore
import RoostServerCore

/// Forgetting finished streams. Streams end without notice: a device is lost, or a script uses a new stream for each
/// connection. A finished stream is remembered for its numbers, so that a late retry does not create a second message.
/// This is limited to the latest streams of each sender.
extension Mailbox {
    /// Streams that count towards the same limit.
    private enum Family: Hashable {
        /// The streams of one sender.
        case person(Address)
        /// The memberships in one group.
        case group(Address)
        /// The copies of what the user's own devices send.
        case copies
    }

    /// How many finished streams of a family are remembered.
    private func remembered(of family: Family, limits: MailboxLimits) -> Int {
        switch family {
        case .person: limits.streamsOfSender
        // Only the latest membership is active.
        case .group: 4
        // There is one for each pair of device and recipient.
        case .copies: limits.streams / 4
        }
    }

    private func family(of place: Int) -> Family {
        if streams.keys[place].isCopy { return .copies }
        let sender = streams.values[place].sender
        return streams.values[place].isOfGroup ? .group(sender) : .person(sender)
    }

    /// Makes room for a new stream. Forgets the oldest finished streams of its sender, and those of all senders if
    /// there are too many in total.
    /// - Parameters:
    ///   - key: the stream.
    ///   - sender: its sender.
    ///   - limits: the maximum numbers of streams.
    ///   - freed: receives the dead log bytes.
    /// - Returns: why there is no room; `nil` if there is.
    public mutating func makeRoom(
        for key: StreamKey, from sender: Address, limits: MailboxLimits, freed: inout FreedSpace
    ) -> AppendDecision? {
        guard streams.count >= 4 else { return nil }
        let family: Family = key.isCopy ? .copies : sender.isGroup ? .group(sender) : .person(sender)
        let most = remembered(of: family, limits: limits)
        let own = streams.values.indices.filter {
            streams.values[$0].sender == sender && streams.keys[$0].isCopy == key.isCopy
        }
        if own.count >= most {
            let finished = latestFirst(own.filter { streams.values[$0].isFinished })
            // Several at once, because forgetting a stream scans the whole arrival order.
            if finished.count >= most + most / 4 { forget(Array(finished.dropFirst(most)), freed: &freed) }
            guard own.count - finished.count < most || key.isCopy else { return .shareFull }
        }
        return key.isCopy ? nil : makeRoomForAll(sender, limits: limits, freed: &freed)
    }

    private mutating func makeRoomForAll(
        _ sender: Address, limits: MailboxLimits, freed: inout FreedSpace
    ) -> AppendDecision? {
        // The last quarter is reserved for senders whom the user knows.
        let forStrangers = limits.streams - limits.streams / 4
        guard streams.count >= forStrangers, case let most = isStranger(sender) ? forStrangers : limits.streams,
            streams.count >= most
        else { return nil }
        let finished = latestFirst(
            streams.values.indices.filter { place in
                guard streams.values[place].isFinished, case .person = family(of: place) else { return false }
                return true
            })
        let strangers = finished.filter { isStranger(streams.values[$0].sender) }
        let forgotten = (strangers.isEmpty ? finished : strangers).suffix(max(1, limits.streams / 16))
        forget(Array(forgotten), freed: &freed)
        return streams.count < most ? nil : .mailboxFull
    }

    /// Whether nothing is known about the numbers below a held message: the stream was forgotten, or this replica
    /// missed its beginning.
    public mutating func lacksBeginning(of key: StreamKey, before number: StreamNumber) -> Bool {
        guard let place = streams.index(forKey: key), let first = streams.values[place].pending.first,
            first.number > 1, first.number >= number
        else { return false }
        return !streams.values[place].watermarks.contains { $0.reader.isDoneForMailbox }
            && streams.values[place].lost.isEmpty
    }

    /// Notes when the stream's latest message was sent, according to another replica or the log.
    public mutating func noteSent(_ key: StreamKey, atSeconds seconds: UInt32) {
        modifyStream(key) { $0.lastSentAtSeconds = max($0.lastSentAtSeconds, seconds) }
    }

    /// Forgets all streams beyond the limits. Needed after a replay, because the log still contains streams that were
    /// forgotten earlier.
    public mutating func forgetSurplus(limits: MailboxLimits, freed: inout FreedSpace) {
        forget(surplus(limits: limits), freed: &freed)
    }

    /// Forgets a message as if it had never come, so that it can be copied again.
    public mutating func forget(_ key: StreamKey, number: StreamNumber, freed: inout FreedSpace) {
        guard let place = streams.index(forKey: key) else { return }
        dropPending(at: place, from: number, upTo: number, freed: &freed)
        streams.values[place].lowerTop()
    }

    /// Forgets the messages, streams and receipts from before a time, whether or not they are finished. It leaves no
    /// mark that other replicas would copy: they may have the same message with a later time.
    public mutating func forgetAll(before time: WallTime, freed: inout FreedSpace) {
        var ended: [Int] = []
        for place in streams.values.indices {
            for message in streams.values[place].pending.filter({ $0.sentAt < time }).reversed() {
                forget(streams.keys[place], number: message.number, freed: &freed)
            }
            let lastSent = UInt64(streams.values[place].lastSentAtSeconds)
            if streams.values[place].pending.isEmpty, lastSent > 0, lastSent <= time.seconds { ended.append(place) }
        }
        forget(ended, freed: &freed)
        receipts.forgetAll(before: time, freed: &freed)
    }

    /// Finished streams beyond the limits that have not been forgotten yet, because that happens in batches. Slot
    /// copies and digests leave them out.
    public func surplusStreams(limits: MailboxLimits) -> Set<StreamKey> {
        Set(surplus(limits: limits).map { streams.keys[$0] })
    }

    private func surplus(limits: MailboxLimits) -> [Int] {
        guard streams.count > 4 else { return [] }
        let finished: [Int] = streams.values.indices.filter { streams.values[$0].isFinished }
        var excess: [Family: Int] = [:]
        for one in finished.map(family) { excess[one, default: -remembered(of: one, limits: limits)] += 1 }
        guard excess.values.contains(where: { $0 > 0 }) else { return [] }
        return latestFirst(finished).reversed().filter { place in
            excess[family(of: place), default: 0] -= 1
            return excess[family(of: place), default: 0] >= 0
        }.reversed()
    }

    /// Sorts by the time of the last message, which is the same on all owners, then by key.
    private func latestFirst(_ places: [Int]) -> [Int] {
        places.sorted { left, right in
            let (one, other) = (streams.values[left].lastSentAtSeconds, streams.values[right].lastSentAtSeconds)
            return one != other ? one > other : streams.keys[left] > streams.keys[right]
        }
    }

    private mutating func forget(_ places: [Int], freed: inout FreedSpace) {
        guard !places.isEmpty else { return }
        let keys = places.map { streams.keys[$0] }
        // Tracks where each stream moves: removing one moves the last stream into its place.
        var origins = Array(streams.values.indices)
        var moved = [UInt32?](repeating: nil, count: origins.count)
        for key in keys {
            guard let place = streams.index(forKey: key) else { continue }
            streams.values[place].release(into: &freed)
            streams.removeValue(forKey: key)
            origins.swapAt(place, origins.count - 1)
            origins.removeLast()
        }
        for (place, origin) in origins.enumerated() { moved[origin] = UInt32(place) }
        for index in arrivals.indices {
            // The number 0 marks entries of forgotten streams, because no message has it.
            let place = moved[Int(arrivals[index].stream)]
            arrivals[index] = Arrival(stream: place ?? 0, number: place == nil ? 0 : arrivals[index].number)
        }
        trimArrivals()
    }
}
