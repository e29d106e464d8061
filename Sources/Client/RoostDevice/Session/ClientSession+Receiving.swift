import RoostCore
import RoostFrames

extension ClientSession {
    /// The user has seen a stream up to `upTo`.
    public mutating func markRead(
        from: Address, _ key: StreamKey, upTo: StreamNumber, into actions: inout [Action]
    ) {
        guard let index = index(from: from.text, key) else { return }
        let seen = min(upTo, state.inbound[index].watermark)
        guard seen > state.inbound[index].readUpTo else { return }
        state.inbound[index].readUpTo = seen
        actions.append(.save)
        // Until the backlog is complete, the node may not know what this device has stored.
        guard link == .online, hasDrained, !isHeld(state.inbound[index]) else { return }
        isPingBehindReads = false
        actions.append(.write(.read(from: from.text, key, upTo: seen)))
    }

    /// The user has read a stream on another device. This may arrive before the messages.
    mutating func readElsewhere(
        from: Address, _ key: StreamKey, upTo: StreamNumber, into actions: inout [Action]
    ) {
        let index = openStream(from: from, key)
        if upTo > state.inbound[index].readUpTo {
            state.inbound[index].readUpTo = upTo
            state.inbound[index].readConfirmedUpTo = upTo
            actions.append(.save)
        }
        actions.append(.readElsewhere(from: from, key, upTo: upTo))
    }

    /// The highest stored number of a stream; 0 if there is none.
    public func watermark(from: Address, _ key: StreamKey) -> StreamNumber {
        index(from: from.text, key).map { state.inbound[$0].watermark } ?? 0
    }

    /// How far the user has read a stream, on any device.
    func readUpTo(from: Address, _ key: StreamKey) -> StreamNumber {
        index(from: from.text, key).map { state.inbound[$0].readUpTo } ?? 0
    }

    private mutating func openStream(from: Address, _ key: StreamKey) -> Int {
        if let known = index(from: from.text, key) { return known }
        state.inbound.append(InboundStream(from: from.text, key: key))
        return state.inbound.endIndex - 1
    }

    mutating func handle(_ message: ServerFrame.Message, into actions: inout [Action]) {
        let index = openStream(from: message.from, message.key)
        state.inbound[index].ackDue = max(state.inbound[index].ackDue, message.number)
        guard message.number > state.inbound[index].watermark else {
            // The cluster has lost the acknowledgement of this message, and perhaps its `read` too.
            guard message.number <= state.inbound[index].readUpTo else { return }
            state.inbound[index].readConfirmedUpTo = min(
                state.inbound[index].readConfirmedUpTo, message.number.previous)
            hasRedeliveredReadMessage = true
            return
        }
        state.inbound[index].watermark = message.number
        actions.append(.show(message))
    }

    /// All frames of the current read are handled: acknowledges received messages once they are stored.
    public mutating func readCycleEnded(into actions: inout [Action]) {
        let due = state.inbound.indices.filter { state.inbound[$0].ackDue > 0 && !isHeld(state.inbound[$0]) }
        guard !due.isEmpty else { return }
        actions.append(.save)
        for index in due {
            actions.append(.write(.ack(state.inbound[index].key, upTo: state.inbound[index].ackDue)))
            state.inbound[index].ackDue = 0
        }
        if hasRedeliveredReadMessage, hasDrained { sendReads(into: &actions) }
    }

    /// Neither `ack` nor `read` leaves for the streams of these senders, until the next call.
    mutating func hold(_ senders: Set<Address>, into actions: inout [Action]) {
        let before = exchange(&heldSenders, with: Set(senders.map(\.text)))
        guard !before.isSubset(of: heldSenders), hasDrained else { return }
        readCycleEnded(into: &actions)
        sendReads(into: &actions)
    }

    private func isHeld(_ stream: InboundStream) -> Bool { heldSenders.contains(stream.from) }

    /// Sends reads that were not sent yet, and repeats those that an earlier connection may have lost.
    mutating func sendReads(into actions: inout [Action]) {
        isPingBehindReads = false
        hasRedeliveredReadMessage = false
        for stream in state.inbound where stream.readUpTo > stream.readConfirmedUpTo && !isHeld(stream) {
            actions.append(.write(.read(from: stream.from, stream.key, upTo: stream.readUpTo)))
        }
    }

    /// A `pong` confirms all reads that were sent before the `ping`.
    mutating func confirmReads() {
        guard isPingBehindReads else { return }
        for index in state.inbound.indices where !isHeld(state.inbound[index]) {
            state.inbound[index].readConfirmedUpTo = state.inbound[index].readUpTo
        }
    }

    func index(from: String, _ key: StreamKey) -> Int? {
        state.inbound.firstIndex { $0.key == key && $0.from == from }
    }
}
