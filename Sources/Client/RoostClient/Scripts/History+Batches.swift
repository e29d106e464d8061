/// What has become of the batches that scripts wait for.
extension History {
    struct BatchRecord: Codable {
        /// How many messages the batch makes.
        let count: Int
        /// Those that exist. A file gets its message after its upload.
        var messages: [Message.ID]
        var reactionTo: Message.ID?
    }

    func batches() throws -> [String: BatchRecord] {
        var records: [String: BatchRecord] = [:]
        for name in try settings("batch") { records[name] = try batch(name) }
        return records
    }

    func batch(_ name: String) throws -> BatchRecord? { try value(BatchRecord.self, named: "batch \(name)") }

    func setBatch(_ record: BatchRecord?, named name: String) throws { try setValue(record, named: "batch \(name)") }

    func add(_ message: Message.ID, toBatch name: String) throws {
        guard var record = try batch(name) else { return }
        record.messages.append(message)
        try setBatch(record, named: name)
    }

    /// A message was taken back before it left. One that is merely gone from the history may have been sent.
    func removeFromBatch(_ message: Message.ID) throws {
        for (name, record) in try batches() where record.messages.contains(message) {
            try setBatch(
                BatchRecord(count: record.count, messages: record.messages.filter { $0 != message }), named: name)
        }
    }
}
