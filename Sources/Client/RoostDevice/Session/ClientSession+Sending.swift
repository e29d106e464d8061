import RoostCore
import RoostFrames

extension ClientSession {
    /// Queues and numbers a new message. It is sent as soon as possible.
    ///
    /// - Parameters:
    ///   - to: the recipient.
    ///   - body: the text.
    ///   - lifetimeSeconds: how long it can wait for its reader; 0 for no limit.
    ///   - now: the current time.
    ///   - actions: receives the resulting actions.
    /// - Returns: The id of the message in later actions; `nil` if the body exceeds `Limits.bodyBytesMax`.
    public mutating func compose(
        to: Address, body: [UInt8], lifetimeSeconds: UInt32 = 0, now: Instant,
        into actions: inout [Action]
    ) -> MessageID? {
        guard body.count <= Limits.bodyBytesMax else { return nil }
        let message = OutboundStream.Message(
            id: 0, number: 0, body: body, lifetimeSeconds: lifetimeSeconds == 0 ? nil : lifetimeSeconds)
        return queue(message, to: to, now: now, into: &actions)
    }

    /// Gives a message its id and its number.
    mutating func queue(
        _ message: OutboundStream.Message, to: Address, now: Instant, into actions: inout [Action]
    ) -> MessageID {
        var message = message
        message.id = state.nextMessageID
        state.nextMessageID += 1
        state.outbound[currentStream(to: to.text)].append(message)
        actions.append(.save)
        pump(now: now, into: &actions)
        return message.id
    }

    /// Sends what the limits allow: each stream from its lowest unsent number upward.
    mutating func pump(now: Instant, into actions: inout [Action]) {
        guard link == .online else { return }
        var messages = 0
        var bytes = 0
        for stream in state.outbound {
            for message in stream.unsent.prefix(while: { $0.number < stream.cursor }) {
                messages += 1
                bytes += message.body.count
            }
        }
        for index in state.outbound.indices {
            if let retryAt = state.outbound[index].retryAt {
                guard now >= retryAt else { continue }
                state.outbound[index].retryAt = nil
            }
            while messages < ClientSession.inFlightMax, bytes < ClientSession.inFlightBytesMax,
                let message = state.outbound[index].takeNext()
            {
                messages += 1
                bytes += message.body.count
                actions.append(
                    .write(
                        .send(
                            .init(
                                id: message.id, to: state.outbound[index].to, stream: state.outbound[index].stream,
                                number: message.number, content: message.content, isRetry: message.writes > 0,
                                seen: message.seen))))
            }
        }
    }

    mutating func raise(
        to tick: Tick, _ to: Address, _ stream: StreamID, upTo: StreamNumber, into actions: inout [Action]
    ) {
        guard upTo > 0, let index = index(to: to.text, stream: stream) else { return }
        state.outbound[index].raise(to: tick, upTo: upTo) { actions.append(.tick($0, tick)) }
        dropIfSpent(index)
    }

    /// Messages expired before any device of the recipient had stored them.
    mutating func end(
        _ numbers: NumberRuns, _ to: Address, _ stream: StreamID, into actions: inout [Action]
    ) {
        guard !numbers.isEmpty, let index = index(to: to.text, stream: stream) else { return }
        state.outbound[index].end(numbers) { actions.append(.tick($0, .expired)) }
        dropIfSpent(index)
    }

    mutating func accept(_ to: Address, _ stream: StreamID, _ number: StreamNumber, into actions: inout [Action]) {
        guard let index = index(to: to.text, stream: stream) else { return }
        if let id = state.outbound[index].accept(number) { actions.append(.tick(id, .accepted)) }
    }

    mutating func noteSuccess(_ to: Address, _ stream: StreamID) {
        guard let index = index(to: to.text, stream: stream) else { return }
        state.outbound[index].failures = 0
    }

