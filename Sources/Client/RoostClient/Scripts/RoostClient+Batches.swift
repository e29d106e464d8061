import Foundation
import GRDB
import RoostConnection
import RoostCore
import RoostDevice
import RoostEncryption

extension RoostClient {
    /// One recipient who takes nothing must leave room for the others.
    private static let (batchMessagesMax, batchFilesMax) = (1000, 64)

    /// Queues a batch. `copies` are its files, synced. After ``Failure/outboxFull``, try again later.
    /// It is meant for whoever had the recipient's name `age` seconds ago.
    package func submit(_ batch: Batch, named name: String, copies: [URL], age: TimeInterval) throws(Failure) {
        let address = try RoostClient.address(batch.recipient)
        let target = try conversation(address.text)
        do throws(Failure) {
            try step { step in
                guard try step.history.batch(name) == nil else { return }
                let waiting = try step.history.numbers(
                    "SELECT count(*) FROM outbox WHERE conversation = ?", [target.id])
                guard Int(waiting.first ?? 0) < Self.batchMessagesMax else { throw Failure.outboxFull }
                if !copies.isEmpty {
                    let uploads = try step.history.fileExchange().outgoing
                    guard uploads.count + copies.count <= FileExchange.waitingMax,
                        uploads.count(where: { $0.to == target.id }) < Self.batchFilesMax
                    else { throw Failure.outboxFull }
                }
                let writtenAt: Int64 = try step.history.nodeTime - Int64(max(age, 0) * 1000)
                try WritingTimes(step.history).note(max(writtenAt, 1), for: target.id)
                var reply: Message.ID?
                switch batch.link {
                case .reaction(let id): return try BatchReaction(step.history).write(batch, to: id, named: name)
                case .reply(let id): reply = try BatchReaction(step.history).target(id, of: batch)
                case nil: break
                }
                var record = History.BatchRecord(count: copies.count + (batch.text == nil ? 0 : 1), messages: [])
                if let text = batch.text, let message = try post(.text(text), to: address, replyingTo: reply, in: step)
                {
                    record.messages = [message.id]
                }
                for (path, copy) in zip(batch.files, copies) {
                    _ = try enqueue(
                        copy: copy, of: path, isCleaned: batch.removesMetadata,
                        as: .message(mediaType: "", preview: Data()), to: target, batch: name, in: step)
                }
                try step.history.setBatch(record, named: name)
            }
        } catch {
            removeUnusedCopies()
            throw error
        }
    }

    /// The batches that were submitted and are not forgotten, each with its end if it has one.
    package func batches() throws(Failure) -> [String: Batch.End?] {
        try read { history in
            let records = try history.batches()
            guard !records.isEmpty else { return [:] }
            let uploading = Set(try history.fileExchange().outgoing.compactMap { $0.copy?.batch })
            var ends: [String: Batch.End?] = [:]
            for (name, record) in records {
                let isOpen =
                    try uploading.contains(name) || !BatchReaction(history).waiting(of: record).isEmpty
                    || record.messages.contains { try history.message($0)?.status == .waiting }
                ends.updateValue(isOpen ? nil : try end(of: record, named: name, in: history), forKey: name)
            }
            return ends
        }
    }

    /// Fails what is not sent of a batch, so that it never leaves. Does nothing if a message is encrypted and not
    /// confirmed: it may have arrived, and it has a number in its stream.
    package func withdrawBatch(_ name: String, reason: String) throws(Failure) {
        try step { step in
            let history = step.history
            var waiting: [OutboxEntry] = try history.batch(name).map(BatchReaction(history).waiting) ?? []
            guard waiting.allSatisfy({ $0.origin == nil }) else { return }
            for id in try history.batch(name)?.messages ?? [] {
                guard try history.outbox(where: "message = ? AND hash IS NOT NULL", [id]).isEmpty else { return }
                waiting += try history.outbox(where: "message = ?", [id])
            }
            let uploads = try history.fileExchange().outgoing.filter { $0.copy?.batch == name }
            try Withdrawal(entries: waiting, uploads: uploads).fail(reason: reason, on: self, in: step)
        }
    }

    /// Stops watching a batch. Its failures appear in ``failedSends()``, except those of an end that was passed on.
    package func forgetBatch(_ name: String, told end: Batch.End?) throws(Failure) {
        try read { history in
            try history.acknowledge(end?.failures ?? [])
            try history.setBatch(nil, named: name)
        }
    }

    /// Keeps the failure of a batch whose script has gone, for ``failedSends()``.
    package func keepFailure(of batch: Batch?, reason: String) throws(Failure) {
        let text = batch?.text.map { [FailedSend.excerpt($0)] } ?? []
        let subject = batch.map { (text + $0.files).joined(separator: ", ") } ?? "a message"
        let failure = FailedSend(
            subject, to: batch?.recipient ?? "its recipient", reason: reason, batch: nil, hadEvent: false)
        try read { try $0.keep(failure) }
    }

    /// How many messages wait to be sent again after a restore.
    package var repeatCount: Int { machine?.encryption.repeatCount ?? 0 }

    /// Whether a file of a script waits for its upload.
    package func hasBatchUploads() throws(Failure) -> Bool {
        try read { try $0.fileExchange() }.outgoing.contains { $0.copy?.batch != nil }
    }

    private func end(of record: History.BatchRecord, named name: String, in history: History) throws -> Batch.End {
        let failures = try history.failedSends().filter {
            $0.batch == name || $0.message.map(record.messages.contains) == true
        }
        var reasons = failures.map { record.count == 1 ? $0.reason : "\($0.subject): \($0.reason)" }
        if reasons.isEmpty, record.messages.count < record.count { reasons = ["it was cancelled in the chat"] }
        reasons += try BatchReaction(history).failures(of: record)
        let sent = record.messages.count - failures.count { $0.message != nil }
        if !reasons.isEmpty, sent > 0 { reasons.append("the rest was sent") }
        let reason: String? = reasons.isEmpty ? nil : reasons.joined(separator: "; ")
        return Batch.End(reason: reason, messages: record.messages, failures: failures)
    }
}

extension RoostClient.Failure {
    static let tooLong = RoostClient.Failure.invalid(
        reason: "message too long: the limit is 50 KiB, in which each line break, tab, quote and backslash counts "
            + "twice, and other control characters six times. Send it as a file")
}
