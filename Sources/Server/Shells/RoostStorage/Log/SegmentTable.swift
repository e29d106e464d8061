import RoostCore
import RoostLog

/// The writer thread's state of a segment.
struct SegmentState {
    let name: SegmentName
    /// `nil` for a plain segment.
    let key: SegmentKey?
    /// What is on stable storage.
    var extent: SegmentExtent
    /// When it was begun, or first seen by a release that notes this.
    var begun = WallTime(unchecked: 0)
    /// The accounted size of its records; final once the segment is sealed.
    var accountedBytes = 0
    var deadBytes = 0
    /// Whether it is still written, and must not be cleaned.
    var isOpen = false
    /// The unreadable parts. The segment then stays, because the next start must find the affected slots again.
    var damage: [Range<Int>] = []
    /// How many of them have been restored. After the last, the rest can be moved and the file deleted.
    var repairedParts = 0
    /// Whether the cleaner has lately failed to read it.
    var isPostponed = false
    /// Whether a shard failed to answer during cleaning. A late answer could be mistaken for a newer one.
    var isUnanswered = false

    var isCleanable: Bool { !isOpen && repairedParts == damage.count && !isUnanswered && !isPostponed }

    func isOverdue(at now: WallTime) -> Bool { CleanerPolicy.isOverdue(name, age: now.since(begun)) }
}

/// The segments of a log, by number.
struct SegmentTable {
    private(set) var states: [SegmentState] = []

    var fileBytes: Int { states.reduce(0) { $0 + $1.extent.bytes } }

    var usages: [CleanerPolicy.Usage] {
        states.filter(\.isCleanable).map {
            .init(segment: $0.name.number, accountedBytes: $0.accountedBytes, deadBytes: $0.deadBytes)
        }
    }

    /// The oldest segment that can be cleaned, and is overdue or has another key than this one.
    func oldest(notUsing key: MasterKey.ID?, orOverdueAt now: WallTime) -> UInt32? {
        states.first { $0.isCleanable && ($0.key?.id != key || $0.isOverdue(at: now)) }?.name.number
    }

    /// Ends all postponements, and corrects the times of a clock that was ahead.
    mutating func review(at now: WallTime) {
        for place in states.indices {
            states[place].isPostponed = false
            states[place].begun = min(states[place].begun, now)
        }
    }

    subscript(number: UInt32) -> SegmentState? {
        place(of: number).map { states[$0] }
    }

    mutating func append(_ state: SegmentState) {
        precondition(states.last.map { $0.name.number < state.name.number } ?? true, "\(state.name) is not the newest")
        states.append(state)
    }

    mutating func update(_ number: UInt32, _ change: (inout SegmentState) -> Void) {
        if let place = place(of: number) { change(&states[place]) }
    }

    mutating func remove(_ number: UInt32) {
        if let place = place(of: number) { states.remove(at: place) }
    }

    private func place(of number: UInt32) -> Int? {
        var low = 0
        var high = states.count
        while low < high {
            let middle = (low + high) / 2
            if states[middle].name.number < number { low = middle + 1 } else { high = middle }
        }
        return low < states.count && states[low].name.number == number ? low : nil
    }
}
