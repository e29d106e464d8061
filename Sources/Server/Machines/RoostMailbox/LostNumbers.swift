import RoostCore

/// A run of a stream's numbers that no owner has any more, because disks or parts of a log were lost. It is remembered
/// as long as the stream, so that no sender is ever told that one of them is `sent`.
public struct LostNumbers: Equatable, Sendable {
    /// The first number.
    public let from: StreamNumber
    /// The last number.
    public let upTo: StreamNumber
    /// The segment with the record of this run.
    public internal(set) var segment: UInt32?

    /// Makes a run that is not logged yet.
    public init(from: StreamNumber, upTo: StreamNumber) {
        precondition(from > 0 && from <= upTo, "numbers from \(from) to \(upTo)")
        self.from = from
        self.upTo = upTo
    }

    /// The number of lost messages.
    public var count: UInt64 { upTo.count(after: from.previous) }
}

extension InboundStream {
    /// Whether this number is lost.
    public func isLost(_ number: StreamNumber) -> Bool {
        let place = placeInLost(behind: number)
        return place > 0 && lost[place - 1].upTo >= number
    }

    /// The first of the lost numbers directly before this one; 0 if there are none.
    public func lostFrom(before number: StreamNumber) -> StreamNumber {
        let place = number > 0 ? placeInLost(behind: number.previous) : 0
        return place > 0 && lost[place - 1].upTo >= number.previous ? lost[place - 1].from : 0
    }

    /// The highest number that a reader can still receive.
    public var lastReadable: StreamNumber {
        guard let run = lost.last, run.upTo >= top else { return top }
        return run.from.previous
    }

    /// How many lost runs begin at or before a number.
    private func placeInLost(behind number: StreamNumber) -> Int {
        var low = 0
        var high = lost.count
        while low < high {
            let middle = (low + high) / 2
            if lost[middle].from <= number { low = middle + 1 } else { high = middle }
        }
        return low
    }

    /// The missing numbers below and between the pending messages, ascending.
    var gaps: [LostNumbers] {
        // A group's backlog has only the numbers that somebody has missed.
        guard sender.kind != .part else { return [] }
        var gaps: [LostNumbers] = []
        var next = max(goneUpTo, fullyAckedUpTo).next
        for message in pending where message.number >= next {
            if next < message.number { gaps.append(LostNumbers(from: next, upTo: message.number.previous)) }
            next = message.number.next
        }
        return gaps
    }

    /// The numbers between the last message and a later lost run. The next message would wait for them.
    var lastGap: LostNumbers? {
        let next: StreamNumber = max(goneUpTo, fullyAckedUpTo, pending.last?.number ?? 0).next
        guard sender.kind != .part, let last = lost.last, next < last.from else { return nil }
        return LostNumbers(from: next, upTo: last.from.previous)
    }

    /// Whether none of these numbers is here, or was.
    public func lacksAll(of run: LostNumbers) -> Bool {
        run.from > goneUpTo && position(of: run.from) == position(of: run.upTo.next)
    }

    /// Whether later messages wait for these numbers, none of which is here, and not all of which are lost.
    public func hasOpenGap(_ run: LostNumbers) -> Bool {
        lacksAll(of: run) && pending.last?.number ?? 0 > run.upTo && lastLost(after: run.from.previous) < run.upTo
    }

    /// The last of the lost numbers directly after this one; the number itself if there are none.
    public func lastLost(after number: StreamNumber) -> StreamNumber {
        let place = placeInLost(behind: number.next)
        return place > 0 ? max(number, lost[place - 1].upTo) : number
    }

    /// The numbers from the first to the last message up to `upTo` that is here and that no device has stored.
    public func undelivered(upTo: StreamNumber) -> NumberRuns {
        let (first, end) = (position(of: deliveredUpTo.next), position(of: upTo.next))
        guard first < end, let run = NumberRuns.Run(from: pending[first].number, upTo: pending[end - 1].number) else {
            return NumberRuns()
        }
        return NumberRuns([run])
    }

    /// Removes the runs that end at or before a number.
    mutating func forgetLost(upTo number: StreamNumber, freed: inout FreedSpace) {
        guard let first = lost.first, first.upTo <= number else { return }
        for run in lost where run.upTo <= number {
            freed.add(segment: run.segment, bytes: PendingMessage.headBytesEstimate)
        }
        lost.removeAll { $0.upTo <= number }
    }

    /// Adds a run and joins it with those that it touches. Returns the joined run; `nil` if nothing was new.
    mutating func lose(_ run: LostNumbers, freed: inout FreedSpace) -> LostNumbers? {
        if let known = lost.first(where: { $0.from <= run.from && $0.upTo >= run.from }), known.upTo >= run.upTo {
            return nil
        }
        let touched = lost.filter { $0.from <= run.upTo.next && $0.upTo.next >= run.from }
        for old in touched { freed.add(segment: old.segment, bytes: PendingMessage.headBytesEstimate) }
        let whole = LostNumbers(
            from: min(run.from, touched.first?.from ?? run.from), upTo: max(run.upTo, touched.last?.upTo ?? run.upTo))
        lost.removeAll { $0.from >= whole.from && $0.upTo <= whole.upTo }
        lost.insert(whole, at: placeInLost(behind: whole.from))
        top = max(top, whole.upTo)
        return whole
    }
}
