import RoostCore
import RoostServerCore

/// Numbers that are lost for good. Like watermarks they only grow: two replicas' views are merged by union.
extension Mailbox {
    /// Marks numbers of a stream as lost. Their messages are dropped, and senders of these numbers are refused from now
    /// on.
    /// - Returns: the run to log, joined with those that it touches; `nil` if nothing was new.
    public mutating func lose(
        _ key: StreamKey, from sender: Address, _ run: LostNumbers, freed: inout FreedSpace
    ) -> LostNumbers? {
        let place = ensureStream(key, from: sender)
        // Numbers of a group's stream are final: nobody can send another message under them.
        let isFinal = streams.values[place].isOfGroup && run.upTo <= streams.values[place].goneUpTo
        let whole = isFinal ? nil : streams.values[place].lose(run, freed: &freed)
        dropPending(at: place, from: run.from, upTo: run.upTo, freed: &freed)
        return whole
    }

    /// Marks all gaps as lost. Only for a slot's single remaining owner, because nobody else can have these messages.
    /// - Returns: the runs to log, each with the count of its newly lost numbers.
    public mutating func closeGaps(
        freed: inout FreedSpace
    ) -> [(key: StreamKey, sender: Address, run: LostNumbers, count: UInt64)] {
        var runs: [(key: StreamKey, sender: Address, run: LostNumbers, count: UInt64)] = []
        for key in streams.keys.sorted() {
            guard let stream = streams[key] else { continue }
            var known = stream.lost.reduce(0) { $0 + $1.count }
            for gap in stream.gaps + [stream.lastGap].compactMap({ $0 }) {
                guard let run = lose(key, from: stream.sender, gap, freed: &freed) else { continue }
                let all: UInt64 = streams[key]?.lost.reduce(0) { $0 + $1.count } ?? 0
                runs.append((key, stream.sender, run, all - exchange(&known, with: all)))
            }
        }
        return runs
    }

    /// The gaps for which later messages wait.
    public var openGaps: [(key: StreamKey, run: LostNumbers)] {
        var open: [(key: StreamKey, run: LostNumbers)] = []
        for place in streams.values.indices where !streams.values[place].pending.isEmpty {
            let stream = streams.values[place]
            open += stream.gaps.filter(stream.hasOpenGap).map { (streams.keys[place], $0) }
        }
        return open.sorted { ($0.key, $0.run.from) < ($1.key, $1.run.from) }
    }

    /// Notes the segment of a run's record. The record is dead if the run has become part of a longer one.
    public mutating func setLossSegment(
        _ segment: UInt32, key: StreamKey, _ run: LostNumbers, freed: inout FreedSpace
    ) {
        modifyStream(key) { stream in
            guard let index = stream.lost.firstIndex(where: { $0.from == run.from && $0.upTo == run.upTo }) else {
                return freed.add(segment: segment, bytes: PendingMessage.headBytesEstimate)
            }
            freed.add(segment: stream.lost[index].segment, bytes: PendingMessage.headBytesEstimate)
            stream.lost[index].segment = segment
        }
    }
}
