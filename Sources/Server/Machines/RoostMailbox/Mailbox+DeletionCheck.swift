import RoostCore
import RoostServerCore

/// Messages that all known devices have stored are *fully acked*: nobody waits for them, and they no longer count as
/// pending. They are still kept, because this replica may have missed a new device. The caller asks the other owners
/// whether they have the same device list. If they confirm it, messages that were fully acked before the question are
/// deleted.
extension Mailbox {
    /// A deleted position of a stream, or what a device has missed because of it.
    public struct Floor: Equatable, Sendable {
        /// The stream.
        public let key: StreamKey
        /// The sender of the stream.
        public let sender: Address
        /// `deleted`, or the device that has missed something.
        public let reader: StreamReader
        /// Everything up to this number.
        public let upTo: StreamNumber

        /// Makes a floor.
        public init(key: StreamKey, sender: Address, reader: StreamReader = .deleted, upTo: StreamNumber) {
            self.key = key
            self.sender = sender
            self.reader = reader
            self.upTo = upTo
        }
    }

    /// Whether any stream needs a deletion check.
    public var hasUncheckedStreams: Bool { !uncheckedStreams.isEmpty }

    /// Starts a deletion check for all queued streams.
    public mutating func beginDeletionCheck() {
        for key in uncheckedStreams {
            guard let place = streams.index(forKey: key) else { continue }
            streams.values[place].isUnchecked = false
            streamsInCheck.append((key, streams.values[place].fullyAckedUpTo))
        }
        uncheckedStreams = []
    }

    /// Queues the streams again, because the check was not confirmed in time.
    public mutating func repeatDeletionCheck() {
        for (key, _) in streamsInCheck {
            if let place = streams.index(forKey: key) { queueForCheck(at: place) }
        }
        streamsInCheck = []
    }

    /// Completes a confirmed deletion check: deletes what was fully acked when it started, except for messages that a
    /// new device needs by now.
    /// - Returns: the deleted positions, to be logged. Otherwise this replica would wait for deleted messages after a
    ///   restart.
    public mutating func confirmed(freed: inout FreedSpace) -> [Floor] {
        var floors: [Floor] = []
        for (key, upTo) in streamsInCheck {
            guard let place = streams.index(forKey: key) else { continue }
            let (sender, upTo) = (streams.values[place].sender, min(upTo, streams.values[place].fullyAckedUpTo))
            floors += noteMissed(at: place, upTo: upTo, freed: &freed)
            if acknowledge(key, from: sender, by: .deleted, upTo: upTo, freed: &freed) {
                floors.append(Floor(key: key, sender: sender, upTo: upTo))
            }
            queueForCheck(at: place)
        }
        streamsInCheck = []
        return floors
    }

    mutating func queueForCheck(at place: Int) {
        if streams.values[place].becomesUnchecked() { uncheckedStreams.append(streams.keys[place]) }
    }
}