    mutating func refused(_ error: ErrorFrame, now: Instant, into actions: inout [Action]) {
        // An error without a number answers a query and is not about a message.
        let index = error.number == 0 ? nil : index(to: error.to, stream: error.stream)
        switch error.code {
        case .sequenceReused:
            guard let index else { return actions.append(.note(error)) }
            rotate(index, into: &actions)
            pump(now: now, into: &actions)
        case .sequenceGap:
            guard let index else { return actions.append(.note(error)) }
            if error.expected <= state.outbound[index].sentUpTo {
                // The node lacks messages that this device no longer has.
                rotate(index, into: &actions)
                pump(now: now, into: &actions)
            } else {
                delay(index, now: now)
            }
        case .rateLimited where error.to.isEmpty:
            // Only the latest set of watched people matters.
            watchRetryAt = now + .milliseconds(error.retryAfterMilliseconds)
        case .unavailable, .diskFull, .mailboxFull, .tooManyUnsent, .overloaded, .rateLimited:
            guard let index, state.outbound[index].retryAt == nil else { return }
            actions.append(.note(error))
            delay(index, now: now)
        case .givenUp:
            // The error of another message in the stream gave the reason. The message may be taken back by now.
            if let index, error.number < state.outbound[index].nextNumber { delay(index, now: now) }
        case .unknownUser, .badUserName, .notAMember:
            refuseAll(to: error.to, error, into: &actions)
        case .bodyTooLarge, .badNumber, .badFrame, .badAck, .unauthenticated, .sessionReplaced, .deviceRemoved,
            .accountDisabled, .tooManyWatched, .notYours, .tooLate, .staleKeys:
            actions.append(.note(error))
        }
    }

    /// Gives up a stream whose numbers are in doubt, and moves its unsent messages to a new one.
    mutating func rotate(_ index: Int, into actions: inout [Action]) {
        let unsent = Array(state.outbound[index].unsent)
        guard !unsent.isEmpty else { return }
        state.outbound[index].messages.removeLast(unsent.count)
        state.outbound[index].cursor = .highest.next
        var fresh = OutboundStream(to: state.outbound[index].to, stream: newStreamID())
        for var message in unsent {
            // Readers may have the body from the old stream, so `STALE_KEYS` must not replace it.
            message.seen = nil
            fresh.append(message)
        }
        if state.outbound[index].messages.isEmpty { state.outbound.remove(at: index) }
        state.outbound.append(fresh)
        actions.append(.save)
    }

    /// Restarts at the lowest unsent number after an increasing delay.
    mutating func delay(_ index: Int, now: Instant) {
        guard state.outbound[index].retryAt == nil else { return }
        let wait = TimeSpan.milliseconds(250) * (1 << UInt64(min(state.outbound[index].failures, 5)))
        state.outbound[index].failures += 1
        state.outbound[index].retryAt =
            now
            + TimeSpan(nanoseconds: wait.nanoseconds / 2 + UInt64.random(in: 0...wait.nanoseconds / 2, using: &random))
        state.outbound[index].rewind()
    }

    /// The recipient does not exist. No message was accepted, so the numbers are free again.
    private mutating func refuseAll(to: String, _ error: ErrorFrame, into actions: inout [Action]) {
        var gone: [MessageID] = []
        for index in state.outbound.indices where state.outbound[index].to == to {
            gone += state.outbound[index].unsent.map(\.id)
            state.outbound[index].messages.removeLast(state.outbound[index].unsent.count)
            state.outbound[index].nextNumber = state.outbound[index].sentUpTo.next
            state.outbound[index].rewind()
        }
        guard !gone.isEmpty else { return }
        state.outbound.removeAll { $0.to == to && $0.messages.isEmpty && $0.sentUpTo == 0 }
        actions.append(.save)
        for id in gone { actions.append(.refused(id, error.code, text: error.text)) }
    }

    /// The stream for new messages to `to`: the newest one.
    private mutating func currentStream(to: String) -> Int {
        if let index = state.outbound.lastIndex(where: { $0.to == to }) { return index }
        state.outbound.append(OutboundStream(to: to, stream: newStreamID()))
        return state.outbound.endIndex - 1
    }

    /// Random, so that a device that lost its state never continues a stream that it does not know. Below 2^53, which
    /// every JSON parser represents exactly.
    private mutating func newStreamID() -> StreamID {
        StreamID(.random(in: 1..<(1 << 53), using: &random))
    }

    func index(to: String, stream: StreamID) -> Int? {
        state.outbound.firstIndex { $0.stream == stream && $0.to == to }
    }

    /// Forgets an old stream once all of its messages were read. The current stream is kept for its numbers.
    private mutating func dropIfSpent(_ index: Int) {
        let stream = state.outbound[index]
        let isCurrent = state.outbound.lastIndex { $0.to == stream.to } == index
        if stream.messages.isEmpty, !isCurrent { state.outbound.remove(at: index) }
    }
}
