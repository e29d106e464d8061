import RoostCore
import RoostMessages
import RoostRegisters
import RoostRing

/// The result of a sequencer's reads: which messages and changes get the next numbers, and in which order.
///
/// The reads happen in a fixed order: the sequence, the member list, then the waiting messages of a majority of owners.
/// So whatever was `sent` before a change was decided is among the waiting messages or has a number already. Each
/// change is therefore placed behind all waiting messages of the members before it.
///
/// Waiting messages of people who are in no current or later version of the list were never `sent`. They stay in the
/// mailbox. If their author joins again, they are treated like any message that was written but not `sent`.
struct GroupPlan: Equatable, Sendable {
    /// A stream in the group's mailbox, merged from the owners' answers.
    struct Waiting: Equatable, Sendable {
        /// A message and its holders, one bit per owner.
        struct Held: Equatable, Sendable {
            var number: StreamNumber
            var holders: UInt8
            /// The hash of the first body that was reported with one.
            var hash: UInt64?
        }

        /// The author of the stream.
        var author: Address
        /// Everything up to this number is finished.
        var watermark: StreamNumber = 0
        /// The messages held above it, ascending. Owners that are behind may also report finished ones.
        var held: [Held] = []
        /// How many streams of its device wait before it, at the owner that has the most.
        var turn: Int = 0
        /// The numbers under which owners hold different bodies.
        var rivals: [StreamNumber: RivalBodies] = [:]

        /// Merges the answer of the owner at this index.
        mutating func merge(_ reported: GatewayReply.Waiting, place: Int, turn: Int) {
            self.turn = max(self.turn, turn)
            watermark = max(watermark, reported.watermark)
            var merged: [Held] = []
            merged.reserveCapacity(max(held.count, reported.numbers.count))
            var known = held[...]
            for (index, number) in reported.numbers.enumerated() {
                while let first = known.first, first.number < number { merged.append(known.removeFirst()) }
                var message: Held =
                    known.first?.number == number ? known.removeFirst() : Held(number: number, holders: 0)
                let hash: UInt64? = reported.hashes.isEmpty ? nil : reported.hashes[index]
                if let hash, let first = message.hash, hash != first || rivals[number] != nil {
                    rivals[number, default: RivalBodies(first, heldBy: message.holders)].add(hash, at: place)
                }
                message.holders |= 1 << UInt8(place)
                message.hash = message.hash ?? hash
                merged.append(message)
            }
            held = merged + known
        }

        /// Whether enough owners hold one body of this message for it to get a number.
        func isReady(_ message: Held, among owners: Owners) -> Bool {
            rivals[message.number].map { $0.winner(among: owners) != nil } ?? owners.isQuorum(message.holders)
        }

        /// Whether a body is the one that the owners have reported, if they have named any.
        func expects(_ message: GatewayReply.Fetched.Message, among owners: Owners) -> Bool {
            if let rivals = rivals[message.number] {
                return rivals.winner(among: owners) == SHA256.hash64(message.body)
            }
            return held.first { $0.number == message.number }?.hash.map { $0 == SHA256.hash64(message.body) } ?? true
        }

        /// Whether some owner still holds finished messages.
        var isLagging: Bool { held.first.map { $0.number <= watermark } ?? false }
    }

    /// A stream's messages that need a number.
    private struct Stream {
        let key: StreamKey
        let author: Address
        let turn: Int
        var numbers: [StreamNumber] = []
        /// Whether the next message is held by too few owners. If it is ever `sent`, that may have been before any
        /// change known by now. So no change may be placed ahead of it.
        var blocksChanges = false
        /// Whether messages are missing between the finished or numbered ones and the next one, according to the
        /// answers.
        var hasGap = false
    }

    /// The items to append to the sequence, first to last.
    private(set) var items: [GroupOrder.Item] = []
    /// Streams whose next message was reported by too few owners.
    private(set) var blocking: [StreamKey] = []
    /// Streams with a gap. Every round has to ask all owners about them.
    private(set) var gapped: [StreamKey] = []

    /// Whether a message must reach more owners before any change.
    var blocksChanges: Bool { !blocking.isEmpty }

    /// Makes the plan. `asked` are the streams that owners had to report even without waiting messages.
    init(
        order: GroupOrder, group: Group, waiting: [StreamKey: Waiting], asked: Set<StreamKey>, owners: Owners
    ) {
        var left = waiting.compactMap { key, stream in
            GroupPlan.stream(key, stream, order: order, isAsked: asked.contains(key), owners: owners)
        }
        left.sort { ($0.key.device, $0.turn, $0.key) < ($1.key.device, $1.turn, $1.key) }
        gapped = left.filter(\.hasGap).map(\.key)
        var version = order.version
        while true {
            let members = Set(group.members(at: version).map(\.address))
            let present = left.filter { members.contains($0.author) }
            left.removeAll { members.contains($0.author) }
            for stream in present { items += stream.numbers.map { .message(stream.key, $0) } }
            blocking = present.filter(\.blocksChanges).map(\.key)
            guard version < group.version, !blocksChanges else { break }
            version = version.next
            items.append(.change(version))
        }
    }

    private static func stream(
        _ key: StreamKey, _ waiting: Waiting, order: GroupOrder, isAsked: Bool, owners: Owners
    ) -> Stream? {
        // The backlog's messages have their numbers.
        guard waiting.author.kind != .part else { return nil }
        var stream = Stream(key: key, author: waiting.author, turn: waiting.turn)
        var done = max(waiting.watermark, order.top(of: key))
        for held in waiting.held where held.number > done {
            guard held.number == done.next else {
                // Messages behind a gap were never `sent`. But the gap is only certain if a majority was asked about
                // this stream. An owner that has finished all of it reports it only when asked, and the others may not
                // know yet.
                stream.hasGap = true
                stream.blocksChanges = !isAsked
                break
            }
            guard waiting.isReady(held, among: owners) else {
                stream.blocksChanges = true
                break
            }
            stream.numbers.append(held.number)
            done = held.number
        }
        return stream.numbers.isEmpty && !stream.blocksChanges && !stream.hasGap ? nil : stream
    }
}
