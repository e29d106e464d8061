import RoostConsensus
import RoostCore
import RoostMessages
import RoostRegisters

/// The latest values that a shard's registers have got on disk, for `roost backup --follow`. It is only in memory, and
/// drops the oldest without asking, so no reader can hold up a node.
public struct ChangeJournal: Sendable {
    /// What one reading gives.
    public struct Page: Sendable {
        /// `nil` if the journal does not reach back to the position.
        public let changes: RegisterChanges?
        /// The position for the next reading.
        public let next: Int
        /// Whether the journal ends here.
        public let isLast: Bool
    }

    private static let bytesMax: Int = 4 << 20
    private static let entryBytes: Int = 160

    /// It records nothing before its first reading.
    private(set) var isOn: Bool = false
    private var entries: [(key: Address, state: RegisterState)] = []
    private var dropped: Int = 0
    private var bytes: Int = 0

    package init() {}

    package mutating func note(_ state: RegisterState, at key: Address) {
        guard isOn, RegisterChanges.follows(state, at: key) else { return }
        entries.append((key, state))
        bytes += Self.entryBytes + state.value.count
        guard bytes > Self.bytesMax else { return }
        var count: Int = 0
        while bytes > Self.bytesMax / 4 * 3 {
            bytes -= Self.entryBytes + entries[count].state.value.count
            count += 1
        }
        entries.removeFirst(count)
        dropped += count
    }

    mutating func note(_ copies: [CopiedRecord]) {
        for case .register(let key, let state) in copies.lazy.map(\.record) { note(state, at: key) }
    }

    /// Reads until `room` is used up. The last entry may exceed it.
    package mutating func read(from position: Int?, room: Int) -> Page {
        isOn = true
        let end: Int = dropped + entries.count
        guard var next = position, (dropped...end).contains(next) else {
            return Page(changes: nil, next: end, isLast: true)
        }
        var changes = RegisterChanges()
        var room: Int = room
        while next < end, room > 0 {
            let (key, state): (Address, RegisterState) = entries[next - dropped]
            changes.add(state, at: key)
            room -= Self.entryBytes + key.text.utf8.count + state.value.count
            next += 1
        }
        return Page(changes: changes, next: next, isLast: next == end)
    }
}

extension ShardMachine {
    /// Reads the shard's journal, up to about `room` bytes.
    public mutating func readChanges(from position: Int?, room: Int) -> ChangeJournal.Page {
        replica.readChanges(from: position, room: room)
    }
}
