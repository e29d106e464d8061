import RoostCore
import RoostLog

/// The writer thread's state of a segment.
struct SegmentState {
    let name: SegmentName
    /// `nil` for a plain segment.
    let key: SegmentKey?
    var fileBytes = 0
    /// The accounted size of its records; final once the segment is sealed.
    var accountedBytes = 0
    var deadBytes = 0
    /// Whether it is still written, and must not be cleaned.
    var isOpen = false
    /// Whether a part is unreadable. The segment then stays, because the next start must find the affected slots again.
    var isDamaged = false
    /// Whether the unreadable data has been restored. The rest can then be moved and the file deleted.
    var isRepaired = false
    /// Whether a shard failed to answer during cleaning. A late answer could be mistaken for a newer one.
    var isUnanswered = false

    var isCleanable: Bool { !isOpen && (!isDamaged || isRepaired) && !isUnanswered }
}

/// The segments of a log, by number.
struct SegmentTable {
    private(set) var states: [SegmentState] = []

    init(_ states: [SegmentState]) {
        self.states = states
    }

    var fileBytes: Int { states.reduce(0) { $0 + $1.fileBytes } }

    var usages: [CleanerPolicy.Usage] {
        states.filter(\.isCleanable).map {
            .init(segment: $0.name.number, accountedBytes: $0.accountedBytes, deadBytes: $0.deadBytes)
        }
    }

    /// The oldest segment that can be cleaned and has another key than this one.
    func oldest(notUsing key: MasterKey.ID?) -> UInt32? {
        states.first { $0.isCleanable && $0.key?.id != key }?.name.number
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
