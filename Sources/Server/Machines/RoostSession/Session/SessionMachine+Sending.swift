import OrderedCollections
import RoostCore
import RoostFrames
import RoostServerCore

extension SessionMachine {
    mutating func receivedSend(
        _ send: ClientFrame.Send, identities: NewIdentities, now: Instant, wallTime: WallTime,
        into actions: inout [SessionAction]
    ) {
        func error(_ code: ErrorCode, _ text: String, expected: StreamNumber = 0) -> ErrorFrame {
            ErrorFrame(
                code, text, id: send.id, to: send.to, stream: send.stream, number: send.number, expected: expected)
        }
        // Other addresses are not for clients: sending to them would reveal which exist.
        guard let to = Address(send.to), to.kind == .user || to.kind == .group else {
            refuse(error(.badUserName, Self.nameRule), into: &actions)
            return
        }
        guard !isBehindRefused(send, to: to, into: &actions) else { return }
        let (header, body) = send.content.parts
        guard body.count <= Limits.bodyBytesMax else {
            let text = "the body has \(body.count) bytes: the limit is \(Limits.bodyBytesMax)"
            return refuse(send, to: to, error(.bodyTooLarge, text), into: &actions)
        }
        if let (code, text) = fault(in: header, to: to, wallTime: wallTime),
            !continuesLate(send, to: to, error(code, text))
        {
            return refuse(send, to: to, error(code, text), into: &actions)
        }
        if header.kind == .control, to.isGroup, body.starts(with: DividedBody.marker), DividedBody(body) == nil {
            let text =
                "a divided body needs whole parts for 1 to \(DividedBody.partsMax) different users, whose bodies "
                + "together have at most \(DividedBody.growthMax) times its length"
            return refuse(send, to: to, error(.badFrame, text), into: &actions)
        }
        let isNumberedHere = send.stream == 0 && send.number == 0
        guard isNumberedHere || send.stream != 0 && send.number != 0 else {
            refuse(error(.badNumber, "send either both stream and n, or neither"), into: &actions)
            return
        }
        guard unsentMessages < Limits.unsentMessagesMax, unsentBytes + send.content.bytes.count <= Limits.unsentBytesMax
        else {
            let text = "\(unsentMessages) messages are unsent: wait for a sent frame, then resend"
            return refuse(send, to: to, error(.tooManyUnsent, text), into: &actions)
        }
        if let sendRate, let wait = sends.take(sendRate, now: now) {
            return refuse(send, to: to, SessionMachine.rateLimited(send, wait: wait), into: &actions)
        }
        let key = OutboundKey(to: to, stream: isNumberedHere ? ownStream(to: to) : send.stream)
        // Looked up once and changed in place: clients mostly send on streams that are already open.
        let place = outbound.index(forKey: key)
        // A retry must have the same bytes as the first try.
        if let seen = send.seen, !send.isRetry,
            let current = hasNewIdentity(to, at: place, identities) ? seen : newerKeys(than: seen, at: place)
        {
            var error = ErrorFrame.staleKeys(current)
            (error.id, error.to, error.stream, error.number) = (send.id, send.to, send.stream, send.number)
            // No stream was opened, so nothing would ever remove the number that was just chosen for it.
            if isNumberedHere, place == nil { ownStreams.removeValue(forKey: to) }
            return refuse(send, to: to, error, into: &actions)
        }
        var isNew = place == nil
        if let place, case .failed(let lowest, let cause) = outbound.values[place].state {
            guard send.number <= lowest else {
                return refuse(.givenUp(because: cause, send), into: &actions)
            }
            isNew = true
            let failed = outbound.values[place]
            outbound.values[place] = OutboundStream(sentUpTo: failed.sentUpTo, reportedKeys: failed.reportedKeys)
        }
        if isNew, place == nil, outbound.count >= Limits.openStreamsMax { forgetIdleStream() }
        let taken = place.map { outbound.values[$0].taken } ?? 0
        let number = isNumberedHere ? taken.next : send.number
        // On an open stream the next number follows the last one; a lower number is a retry after an error.
        if taken > 0, number > taken.next {
            let gap = error(
                .sequenceGap, "earlier messages are missing: send from \(taken.next) on", expected: taken.next)
            return refuse(send, to: to, gap, into: &actions)
        }
        let message = OutboundMessage(
            number: number, body: send.content.bytes, isRetry: send.isRetry, sentAt: wallTime)
        unsentMessages += 1
        unsentBytes += send.content.bytes.count
        if send.id != 0 {
            actions.append(.frame(.accepted(id: send.id, to: to, stream: key.stream, number: number)))
        }
        if let place {
            outbound.values[place].enqueue(message)
        } else {
            var stream = OutboundStream()
            stream.enqueue(message)
            outbound[key] = stream
        }
        if isNew {
            if let seen = send.seen, !send.isRetry { outbound[key]?.unchecked = seen }
            actions.append(.open(key))
        } else if let place, outbound.values[place].state == .idle, readyStreams.last != key {
            readyStreams.append(key)
        }
    }

