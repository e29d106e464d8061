import OrderedCollections
import RoostCore
import RoostMailbox
import RoostMessages
import RoostRing
import RoostServerCore

/// Gaps that their senders do not fill. Lost numbers merge by union and drop the messages that they cover, so no owner
/// decides alone: first all owners say that they have none of the numbers, and promise to refuse them.
extension ReplicaMachine {
    /// The gaps of one shard.
    struct Gaps: Sendable {
        /// How many gaps are watched, and how many are promised. The others wait for their turn.
        fileprivate static let countMax = 1024

        /// When each gap was first seen.
        fileprivate var seenAt: [Gap: Instant] = [:]
        /// The gaps whose numbers this owner refuses.
        fileprivate(set) var promised: Set<Gap> = []
        /// The gaps that have waited long enough.
        fileprivate var overdue: [Gap] = []
        var sweep = Sweep(portion: 1024)
    }

    /// Looks for gaps in the next portion of the mailboxes, and notes those that are overdue.
    mutating func lookForGaps(now: Instant) {
        gaps.promised = gaps.promised.filter { isOpen($0) }
        gaps.seenAt = gaps.seenAt.filter { isOpen($0.key) }
        for user in gaps.sweep.take(from: entries.keys, now: now) {
            work += 1
            guard let index = entries.index(forKey: user), entries.values[index].mailbox.heldMessages > 0 else {
                continue
            }
            for (key, run) in entries.values[index].mailbox.openGaps where gaps.seenAt.count < Gaps.countMax {
                guard let gap = Gap(user: entries.keys[index], key: key, from: run.from, upTo: run.upTo), isOpen(gap)
                else { continue }
                gaps.seenAt[gap] = gaps.seenAt[gap] ?? now
            }
        }
        guard gaps.sweep.nextDeadline == .distantFuture else { return }
        gaps.overdue = gaps.seenAt.filter { now.since($0.value) >= limits.gapPatience }.keys.sorted {
            ($0.user, $0.key, $0.from, $0.upTo) < ($1.user, $1.key, $1.from, $1.upTo)
        }
    }

    mutating func takeOverdueGaps() -> [Gap] { exchange(&gaps.overdue, with: []) }

    /// A group's sequencer fills the gaps of its streams itself, unless a rewind has taken those messages.
    private func isOpen(_ gap: Gap) -> Bool {
        guard let stream = stream(gap.key, of: gap.user), !stream.sender.isGroup || ring?.rewind != nil else {
            return false
        }
        return stream.hasOpenGap(LostNumbers(from: gap.from, upTo: gap.upTo))
    }

    /// Whether this owner has promised to refuse a number.
    func isInPromisedGap(_ number: StreamNumber, of batch: ReplicaRequest.Replicate) -> Bool {
        gaps.promised.contains { gap in
            gap.key == batch.key && gap.from <= number && number <= gap.upTo && gap.user == batch.recipient
        }
    }

    /// Promises to refuse the numbers of a gap, or marks them as lost. The reader's gateway, which asks for them
    /// regularly, then gets the messages behind them.
    mutating func close(
        _ request: ReplicaRequest.CloseGap, slot: Slot, for gateway: NodeID, into actions: inout [ShardAction]
    ) {
        let gap = request.gap
        guard request.isFinal else {
            let agrees = isOpen(gap) && (gaps.promised.count < Gaps.countMax || gaps.promised.contains(gap))
            if agrees { gaps.promised.insert(gap) }
            return reply(agrees ? .confirmed : .behind, token: request.token, to: gateway, into: &actions)
        }
        gaps.promised.remove(gap)
        guard isOpen(gap), let index = entries.index(forKey: gap.user),
            let sender = stream(gap.key, of: gap.user)?.sender,
            let run = entries.values[index].mailbox.lose(
                gap.key, from: sender, LostNumbers(from: gap.from, upTo: gap.upTo), freed: &freed)
        else { return }
        let record: ReplicaRecord = noteLost(run, gap.key, from: sender, to: gap.user)
        logMark(record, slot: slot, into: &actions)
    }
}
