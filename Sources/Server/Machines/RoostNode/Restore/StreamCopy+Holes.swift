import RoostCore
import RoostMessages

extension StreamCopy {
    /// Marks the numbers as lost that a device may wait for and that have no message. Most were delivered while the
    /// backup ran, so their sender no longer has them.
    mutating func closeHoles(isOfGroupMailbox: Bool) {
        let marks = watermarks.filter(\.reader.isDoneForMailbox)
        // The only device of a group's mailbox deletes what it has finished.
        let gone = marks.filter { isOfGroupMailbox || $0.reader.device == nil }.map(\.upTo).max() ?? 0
        let top = marks.map(\.upTo).reduce(sender.isGroup ? 0 : lost.last?.upTo ?? 0, max)
        var runs = lost
        var next = gone.next
        // A group must hear of what no device has got, or it would count the member. Closing such a gap tells it.
        for number in pending where number >= next && (number <= top || !sender.isGroup) {
            if number > next { runs.append(Lost(from: next, upTo: number.previous)) }
            next = number.next
        }
        if next <= top { runs.append(Lost(from: next, upTo: top)) }

        lost = []
        for run in runs.sorted(by: { $0.from < $1.from }) {
            if let last = lost.last, run.from <= last.upTo.next {
                lost[lost.count - 1].upTo = max(last.upTo, run.upTo)
            } else {
                lost.append(run)
            }
        }
    }
}