    /// All frames from one read of the client's socket are handled: the messages go to the owners, one batch per
    /// stream.
    public mutating func readEnded(into actions: inout [SessionAction]) {
        guard !readyStreams.isEmpty else { return }
        for key in readyStreams { startBatch(key, into: &actions) }
        readyStreams.removeAll(keepingCapacity: true)
    }

    /// The account has reached its rate limit: the message is not accepted.
    public mutating func refuseRateLimited(
        _ send: ClientFrame.Send, wait: TimeSpan, now: Instant, into actions: inout [SessionAction]
    ) {
        guard isAuthenticated else { return }
        lastReceivedAt = now
        let error = SessionMachine.rateLimited(send, wait: wait)
        guard let to = Address(send.to) else { return refuse(error, into: &actions) }
        guard !isBehindRefused(send, to: to, into: &actions) else { return }
        refuse(send, to: to, error, into: &actions)
    }

    /// Refuses a message without using up its number. Later messages of the stream are refused because of it until it
    /// is sent again.
    private mutating func refuse(
        _ send: ClientFrame.Send, to: Address, _ error: ErrorFrame, into actions: inout [SessionAction]
    ) {
        refuse(error, into: &actions)
        guard send.stream != 0, send.number != 0 else { return }
        if refusedSends.count >= SessionMachine.refusedSendsMax { refusedSends.removeFirst() }
        refusedSends[OutboundKey(to: to, stream: send.stream)] = send.number
    }

    /// How many streams with a refused message are remembered. A forgotten stream gets `SEQ_GAP` errors instead.
    private static let refusedSendsMax = 64

    /// Whether the message comes after a refused one that was not sent again. If so, this reports the error to the
    /// client.
    private mutating func isBehindRefused(
        _ send: ClientFrame.Send, to: Address, into actions: inout [SessionAction]
    ) -> Bool {
        guard !refusedSends.isEmpty, case let key = OutboundKey(to: to, stream: send.stream),
            let cause = refusedSends[key]
        else { return false }
        // A message that is `sent` by now is not repeated, even if a second try of it was refused.
        guard send.number > cause, outbound[key].map({ $0.sentUpTo < cause }) ?? true else {
            refusedSends.removeValue(forKey: key)
            return false
        }
        refuse(.givenUp(because: cause, send), into: &actions)
        return true
    }

    private static func rateLimited(_ send: ClientFrame.Send, wait: TimeSpan) -> ErrorFrame {
        var error: ErrorFrame = .rateLimited(for: wait, to: send.to) { "too many messages: wait \($0) ms, then resend" }
        (error.id, error.stream, error.number) = (send.id, send.stream, send.number)
        return error
    }

