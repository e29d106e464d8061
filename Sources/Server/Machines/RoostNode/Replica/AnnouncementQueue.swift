import DequeModule
import RoostCore

/// Numbers that a replica will announce to sessions unless their devices acknowledge them first.
///
/// Another replica pushes these messages, and almost always the ack arrives in time. The announcement is only needed
/// when that replica lacks the message or has failed.
package struct AnnouncementQueue: Sendable {
    /// How often entries are checked.
    static let tickInterval = TimeSpan.milliseconds(100)
    /// The ticks until a number is announced: longer than the ack waits in its gateway's ``AckBasket``.
    private static let ticks = (direct: 2, group: 8)
    /// With this many entries in one tick, further numbers are announced at once.
    private static let entriesMax = 4096

    /// A durable message and the device that should get it.
    package struct Entry: Sendable {
        let user: Address
        let device: DeviceID
        let key: StreamKey
        let number: StreamNumber

        package init(user: Address, device: DeviceID, key: StreamKey, number: StreamNumber) {
            (self.user, self.device, self.key, self.number) = (user, device, key, number)
        }
    }

    /// The entries of each coming tick.
    private var due: Deque<[Entry]> = []

    package init() {}

    var isEmpty: Bool { due.isEmpty }

    /// Adds an entry. Returns `false` if there is no room.
    package mutating func add(_ entry: Entry, isOfGroup: Bool) -> Bool {
        let ticks = isOfGroup ? AnnouncementQueue.ticks.group : AnnouncementQueue.ticks.direct
        while due.count < ticks { due.append([]) }
        guard due[ticks - 1].count < AnnouncementQueue.entriesMax else { return false }
        due[ticks - 1].append(entry)
        return true
    }

    /// Removes and returns the entries of this tick.
    package mutating func tick() -> [Entry] { due.popFirst() ?? [] }
}
