import RoostCore
import RoostMessages
import RoostRing

/// How far the members of a restored group have come on each of their streams. A position on a new stream is above all
/// numbers of the earlier ones, but does not say that the member got these.
package struct MemberPositions {
    private var streams: [Address: [(id: StreamID, progress: ReceiptProgress)]] = [:]

    /// Only the clock gives a version this high.
    private static let restoredVersions: Range<UInt64> = 1 << 24..<1 << 32

    package init() {}

    /// The version at which a restore has renewed memberships, in whichever region: they are the oldest. If all of
    /// them have ended, it is a later one, from before which no member awaits a tick.
    static func renewal(of members: [Group.Member]) -> GroupVersion? {
        members.lazy.map(\.since).min().flatMap { restoredVersions.contains($0.rawValue) ? $0 : nil }
    }

    package mutating func note(_ progress: ReceiptProgress, of member: Address, on stream: StreamID) {
        streams[member, default: []].append((stream, progress))
    }

    /// The numbers that a member has lost, and those between its position on one stream and the start of the next.
    package func unconfirmed(by member: Group.Member) -> NumberRuns {
        var numbers = NumberRuns()
        var reached: StreamNumber = 0
        for (id, progress) in streams[member.address, default: []].sorted(by: { $0.id < $1.id }) {
            let first: StreamNumber =
                id == StreamID(memberSince: member.since) ? member.firstNumber : Self.start(of: id)
            if first > 0, first <= progress.deliveredUpTo,
                let run = NumberRuns.Run(from: reached.next, upTo: first.previous)
            {
                numbers.insert(run)
            }
            _ = numbers.formUnion(progress.expired)
            reached = max(reached, progress.deliveredUpTo)
        }
        return numbers
    }

    /// The first number of a stream that an earlier restore has begun.
    private static func start(of stream: StreamID) -> StreamNumber {
        guard restoredVersions.contains(stream.rawValue) else { return 0 }
        return StreamNumber(clamping: stream.rawValue * Restoration.numbersPerSecond)
    }
}
