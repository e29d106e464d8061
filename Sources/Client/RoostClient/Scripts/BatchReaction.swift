import GRDB
import RoostEncryption

/// The reaction of a batch. It makes no message, so the outbox and the notices tell how far it is.
struct BatchReaction {
    private let history: History

    init(_ history: History) { self.history = history }

    /// A script that mixes up its numbers must not answer somebody else.
    func target(_ id: RoostClient.Message.ID, of batch: Batch) throws -> RoostClient.Message.ID {
        guard try history.message(id)?.conversation == batch.recipient else {
            throw RoostClient.Failure.invalid(
                reason: "the conversation with \(batch.recipient) has no message \(id): it may have disappeared")
        }
        return id
    }

    func write(_ batch: Batch, to id: RoostClient.Message.ID, named name: String) throws {
        try history.write(change: .reaction(.pending, batch.text ?? ""), of: try target(id, of: batch)) { _ in false }
        try history.dismissNotices { if case .changeFailed(id, _) = $0 { true } else { false } }
        try history.setBatch(History.BatchRecord(count: 0, messages: [], reactionTo: id), named: name)
    }

    func waiting(of record: History.BatchRecord) throws -> [OutboxEntry] {
        try history.outbox(where: "target = ? AND message IS NULL", [record.reactionTo]).filter {
            if case .reaction = $0.content { true } else { false }
        }
    }

    func failures(of record: History.BatchRecord) throws -> [String] {
        guard let id = record.reactionTo else { return [] }
        if let failure = try history.message(id)?.failure { return ["its message was not sent: \(failure)"] }
        return try history.notices().compactMap { if case .changeFailed(id, let reason) = $0 { reason } else { nil } }
    }
}
