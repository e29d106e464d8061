import RoostCore

/// Chooses the next segment to clean. It is pure and reads no clock: a segment's age is the number of newer segments.
///
/// Fully dead segments come first, because deleting them needs no copying. After that, while too much of the log is
/// dead, the policy picks the segment with the best ratio of benefit to cost: `(1 − u) · age / (1 + u)`, where u is the
/// live share (Rosenblum and Ousterhout, "The design and implementation of a log-structured file system", SOSP 1991,
/// section 3.6). Reading the segment costs 1 and writing its live data back costs u. The gain of 1 − u lasts longer the
/// older the remaining data is.
public struct CleanerPolicy: Equatable, Sendable {
    /// How much of a segment is in use.
    public struct Usage: Equatable, Sendable {
        /// The segment's number.
        public var segment: UInt32
        /// The accounted size of its records, see ``LogFormat/accountedBytes(kind:headBytes:bodyBytes:)``.
        public var accountedBytes: Int
        /// The part of the accounted size that was reported dead.
        public var deadBytes: Int

        /// Creates an entry.
        public init(segment: UInt32, accountedBytes: Int, deadBytes: Int) {
            self.segment = segment
            self.accountedBytes = accountedBytes
            self.deadBytes = deadBytes
        }

        /// The live part of the accounted size. Reports are estimates, so it is clamped at 0.
        public var liveBytes: Int { max(accountedBytes - deadBytes, 0) }

        /// The live share, 0 to 1; 0 for a segment without records.
        public var utilisation: Double { accountedBytes > 0 ? Double(liveBytes) / Double(accountedBytes) : 0 }
    }

    /// Segments are copied while the live share of the whole log is below this.
    public var utilisationMax: Double = 0.70
    /// A segment with a higher live share is never copied: the gain would be too small.
    public var victimUtilisationMax: Double = 0.95
    /// Disk space held in reserve, in segments, so that cleaning and acknowledgements continue when the disk is full.
    public var reservedSegments: Int = 3

    /// The open segment may hold this many dead bytes before it is sealed early, whatever the rest of the log looks
    /// like.
    public var openDeadBytesMax: Int

    /// A segment with at most this live share is cleaned however live the log is. Otherwise a large log would collect
    /// gigabytes of dead records, which each start replays.
    private static let sparseUtilisationMax = 0.25

    /// Creates a policy; the defaults are the design's figures.
    public init(openDeadBytesMax: Int = 1 << 20) { self.openDeadBytesMax = openDeadBytesMax }

    /// Whether to seal the open segment before it is full, so that it can be cleaned. Otherwise a log with little
    /// traffic would keep all of its dead data.
    /// - Parameters:
    ///   - open: the segment being written.
    ///   - segments: the sealed segments that may be cleaned.
    /// - Returns: true if sealing it now pays off.
    public func isWorthSealing(_ open: Usage, beside segments: [Usage]) -> Bool {
        let total = segments.reduce(open.accountedBytes) { $0 + $1.accountedBytes }
        let live = segments.reduce(open.liveBytes) { $0 + $1.liveBytes }
        return open.deadBytes > openDeadBytesMax && open.utilisation < utilisationMax
            && Double(live) < Double(total) * utilisationMax
    }

    /// Whether to seal the open segment right after a cleaning. The copies in it will probably live long. Mixed with
    /// new records, most of which die at once, they would be copied again after each early seal.
    /// - Parameters:
    ///   - open: the segment being written.
    ///   - segments: the sealed segments that may be cleaned. With 16 or more, no further small one is made.
    /// - Returns: true if the segment is mostly live, and large enough for a file of its own.
    public func isWorthSealingCopies(in open: Usage, beside segments: [Usage]) -> Bool {
        open.liveBytes > 3 * openDeadBytesMax && open.utilisation >= utilisationMax && segments.count < 16
    }

    /// The segment to clean next; `nil` when cleaning does not pay off now.
    /// - Parameters:
    ///   - segments: the sealed segments that may be cleaned, in any order.
    ///   - newest: the number of the segment being written.
    ///   - isSpaceShort: whether the disk is nearly full, which makes any gain worth its cost.
    /// - Returns: the segment's number.
    public func victim(among segments: [Usage], newest: UInt32, isSpaceShort: Bool) -> UInt32? {
        if let dead = segments.filter({ $0.liveBytes == 0 }).map(\.segment).min() { return dead }
        let total = segments.reduce(0) { $0 + $1.accountedBytes }
        let live = segments.reduce(0) { $0 + $1.liveBytes }
        let needsSpace = isSpaceShort || Double(live) < Double(total) * utilisationMax
        let limit = needsSpace ? victimUtilisationMax : min(CleanerPolicy.sparseUtilisationMax, utilisationMax)
        let worthwhile = segments.filter { $0.utilisation <= limit }
        let best = worthwhile.max { left, right in
            let (leftGain, rightGain) = (gain(of: left, newest: newest), gain(of: right, newest: newest))
            return leftGain == rightGain ? left.segment > right.segment : leftGain < rightGain
        }
        return best?.segment
    }

    /// Whether a segment must be cleaned however live it is, so that deleted data leaves the disk: after six to seven
    /// days. Its random tag sets the time, because the owners of a slot begin their segments together.
    public static func isOverdue(_ name: SegmentName, age: TimeSpan) -> Bool {
        age >= .seconds(6 * 86_400 + name.tag % 86_400)
    }

    /// The sizes of the parts in which a segment is cleaned, in bytes of its file.
    public static let partBytesRange = 16 * 1024...1024 * 1024

    /// A part ends before the block with which its ``RecordBlock/cleaningWork`` would exceed this.
    public static let partWorkMax = 4096

    /// The size of the next part of a segment. An event loop examines a part in one stretch, so parts are small until
    /// the cleaner falls behind. They then grow so that it passes five bytes for every four that the log writes.
    /// - Parameters:
    ///   - offset: how far the segment has been cleaned.
    ///   - writtenBytes: what the log has written since this cleaning began, copies included.
    ///   - segmentBytesMax: the size of a full segment. The cleaner may lag by a sixteenth of it.
    /// - Returns: a size in ``partBytesRange``.
    public static func partBytes(at offset: Int, writtenBytes: Int, segmentBytesMax: Int) -> Int {
        let lag = writtenBytes + writtenBytes / 4 - offset - segmentBytesMax / 16
        return min(max(lag, partBytesRange.lowerBound), partBytesRange.upperBound)
    }

    /// How long a cleaner that is not behind leaves the loops to people after a part.
    public static func rest(afterPartOf span: TimeSpan) -> TimeSpan { min(span * 4, .milliseconds(100)) }

    /// How much later a segment is sealed while people talk: ten seconds for each MiB that would be copied.
    public static func sealDelay(of open: Usage) -> TimeSpan {
        min(.milliseconds(UInt64(open.liveBytes) * 10_000 / (1 << 20)), .seconds(120))
    }

    private func gain(of usage: Usage, newest: UInt32) -> Double {
        let age = Double(newest > usage.segment ? newest - usage.segment : 1)
        return (1 - usage.utilisation) * age / (1 + usage.utilisation)
    }
}
