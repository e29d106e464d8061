import DequeModule
import RoostCore
import RoostServerCore

/// The order among the streams of one sending device. Their ids are random, and neither a copy of a mailbox nor a
/// cleaned log has the order of arrival. So the times of the messages decide.
struct SendingOrder {
    private typealias Timed = (index: Int, arrival: Mailbox.Arrival, time: WallTime)

    let streams: DenseTable<StreamKey, InboundStream>

    /// Lets the messages of each device change places among themselves. Returns whether any has moved.
    func sort(_ arrivals: inout Deque<Mailbox.Arrival>) -> Bool {
        var hasMoved: Bool = false
        for messages in byDevice(arrivals).values {
            for (old, new) in zip(messages, messages.sorted { $0.time < $1.time }) where old.index != new.index {
                arrivals[old.index] = new.arrival
                hasMoved = true
            }
        }
        return hasMoved
    }

    /// The durable messages of the devices that have several streams with messages.
    private func byDevice(_ arrivals: Deque<Mailbox.Arrival>) -> [DeviceID: [Timed]] {
        var seen: Set<DeviceID> = []
        var messages: [DeviceID: [Timed]] = [:]
        for place in streams.values.indices
        where !streams.values[place].pending.isEmpty && !streams.values[place].isOfGroup {
            if !seen.insert(streams.keys[place].device).inserted { messages[streams.keys[place].device] = [] }
        }
        guard !messages.isEmpty else { return [:] }
        // A stream keeps its own order even if a clock has gone back.
        var latest: [WallTime] = Array(repeating: 0, count: streams.count)
        for (index, arrival) in arrivals.enumerated() {
            let place: Int = Int(arrival.stream)
            guard let message = streams.values[place].entry(arrival.number), message.location != nil else { continue }
            latest[place] = max(latest[place], message.sentAt)
            messages[streams.keys[place].device]?.append((index, arrival, latest[place]))
        }
        return messages
    }

    /// Sorts streams by their device, then by their first message. The ids of a group's streams rise.
    static func rank(_ key: StreamKey, _ stream: InboundStream) -> (DeviceID, WallTime, StreamID) {
        (key.device, stream.isOfGroup ? 0 : stream.pending.first?.sentAt ?? 0, key.stream)
    }
}