    /// Checks the header of a message. Returns the error, or `nil` if it is valid.
    ///
    /// The nodes delete delivered messages, so only readers know when a message was sent. For an edit or a deletion,
    /// the author states that time; the gateway checks the limit against it, and readers refuse a change whose time
    /// differs from what they know.
    private func fault(
        in header: MessageHeader, to recipient: Address, wallTime: WallTime
    ) -> (ErrorCode, String)? {
        guard header.lifetimeSeconds <= Limits.lifetimeSecondsMax else {
            return (.badFrame, "the lifetime is too long: the limit is \(Limits.lifetimeSecondsMax) seconds")
        }
        switch header.kind {
        case .plain where header.about == nil: return nil
        case .plain, .edit, .deletion, .reaction: break
        case .lifetimeChange, .control: return nil
        case .erasure where recipient.isGroup: return (.badFrame, "a group conversation cannot be erased")
        case .erasure: return nil
        case .groupEvent: return (.badFrame, "only nodes send group events")
        case .expired: return (.badFrame, "only nodes send expiry notices")
        case .unknown: return (.badFrame, "this node does not know this kind of message")
        }
        guard let about = header.about else { return (.badFrame, "\(header.kind) needs the field about") }
        guard about.number > 0 else {
            return (.badNumber, "the message in about has no number")
        }
        let window: TimeSpan
        switch header.kind {
        case .edit: window = changeWindows.editing
        case .deletion: window = changeWindows.deletion
        case .plain, .reaction, .lifetimeChange, .erasure, .control, .groupEvent, .expired, .unknown: return nil
        }
        guard ownDevices.contains(about.key.device) else {
            return (.notYours, "only the sender of a message can edit or delete it")
        }
        guard wallTime.since(about.sentAt) <= window else {
            return (
                .tooLate,
                "too late: this is only possible for \(window.nanoseconds / 60_000_000_000) minutes after sending"
            )
        }
        return nil
    }

    /// A majority has reported how far the stream has got.
    /// - Parameters:
    ///   - key: the stream that was asked about.
    ///   - top: the highest number that any of them stores or has delivered.
    ///   - keys: the length of the recipient's device chain.
    ///   - actions: receives the resulting actions.
    public mutating func streamOpened(
        _ key: OutboundKey, top: StreamNumber, keys: UInt32 = 0, into actions: inout [SessionAction]
    ) {
        guard let place = outbound.index(forKey: key), outbound.values[place].state == .opening else { return }
        outbound.values[place].state = .idle
        outbound.values[place].top = top
        outbound.values[place].keys = keys
        let late = takeLateRetries(of: key)
        if let seen = outbound.values[place].unchecked {
            outbound.values[place].unchecked = nil
            if let current = newerKeys(than: seen, at: place) {
                return giveUp(key, at: nil, .staleKeys(current), into: &actions)
            }
        }
        guard let first = outbound.values[place].waiting.first else { return }
        guard first.number <= top.next else {
            return giveUp(
                key, at: nil,
                .init(.sequenceGap, "earlier messages are missing: send from \(top.next) on", expected: top.next),
                into: &actions)
        }
        let waiting = outbound.values[place].waiting
        for error in late where error.number > top && waiting.contains(where: { $0.number == error.number }) {
            return giveUp(key, at: error.number, error, into: &actions)
        }
        startBatch(key, into: &actions)
    }

    /// A majority has stored the whole current batch on disk.
    public mutating func batchSent(_ key: OutboundKey, into actions: inout [SessionAction]) {
        guard let place = outbound.index(forKey: key),
            case .sending(let upTo, let messages, let bytes) = outbound.values[place].state
        else { return }
        unsentMessages -= messages
        unsentBytes -= bytes
        let time = outbound.values[place].sentAt
        actions.append(.frame(.sent(to: key.to, stream: key.stream, upTo: upTo, sentAt: time)))
        outbound.values[place].state = .idle
        outbound.values[place].sentUpTo = max(outbound.values[place].sentUpTo, upTo)
        startBatch(key, into: &actions)
    }

    /// The remaining owners of these recipients' queues may know less about the streams than before, so each stream is
    /// opened again at its next use.
    public mutating func forgetPlaces(to hasLostMajority: (Address) -> Bool) {
        for (key, stream) in outbound where stream.state == .idle && hasLostMajority(key.to) { _ = removeOutbound(key) }
    }

    /// The stream could not be opened, or its batch was refused or got no majority. The client gets an error for every
    /// unsent message and restarts the stream with the lowest of them. Later messages that are already on their way are
    /// refused.
    /// - Parameters:
    ///   - key: the stream.
    ///   - error: the reason.
    ///   - number: the message that was refused; `nil` if none of them could be stored.
    ///   - actions: receives the resulting actions.
    public mutating func streamFailed(
        _ key: OutboundKey, _ error: ErrorFrame, at number: StreamNumber? = nil, into actions: inout [SessionAction]
    ) {
        giveUp(key, at: number, error, into: &actions)
    }

