import GRDB

/// The changes and lines that `roost listen` has not printed, and that no unread mark keeps for it.
package enum ListenerUpdates {
    package static func keep(on client: isolated RoostClient) throws(RoostClient.Failure) {
        try client.read { try UpdateLog($0).add(.listener) }
    }

    package static func page(after id: Int64, of client: isolated RoostClient) throws(RoostClient.Failure) -> [Update] {
        try client.read { try UpdateLog($0).updates(of: .listener, after: id, limit: 200) }
    }

    /// The message was printed in this state. A later change still waits.
    package static func forget(_ printed: RoostClient.Message, of client: isolated RoostClient) throws {
        try client.read { (history: History) in
            let log: UpdateLog = UpdateLog(history)
            try log.remove(.message, of: printed.id, for: .listener)
            guard try history.message(printed.id)?.looksLike(printed) == true else { return }
            try log.remove(.changed, of: printed.id, for: .listener)
        }
    }

    /// A person has had the lines in the chat, which also reads the messages.
    package static func forgetLines(of client: isolated RoostClient) throws(RoostClient.Failure) {
        try client.read { (history: History) in
            let log: UpdateLog = UpdateLog(history)
            guard try log.readers().contains(.listener) else { return }
            try log.remove(of: .listener, where: "json = ?", [try History.json(Update.Kind.message)])
        }
    }
}
