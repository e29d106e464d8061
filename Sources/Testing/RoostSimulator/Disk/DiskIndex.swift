import RoostConsensus
import RoostCore
import RoostLog
import RoostMessages
import RoostRing
import RoostServerCore

/// The records on a node's stable storage, as the checkers see them. The simulator derives them from synced bytes,
/// never from a machine.
///
/// An account's latest bundle hides its earlier records, as at a start. They count again when the bundle is deleted.
package struct DiskIndex: Sendable {
    /// A message in a mailbox.
    struct Message: Hashable, Sendable {
        let recipient: Address
        let key: StreamKey
        let number: StreamNumber
    }

    private struct Stream: Hashable, Sendable {
        let recipient: Address
        let key: StreamKey
    }

    private struct Copy: Sendable {
        /// `nil` for an expired message: an owner may have copied the expiry notice and never the message.
        let hash: UInt64?
        let location: LogLocation
        /// The record with the body, if that is another one.
        var body: LogLocation?
    }

    private struct Register: Sendable {
        let state: RegisterState
        let location: LogLocation
        /// The record is from before the node gave up the slot. If the slot returns, a copy replaces it.
        var isFormer = false

        func outranks(_ other: RegisterState) -> Bool {
            !isFormer && (state.promised, state.accepted) > (other.promised, other.accepted)
        }
    }

    private struct Bundle: Sendable {
        let location: LogLocation
        var messages: [Message: Copy] = [:]
        var registers: [Address: Register] = [:]
    }

    private var messages: [Message: Copy] = [:]
    private var registers: [Address: Register] = [:]
    private var skippedUpTo: [Stream: StreamNumber] = [:]
    /// Oldest first.
    private var bundles: [Address: [Bundle]] = [:]
    private var bundledBySegment: [UInt32: Set<Address>] = [:]
    private var bodiesBySegment: [UInt32: Set<LogLocation>] = [:]

    /// A record other than a bundle is on stable storage.
    package mutating func add(_ record: ReplicaRecord, at location: LogLocation) {
        switch record {
        case .message(let head):
            bodiesBySegment[location.segment, default: []].insert(location)
            let message = Message(recipient: head.recipient, key: head.key, number: head.number)
            // The cleaner may move a message that has expired meanwhile: that record is dead as soon as it is written.
            if head.expiry != .expired, let known = copy(of: message), known.hash == nil { return }
            messages[message] = Copy(hash: head.expiry == .expired ? nil : head.bodyHash, location: location)
        case .register(let key, let state):
            if latest(key)?.outranks(state) != true { registers[key] = Register(state: state, location: location) }
        case .fanOut(let head):
            bodiesBySegment[location.segment, default: []].insert(location)
            add(head, Copy(hash: 0, location: location))
        case .sharing(let head, let body):
            if hasBody(at: body) { add(head, Copy(hash: 0, location: location, body: body)) }
        case .watermark(let mark) where mark.reader == .skipped:
            let stream = Stream(recipient: mark.user, key: mark.key)
            skippedUpTo[stream] = max(skippedUpTo[stream] ?? 0, mark.upTo)
        case .watermark, .receipt, .lastSeen, .merged, .restored, .lost:
            // These records may be lost.
            break
        case .bundle:
            preconditionFailure("a bundle is added with its items")
        }
    }

    private mutating func add(_ head: ReplicaRecord.FanOutHead, _ copy: Copy) {
        for recipient in head.recipients {
            let key = StreamKey.ofGroup(head.group, since: recipient.since)
            messages[Message(recipient: recipient.member, key: key, number: head.number)] = copy
        }
    }

    /// A bundle is on stable storage. Returns the registers that it sets back.
    mutating func add(_ head: BundleHead, _ items: [AccountBundle.Item], at location: LogLocation) -> [Address] {
        var bundle = Bundle(location: location)
        for item in items {
            switch item.record {
            case .message(let message):
                var copy = Copy(hash: message.expiry == .expired ? nil : message.bodyHash, location: location)
                if case .outside(let body, _) = item.body {
                    // A start keeps only the bodies that the head names.
                    guard head.references.contains(body) else { continue }
                    copy.body = body
                }
                bundle.messages[Message(recipient: message.recipient, key: message.key, number: message.number)] = copy
            case .register(let key, let state): bundle.registers[key] = Register(state: state, location: location)
            default: add(item.record, at: location)
            }
        }
        bundledBySegment[location.segment, default: []].insert(head.whole)
        return setBack(among: registers.keys.filter { $0.whole == head.whole } + bundledKeys(of: head.whole)) {
            $0.bundles[head.whole, default: []].append(bundle)
        }
    }

    /// A start is about to add all records again.
    mutating func beginReplay() { bundles = [:] }

    /// A segment's file was deleted. Returns the registers whose only record was in it.
    mutating func remove(segment: UInt32) -> [Address] {
        messages = messages.filter { $0.value.location.segment != segment }
        bodiesBySegment[segment] = nil
        let wholes: Set<Address> = bundledBySegment.removeValue(forKey: segment) ?? []
        let keys: [Address] = registers.compactMap { $0.value.location.segment == segment ? $0.key : nil }
        return setBack(among: keys + wholes.flatMap { bundledKeys(of: $0) }) { index in
            for key in keys { index.registers[key] = nil }
            for whole in wholes { index.bundles[whole]?.removeAll { $0.location.segment == segment } }
        }
    }

    /// The node has learned that these parts are unreadable, and must not count on messages or bundles there.
    mutating func forget(_ corruptions: [LogCorruption]) {
        func isHit(_ location: LogLocation) -> Bool {
            corruptions.contains { $0.segment == location.segment && $0.range.contains(Int(location.blockOffset)) }
        }
        messages = messages.filter { !isHit($0.value.location) }
        bodiesBySegment = bodiesBySegment.mapValues { $0.filter { !isHit($0) } }
        for (whole, all) in bundles {
            for place in all.indices where isHit(all[place].location) {
                bundles[whole]?[place].messages = [:]
                // The node knows nothing of the earlier bundles, which this one has superseded.
                for old in 0...place {
                    for key in all[old].registers.keys { bundles[whole]?[old].registers[key]?.isFormer = true }
                }
            }
        }
    }

    private func bundledKeys(of whole: Address) -> [Address] { bundles[whole]?.last?.registers.map(\.key) ?? [] }

    private mutating func setBack(among keys: [Address], by change: (inout DiskIndex) -> Void) -> [Address] {
        let before: [Register?] = keys.map { latest($0) }
        change(&self)
        return zip(keys, before).compactMap { $1?.outranks(register($0)) == true ? $0 : nil }.sorted()
    }

    /// Other nodes own these registers, or did until now.
    mutating func giveUp(where areOthers: (Address) -> Bool) {
        for key in registers.keys where areOthers(key) { registers[key]?.isFormer = true }
        for (whole, all) in bundles where areOthers(whole) {
            for place in all.indices {
                for key in all[place].registers.keys { bundles[whole]?[place].registers[key]?.isFormer = true }
            }
        }
    }

    /// The node has given up a slot of this ring.
    mutating func drop(_ slot: Slot, of ring: RingTable) {
        messages = messages.filter { ring.slot(of: $0.key.recipient) != slot }
        bundles = bundles.filter { ring.slot(of: $0.key) != slot }
    }

    func holds(_ message: Message) -> Bool { copy(of: message) != nil }

    func holds(_ message: Message, hash: UInt64) -> Bool { copy(of: message).map { $0.hash ?? hash == hash } ?? false }

    /// The record that names a message, and then the one with its body if that is another.
    func places(of message: Message) -> [LogLocation] {
        copy(of: message).map { [$0.location, $0.body].compactMap { $0 } } ?? []
    }

    /// Whether the node has synced that the message is not meant for its mailbox.
    func hasSkipped(_ message: Message) -> Bool {
        message.number <= skippedUpTo[Stream(recipient: message.recipient, key: message.key)] ?? 0
    }

    func register(_ key: Address) -> RegisterState { latest(key)?.state ?? RegisterState() }

    func hasBundle(of address: Address) -> Bool { bundles[address.whole]?.last != nil }

    private func hasBody(at location: LogLocation?) -> Bool {
        location.map { bodiesBySegment[$0.segment]?.contains($0) == true } ?? true
    }

    private func copy(of message: Message) -> Copy? {
        let bundle: Bundle? = bundles[message.recipient.whole]?.last
        if let copy = messages[message], bundle.map({ $0.location < copy.location }) ?? true, hasBody(at: copy.body) {
            return copy
        }
        guard let copy = bundle?.messages[message], hasBody(at: copy.body) else { return nil }
        return copy
    }

    private func latest(_ key: Address) -> Register? {
        guard let bundle = bundles[key.whole]?.last else { return registers[key] }
        guard let later = registers[key], bundle.location < later.location,
            bundle.registers[key]?.outranks(later.state) != true
        else { return bundle.registers[key] }
        return later
    }
}
