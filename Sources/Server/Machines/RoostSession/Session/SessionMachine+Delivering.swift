import OrderedCollections
import RoostCore
import RoostFrames
import RoostServerCore

extension SessionMachine {
    /// How long a gap waits for the replica that pushes, before the gateway reads the messages from a majority.
    public static let gapTimeout = TimeSpan.milliseconds(150)
    /// How long a gap waits while other streams keep the pushing replica busy.
    public static let busyGapTimeout = TimeSpan.seconds(1)
    /// The longest pause between fetches for a gap that no owner could fill.
    static let gapPauseMax = TimeSpan.seconds(5)

    /// A majority of the owners has reported what is pending: the session goes live.
    public mutating func backlogKnown(_ streams: [BacklogStream], now: Instant, into actions: inout [SessionAction]) {
        guard state == .subscribing else { return }
        state = .live
        lastProgress = now
        for stream in streams {
            announced(stream.key, from: stream.sender, number: stream.top, watermark: stream.watermark)
            if let delivery = deliveries[stream.key], delivery.released < stream.top {
                drainTargets[stream.key] = stream.top
                if !stream.sender.isGroup { order?.add(ofDevice: stream.key, upTo: stream.top) }
            }
        }
        finishDraining(into: &actions)
    }

    /// An owner that returned after the session went live reports its messages.
    public mutating func backlogGrew(_ streams: [BacklogStream]) {
        for stream in streams {
            announced(stream.key, from: stream.sender, number: stream.top, watermark: stream.watermark)
        }
    }

    /// A replica pushes a message. It is released if it is next in its stream and the window has room; otherwise it is
    /// dropped.
    public mutating func pushed(
        _ message: ServerFrame.Message, watermark: StreamNumber, now: Instant, into actions: inout [SessionAction]
    ) {
        guard state == .live else { return }
        learn(message.key, from: message.from, watermark: watermark, known: message.number)
        guard let delivery = deliveries[message.key], delivery.isNext(message), canDeliver else {
            return noteGroupBacklog(message.key)
        }
        release(message, now: now, into: &actions)
        finishDraining(into: &actions)
    }

    /// A replica reports that it holds a number.
    public mutating func announced(
        _ key: StreamKey, from sender: Address, number: StreamNumber, watermark: StreamNumber
    ) {
        guard state == .live else { return }
        learn(key, from: sender, watermark: watermark, known: number)
        noteGroupBacklog(key)
    }

    /// A majority has returned its messages of a stream from some number on: the union, ascending.
    public mutating func fetched(
        _ key: StreamKey, _ messages: [ServerFrame.Message], watermark: StreamNumber, now: Instant,
        into actions: inout [SessionAction]
    ) {
        guard state == .live, fetching == key else { return }
        fetching = nil
        lastProgress = now
        let before = deliveries[key]?.released
        if let sender = messages.first?.from ?? deliveries[key]?.sender {
            learn(key, from: sender, watermark: watermark, known: messages.last?.number ?? 0)
        }
        for message in messages where canDeliver {
            if let delivery = deliveries[key], delivery.isNext(message) {
                release(message, now: now, into: &actions)
            }
        }
        if !messages.isEmpty { noteGroupBacklog(key) }
        // A number without a majority was never `sent`: the stream waits until its sender sends it again.
        if let delivery = deliveries[key], delivery.known > delivery.released, lagging.contains(key) {
            postpone(key, hasMoved: delivery.released != before)
        }
        finishDraining(into: &actions)
        guard deliveries[key]?.released == before else {
            unfilled.remove(key)
            gapPause = SessionMachine.gapTimeout
            return repairGap(now: now, atOnce: true, into: &actions)
        }
        // No owner could fill the gap: the pause before the next fetch doubles.
        if lagging.contains(key) { unfilled.insert(key) }
        gapPause = min(gapPause * 2, SessionMachine.gapPauseMax)
    }

    /// The remaining owners of this device's queue may hold less than was known before: asks for the backlog again.
    public mutating func forgetBacklog() {
        guard state == .live else { return }
        state = .subscribing
        for index in deliveries.values.indices { deliveries.values[index].known = deliveries.values[index].released }
        lagging.removeAll()
        unfilled.removeAll()
        drainTargets.removeAll()
        order?.removeAll()
        fetching = nil
    }