    /// The answer to a query of the client is known.
    public mutating func stateKnown(_ streamState: ServerFrame.StreamState, into actions: inout [SessionAction]) {
        guard isAuthenticated else { return }
        actions.append(.frame(.state(streamState)))
    }

    /// A query failed.
    public mutating func queryFailed(
        id: UInt64, _ key: OutboundKey, _ reason: ErrorFrame, into actions: inout [SessionAction]
    ) {
        guard isAuthenticated else { return }
        var error: ErrorFrame = reason
        (error.id, error.to, error.stream) = (id, key.to.text, key.stream)
        refuse(error, into: &actions)
    }

    /// Sends the waiting messages if no batch is in progress.
    private mutating func startBatch(_ key: OutboundKey, into actions: inout [SessionAction]) {
        guard let place = outbound.index(forKey: key), outbound.values[place].state == .idle else { return }
        let batch = outbound.values[place].nextBatch()
        if !batch.isEmpty { actions.append(.replicate(key, batch)) }
    }

    /// Gives up all unsent messages of a stream. The refused message gets its reason first; the others get the number
    /// of that message. Messages up to `sentUpTo` get `sent` instead.
    mutating func giveUp(
        _ key: OutboundKey, at number: StreamNumber?, _ reason: ErrorFrame, sentUpTo: StreamNumber = 0,
        into actions: inout [SessionAction]
    ) {
        _ = takeLateRetries(of: key)
        let isNumberedHere = ownStreams[key.to] == key.stream
        // A stream that has failed must stay so.
        guard outbound[key]?.hasFailed == false, var stream = removeOutbound(key) else { return }
        var numbers: [StreamNumber] = []
        if case .sending(let upTo, let messages, let bytes) = stream.state {
            unsentMessages -= messages
            unsentBytes -= bytes
            numbers.append(contentsOf: upTo.advanced(by: 1 - messages)...upTo)
        }
        for message in stream.waiting {
            unsentMessages -= 1
            unsentBytes -= message.body.count
            numbers.append(message.number)
        }
        if let last = numbers.filter({ $0 <= sentUpTo }).max() {
            actions.append(.frame(.sent(to: key.to, stream: key.stream, upTo: last, sentAt: stream.sentAt)))
            stream.sentUpTo = max(stream.sentUpTo, last)
            numbers.removeAll { $0 <= last }
        }
        guard let lowest = numbers.min() else { return }
        let cause = number.flatMap { numbers.contains($0) ? $0 : nil } ?? lowest
        var error = reason
        (error.to, error.stream, error.number) = (key.to.text, key.stream, cause)
        refuse(error, into: &actions)
        for number in numbers where number != cause {
            refuse(.givenUp(because: cause, to: key.to.text, stream: key.stream, number: number), into: &actions)
        }
        // A stream numbered by the gateway has no retries: the next message starts another stream. A message that is
        // `sent` is not repeated, even if a second try of it failed.
        guard !isNumberedHere else { return }
        outbound[key] = OutboundStream(
            state: .failed(at: max(lowest, stream.sentUpTo.next), because: cause), sentUpTo: stream.sentUpTo,
            reportedKeys: stream.reportedKeys)
    }

    /// Makes room for a new stream by forgetting an idle one, which is opened again at its next use. A failed stream is
    /// only forgotten if no other is idle: a client with that many streams does not return to them.
    private mutating func forgetIdleStream() {
        let isIdle = { (stream: OutboundStream) in stream.state == .idle && stream.waiting.isEmpty }
        let index = outbound.values.firstIndex(where: isIdle) ?? outbound.values.firstIndex(where: \.hasFailed)
        if let index { _ = removeOutbound(outbound.keys[index]) }
    }

    private mutating func removeOutbound(_ key: OutboundKey) -> OutboundStream? {
        if ownStreams[key.to] == key.stream { ownStreams.removeValue(forKey: key.to) }
        return outbound.removeValue(forKey: key)
    }

    private mutating func ownStream(to: Address) -> StreamID {
        if let open = ownStreams[to] { return open }
        let fresh = nextOwnStream
        ownStreams[to] = fresh
        let following = StreamID(fresh.rawValue + 1)
        nextOwnStream = following < StreamKey.clientStreamEnd ? following : 1
        return fresh
    }
}
