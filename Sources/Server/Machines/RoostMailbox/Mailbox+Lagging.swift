import DequeModule
import RoostCore
import RoostServerCore

/// Devices that are far behind, such as an old phone in a drawer. Messages that other devices of the person have stored
/// are kept for them up to a limit. Beyond it the oldest are dropped, and the device learns which ones it missed.
extension Mailbox {
    /// Drops the oldest messages that only lagging devices need, if they exceed the limit. They then count as fully
    /// acked and are deleted like all others.
    public mutating func dropForLaggingDevices(limit: Volume) {
        guard !lagging.isBelow(limit) else { return }
        // The latest message of each stream goes last: it shows the device what the missed ones were about.
        giveUpOldest(downTo: limit.sevenEighths, keepsLatest: true)
        if !lagging.isBelow(limit) { giveUpOldest(downTo: limit.sevenEighths, keepsLatest: false) }
    }

    /// Cancels the drop for lagging devices. The set of devices has changed, and a new one may still need those
    /// messages.
    mutating func resetLapsed(at place: Int) {
        streams.values[place].lapsedUpTo = 0
    }

    private mutating func giveUpOldest(downTo limit: Volume, keepsLatest: Bool) {
        var excess = lagging - limit
        var passed: Set<Int> = []
        for arrival in arrivals {
            guard excess.messages > 0 || excess.bytes > 0 else { break }
            let place = Int(arrival.stream)
            guard arrival.number > max(streams.values[place].fullyAckedUpTo, streams.values[place].lapsedUpTo),
                arrival.number <= streams.values[place].shareReleasedUpTo,
                let message = streams.values[place].entry(arrival.number),
                !keepsLatest || arrival.number != streams.values[place].pending.last?.number
            else { continue }
            streams.values[place].lapsedUpTo = arrival.number
            passed.insert(place)
            excess -= Volume(messages: 1, bytes: Int(message.bodyBytes))
        }
        for place in passed.sorted() { updateFullyAcked(at: place) }
    }

    /// Notes which devices miss messages that are about to be deleted.
    /// - Returns: the marks to log, ahead of the mark for the deletion.
    mutating func noteMissed(at place: Int, upTo: StreamNumber, freed: inout FreedSpace) -> [Floor] {
        guard streams.values[place].lapsedUpTo > 0 else { return [] }
        let (key, stream, sender) = (streams.keys[place], streams.values[place], streams.values[place].sender)
        var marks: [Floor] = []
        for device in devices where Mailbox.isFor(device, key) && stream.watermark(of: device) < upTo {
            // The second mark is the device's position. It is needed if the device started at the floor and has stored
            // nothing since.
            for (reader, number) in [(.missed(device), upTo), (.device(device), stream.stored(by: device))]
                as [(StreamReader, StreamNumber)]
            where acknowledge(key, from: sender, by: reader, upTo: number, freed: &freed) {
                marks.append(Floor(key: key, sender: sender, reader: reader, upTo: number))
            }
        }
        return marks
    }
}

extension InboundStream {
    /// Whether the device has missed deleted messages and has stored nothing after them.
    public func hasMissed(_ device: DeviceID) -> Bool {
        missedUpTo > 0 && mark(of: .missed(device)) > mark(of: .device(device))
    }

    /// The first of the numbers directly before this one that are lost or that the device has missed; 0 if the previous
    /// message is available.
    public func lostFrom(before number: StreamNumber, for device: DeviceID?) -> StreamNumber {
        let lost = lostFrom(before: number)
        guard let device, hasMissed(device) else { return lost }
        // The floor can be higher than the mark: another owner may have deleted more before it knew of the device.
        let missed = max(mark(of: .missed(device)), floor)
        return number > missed && (lost > 0 ? lost : number).previous <= missed ? mark(of: .device(device)).next : lost
    }

    /// Removes the mark for missed messages once the device has moved past them: it knows of the gap.
    mutating func forgetMissed(by device: DeviceID, freed: inout FreedSpace) {
        guard let index = watermarks.firstIndex(where: { $0.reader == .missed(device) }), !hasMissed(device) else {
            return
        }
        freed.add(segment: watermarks[index].segment, bytes: PendingMessage.headBytesEstimate)
        watermarks.remove(at: index)
    }
}