    /// No owner has the next message of a stream, so it was never `sent`. `drained` does not wait for its sender.
    /// Nor do later streams, unless messages of a group follow the gap: the owners close such a gap at once.
    public mutating func gapIsUnfillable(_ key: StreamKey, isFollowed: Bool, into actions: inout [SessionAction]) {
        if isFollowed, deliveries[key]?.sender.isGroup == true {
            // Closing needs the group's region, which may be cut off.
            for later in order?.streams(behind: key) ?? [] { drainTargets.removeValue(forKey: later) }
        } else if let known = deliveries[key]?.known {
            passBacklog(key, upTo: known)
        }
        drainTargets.removeValue(forKey: key)
        finishDraining(into: &actions)
    }

    /// The fetch got no majority; it is retried after a pause.
    public mutating func fetchFailed(_ key: StreamKey, now: Instant) {
        guard fetching == key else { return }
        fetching = nil
        lastProgress = now
    }

    /// Call this regularly while ``hasGap`` is true. Fetches missing messages if the pushing replica did not deliver
    /// them in time, and writes the blanks that no message has followed.
    public mutating func repairGaps(now: Instant, into actions: inout [SessionAction]) {
        writeBlanks(dueAt: now, into: &actions)
        repairGap(now: now, atOnce: hasOverdueGap(now: now), into: &actions)
    }

    /// Whether the first new gap has not moved for ``busyGapTimeout``. Without this check, a steady flood on another
    /// stream would postpone its fetch for good.
    private mutating func hasOverdueGap(now: Instant) -> Bool {
        guard let key = firstNewGap, let released = deliveries[key]?.released else { return false }
        guard let watched = watchedGap, watched.key == key else {
            watchedGap = (key, released, now)
            return false
        }
        guard now.since(watched.since) >= SessionMachine.busyGapTimeout else { return false }
        if released == watched.released { return true }
        // This stream moves, so the next one is watched.
        postpone(key, hasMoved: true)
        watchedGap = nil
        return false
    }

    /// Gives other streams their turn. Those of the same device stay behind a backlog that moves.
    private mutating func postpone(_ key: StreamKey, hasMoved: Bool) {
        let isDraining: Bool = hasMoved && !key.isCopy && releasedUpTo(key) < drainTargets[key] ?? 0
        let keys: [StreamKey] = isDraining ? lagging.elements.filter { $0.device == key.device && !$0.isCopy } : [key]
        for key in keys {
            lagging.remove(key)
            lagging.append(key)
        }
    }

    private var firstNewGap: StreamKey? { lagging.first { !unfilled.contains($0) } }

    /// Whether a message that has arrived can be given to the client. Its bytes were counted by the replica that pushed
    /// it, or before it was fetched.
    private var canDeliver: Bool { isWritable && outstanding.messages < window }

    /// The client's socket is full: delivery pauses.
    public mutating func stalled() {
        isWritable = false
    }

    /// The client's socket accepts data again.
    public mutating func resumed(now: Instant, into actions: inout [SessionAction]) {
        guard !isWritable else { return }
        isWritable = true
        repairGap(now: now, atOnce: true, into: &actions)
    }

    /// Whether ``repairGaps(now:into:)`` has work to do.
    public var hasGap: Bool { !lagging.isEmpty || !heldBlanks.isEmpty }

    /// The last released number of each stream with unacknowledged messages, for a replica that takes over the push.
    public var resumePoints: [(key: StreamKey, released: StreamNumber)] {
        deliveries.compactMap { key, delivery in
            delivery.released > delivery.acknowledged ? (key, delivery.released) : nil
        }
    }

    /// How far the client has acknowledged and read streams on this connection, and their senders.
    public var reported: [(key: StreamKey, sender: Address, storedUpTo: StreamNumber, readUpTo: StreamNumber)] {
        deliveries.compactMap { key, delivery in
            // The client may have claimed to have read more than it got.
            let read = reportedReads[key].flatMap { $0 <= delivery.released ? $0 : nil } ?? 0
            return max(delivery.confirmed, read) > 0 ? (key, delivery.sender, delivery.confirmed, read) : nil
        }
    }

