import RoostCore
import RoostServerCore

/// Message requests: streams from senders who need permission to write. They are stored on all owners like other
/// streams, but go to no device until the mailbox's user accepts the sender.
extension Mailbox {
    /// Applies the user's lists and settings.
    /// - Returns: the streams that are no longer held back.
    public mutating func setConsent(_ consent: Consent) -> [StreamKey] {
        guard consent != self.consent else { return [] }
        let mayMatter = !(self.consent.isOpen && consent.isOpen)
        self.consent = consent
        updateStrangers()
        guard mayMatter else { return [] }
        var released: [StreamKey] = []
        for place in streams.values.indices {
            let isHeldBack = consent.holdsBack(streams.values[place].sender)
            if streams.values[place].isHeldBack, !isHeldBack { released.append(streams.keys[place]) }
            streams.values[place].isHeldBack = isHeldBack
        }
        return released.sorted()
    }

    /// The waiting message requests by stream, oldest first. Excludes blocked senders.
    public var requests: [MessageRequest] {
        guard !consent.isOpen else { return [] }
        var requests: [MessageRequest] = []
        for (key, stream) in streams.elements
        where stream.isHeldBack && consent.standing(of: stream.sender) == .asking {
            let waiting = stream.waiting.filter { $0.location != nil }
            guard let first = waiting.first else { continue }
            requests.append(
                MessageRequest(
                    key: key, sender: stream.sender, first: first.number,
                    sentAt: first.sentAt, messages: waiting.count))
        }
        return requests.sorted(by: MessageRequest.isBefore)
    }

    /// Whether this message begins a request. Later messages of the same sender belong to the same request.
    public func beginsRequest(_ key: StreamKey, number: StreamNumber) -> Bool {
        guard let stream = streams[key], stream.isHeldBack, stream.waiting.first?.number == number,
            consent.standing(of: stream.sender) == .asking
        else { return false }
        return !streams.elements.contains { other, held in
            other != key && held.sender == stream.sender && held.waiting.first != nil
        }
    }
}

extension InboundStream {
    /// The messages that no device has stored and that have not expired. If a device has stored a message, it arrived
    /// before the sender needed permission.
    fileprivate var waiting: LazyFilterSequence<[PendingMessage]> {
        let taken = deliveredUpTo
        return pending.lazy.filter { $0.number > taken && $0.expiry != .expired }
    }
}
