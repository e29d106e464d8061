import RoostAPI
import RoostCore
import RoostMessages

/// Forwards questions about mailboxes to the shards; those about one user always go to the same shard.
struct ShardMailboxes: MailboxService {
    let shards: [ShardShell]

    func ask(_ request: MailboxRequest) async -> MailboxAnswer {
        let shard = shards[SlotCount.standard.slot(of: request.user.text).shard(of: shards.count)]
        return await shard.loop.answer { shard.ask(request, answer: $0) }
    }
}