    /// How far the client is known to have stored a stream; 0 for an unknown stream.
    public func storedUpTo(_ key: StreamKey) -> StreamNumber {
        deliveries[key]?.acknowledged ?? 0
    }

    /// How far the client was given a stream; 0 for an unknown stream.
    public func releasedUpTo(_ key: StreamKey) -> StreamNumber {
        deliveries[key]?.released ?? 0
    }

    /// Asks the owners whether the device has stored what it reports as read. Call it again if they do not answer.
    public mutating func checkRead(
        _ key: StreamKey, upTo: StreamNumber, from sender: Address, now: Instant, into actions: inout [SessionAction]
    ) {
        guard isAuthenticated else { return }
        guard let wait = questionBucket.take(Limits.questionRate, now: now) else {
            return actions.append(.checkRead(key, upTo: upTo, sender: sender))
        }
        var error = SessionMachine.rateLimited("read", wait)
        (error.stream, error.number) = (key.stream, upTo)
        refuse(error, into: &actions)
    }

    /// The owners confirm a `read`: the device has stored the stream up to `watermark`.
    public mutating func readConfirmed(
        _ key: StreamKey, upTo: StreamNumber, from sender: Address, watermark: StreamNumber,
        into actions: inout [SessionAction]
    ) {
        // ``reported`` must know the stream.
        announced(key, from: sender, number: watermark, watermark: watermark)
        actions.append(.read(key, upTo: upTo, sender: sender))
    }

    /// The check of a `read` failed: this device never received the message.
    public mutating func readRefused(_ key: StreamKey, upTo: StreamNumber, into actions: inout [SessionAction]) {
        refuse(
            .init(.badAck, "read of a message that this device never received", stream: key.stream, number: upTo),
            into: &actions)
    }

    mutating func receivedAck(
        _ key: StreamKey, upTo: StreamNumber, now: Instant, into actions: inout [SessionAction]
    ) {
        guard let index = deliveries.index(forKey: key), upTo > 0, upTo <= deliveries.values[index].released else {
            refuse(
                .init(.badAck, "ack of a message that this device never received", stream: key.stream, number: upTo),
                into: &actions)
            return
        }
        let before = deliveries.values[index].outstanding
        let isNews = deliveries.values[index].acknowledge(upTo: upTo)
        let freed = before - deliveries.values[index].outstanding
        outstanding.remove(messages: freed)
        guard isNews || freed > 0 else { return }
        if isNews { actions.append(.acknowledge(key, upTo: upTo, sender: deliveries.values[index].sender)) }
        if lagging.contains(key) { repairGap(now: now, atOnce: false, into: &actions) }
    }

    mutating func receivedRead(
        from: String, _ key: StreamKey, upTo: StreamNumber, now: Instant, into actions: inout [SessionAction]
    ) {
        guard let sender = Address(from) else {
            refuse(.init(.badUserName, Self.nameRule, to: from), into: &actions)
            return
        }
        noteRead(key, upTo: upTo)
        // Some owners may not know yet what the device stored in an earlier connection, but the others do.
        guard let delivery = deliveries[key], upTo <= delivery.released else {
            return checkRead(key, upTo: upTo, from: sender, now: now, into: &actions)
        }
        guard upTo > 0, delivery.sender == sender else {
            readRefused(key, upTo: upTo, into: &actions)
            return
        }
        actions.append(.read(key, upTo: upTo, sender: sender))
    }

    private mutating func learn(
        _ key: StreamKey, from sender: Address, watermark: StreamNumber, known: StreamNumber
    ) {
        if let index = deliveries.index(forKey: key) {
            // The device stored these messages in an earlier connection.
            if watermark > deliveries.values[index].released {
                deliveries.values[index].pass(upTo: watermark)
                passBacklog(key, upTo: watermark)
            }
            if known > deliveries.values[index].known { deliveries.values[index].known = known }
        } else {
            if deliveries.count >= Limits.openStreamsMax { forgetQuietDelivery() }
            deliveries[key] = DeliveryStream(
                sender: sender, released: watermark, acknowledged: watermark, known: max(known, watermark))
        }
        noteLag(key)
    }

