import NIOCore
import RoostCore
import RoostMessages
import RoostOverview
import RoostTransport

/// Finds a node's fullest mailboxes. It takes each shard's loop for about a millisecond at a time.
struct MailboxSweep: Sendable {
    private static let portion = TimeSpan.milliseconds(1)

    private(set) var found = Waiting()
    /// The time that the shards have spent on it.
    private(set) var work = TimeSpan.seconds(0)
    private var slot: Int = 0

    static func run(over shards: [ShardShell], slots: Int) async throws -> MailboxSweep {
        var sweep = MailboxSweep()
        for shard in shards {
            sweep.slot = 0
            while sweep.slot < slots {
                sweep = try await shard.loop.submit { [sweep] in sweep.advanced(in: shard, slots: slots) }.get()
                try await Task.sleep(for: .milliseconds(20))
            }
        }
        return sweep
    }

    private func advanced(in shard: ShardShell, slots: Int) -> MailboxSweep {
        var sweep: MailboxSweep = self
        let start: Instant = .now
        while sweep.slot < slots {
            let slot = Slot(sweep.slot)
            sweep.slot += 1
            guard slot.shard(of: shard.siblings.count) == shard.shard else { continue }
            for size in shard.fullestMailboxes(in: slot) where sweep.found.wouldChange(size.messages, size.oldestSentAt)
            {
                sweep.found.add(
                    Waiting.Mailbox(
                        user: size.user.text, messages: size.messages, bytes: size.bytes, oldestAtMs: size.oldestSentAt)
                )
            }
            if Instant.now.since(start) >= Self.portion { break }
        }
        sweep.work.nanoseconds += Instant.now.since(start).nanoseconds
        return sweep
    }
}
