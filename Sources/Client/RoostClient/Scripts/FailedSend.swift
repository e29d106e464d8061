import Foundation

extension RoostClient {
    /// A text, a file or a change that this device had accepted, and that has not reached its readers. Also
    /// a message of another own device that a restore has lost.
    public struct FailedSend: Identifiable, Codable, Equatable, Sendable, CustomStringConvertible {
        /// Names the failure.
        public let id: String
        /// The name of the file, or a few words about the message.
        public let subject: String
        /// The other person's name, or the group's id.
        public let conversation: String
        /// Why it has failed.
        public let reason: String
        /// Its entry in the history. A file whose upload has failed has none.
        public let message: Message.ID?
        let batch: String?
        /// Whether an event has told of it.
        package let hadEvent: Bool

        /// What happened.
        public var description: String { "\(subject) has not reached \(conversation): \(reason)" }

        init(_ subject: String, to conversation: String, reason: String, batch: String?, hadEvent: Bool) {
            id = UUID().uuidString
            self.subject = subject
            self.conversation = conversation
            self.reason = reason
            message = nil
            self.batch = batch
            self.hadEvent = hadEvent
        }

        init(_ failed: Message) {
            id = "\(failed.id)"
            subject = failed.body == .deleted ? "message #\(failed.id)" : "#\(failed.id) \(Self.excerpt(failed.text))"
            conversation = failed.conversation
            reason = failed.failure ?? failed.loss?.description ?? "it has expired"
            message = failed.id
            batch = nil
            hadEvent = true
        }

        static func excerpt(_ text: String) -> String {
            let start = text.unicodeScalars.prefix(40).prefix { $0 != "\n" && $0 != "\r" }
            return "“\(String(start))\(start.endIndex == text.endIndex ? "" : "…")”"
        }
    }

    /// What has failed and is not acknowledged, also from before a restart. Show it at the start.
    public func failedSends() throws(Failure) -> [FailedSend] {
        try read { history in
            // The script that waits for a batch is told of its failures.
            let batches = try history.batches()
            let awaited = Set(batches.values.flatMap(\.messages))
            return try history.failedSends().filter {
                $0.batch.flatMap { batches[$0] } == nil && $0.message.map(awaited.contains) != true
            }
        }
    }

    /// The person has seen these failures.
    public func acknowledge(_ failures: [FailedSend]) throws(Failure) {
        try read { try $0.acknowledge(failures) }
    }

    /// The notices that no earlier call has returned. They stay until they are dismissed.
    package func takeNewNotices() throws(Failure) -> [Notice] {
        let new = try read { try $0.takeNewNotices() }
        return try notices().filter(new.contains)
    }
}