    private mutating func noteLag(_ key: StreamKey) {
        guard let index = deliveries.index(forKey: key) else { return }
        if deliveries.values[index].known > deliveries.values[index].released {
            lagging.append(key)
        } else if !lagging.isEmpty {
            lagging.remove(key)
            if !unfilled.isEmpty { unfilled.remove(key) }
        }
    }

    /// All that waits on a group's stream holds its later streams, also if it came after the session went live.
    private mutating func noteGroupBacklog(_ key: StreamKey) {
        guard order != nil, let delivery = deliveries[key], delivery.sender.isGroup else { return }
        guard delivery.known > delivery.released else { return }
        order?.add(ofGroup: key, upTo: delivery.known)
        // Only a fetch shows that the owners have closed a gap, and a busy session fetches only new ones.
        if let earlier = order?.stream(before: key, isOfGroup: true) { unfilled.remove(earlier) }
    }

    /// At the end of a backlog, the streams that it held count as new gaps again: a busy session fetches no others.
    private mutating func passBacklog(_ key: StreamKey, upTo number: StreamNumber) {
        guard order?.pass(key, upTo: number) == true, !unfilled.isEmpty else { return }
        unfilled = unfilled.filter { $0.device != key.device || $0 == key }
    }

    /// Counts a message as released, unless it must wait for an earlier stream.
    private mutating func takeTurn(_ key: StreamKey, number: StreamNumber, isOfGroup: Bool) -> Bool {
        guard order?.stream(before: key, isOfGroup: isOfGroup) != nil else {
            passBacklog(key, upTo: number)
            return true
        }
        noteGroupBacklog(key)
        return false
    }

    private mutating func release(_ message: ServerFrame.Message, now: Instant, into actions: inout [SessionAction]) {
        if order != nil, !takeTurn(message.key, number: message.number, isOfGroup: message.from.isGroup) { return }
        guard let index = deliveries.index(forKey: message.key) else { return }
        var message = message
        let next = deliveries.values[index].released.next
        // Only the notice of a lost end names its own number.
        let isLostItself: Bool = message.lostFrom == next && message.content.header.kind == .expired
        message.lostFrom = message.number == next && !isLostItself ? 0 : max(message.lostFrom, next)
        deliveries.values[index].released = message.number
        // Lost messages use the window too until the client acknowledges a later one: acknowledgements count numbers.
        outstanding.add(messages: next.distance(to: message.number.next), bytes: message.content.bytes.count)
        lastProgress = now
        noteLag(message.key)
        if message.from.isGroup { return write(ofGroup: message, now: now, into: &actions) }
        actions.append(.frame(.message(message)))
    }

    private mutating func finishDraining(into actions: inout [SessionAction]) {
        guard !hasDrained, state == .live else { return }
        // Starts at the end: removing the first of thousands would move all others.
        while let (key, target) = drainTargets.elements.last {
            guard let delivery = deliveries[key], delivery.released >= target else { return }
            drainTargets.removeLast()
        }
        hasDrained = true
        writeBlanks(dueAt: .distantFuture, into: &actions)
        actions.append(.frame(.drained))
    }

    private mutating func repairGap(now: Instant, atOnce: Bool, into actions: inout [SessionAction]) {
        guard state == .live, fetching == nil, canDeliver, outstanding.hasRoom(window: window),
            let oldest = lagging.first
        else { return }
        let hasNewGap = lagging.count > unfilled.count
        guard atOnce || now.since(lastProgress) >= (hasNewGap ? SessionMachine.gapTimeout : gapPause) else { return }
        let key = firstNewGap ?? oldest
        guard let delivery = deliveries[key] else { return }
        fetching = key
        actions.append(.fetch(key, from: delivery.released.next, count: window - outstanding.messages))
    }

    /// Makes room by forgetting a stream without outstanding messages. The next push contains the watermark to continue
    /// from.
    private mutating func forgetQuietDelivery() {
        // If all streams lag there is none, and a search through thousands would be repeated for each new one.
        guard deliveries.count > lagging.count else { return }
        if let index = deliveries.values.firstIndex(where: { $0.outstanding == 0 && $0.known == $0.released }) {
            deliveries.remove(at: index)
        }
    }
}
