import RoostClient
import RoostOperator

/// Tells the person what finds no room on this device or in the backup, and how a transfer of the history ends.
@MainActor
final class KeepingNotes {
    private let chat: ChatSession
    private var wasFull: Bool = false
    private var lacked: Bool = false
    /// What was said of the transfers that have not ended.
    private var told: Set<String> = []

    init(_ chat: ChatSession) { self.chat = chat }

    /// The library has no events for these.
    func run() async throws {
        while true {
            try await Task.sleep(for: .milliseconds(500))
            do {
                if !chat.isQuitting { try await look() }
            } catch {
                // The client tells of a database that does not work, and the chat goes on.
            }
        }
    }

    private func look() async throws {
        let kept: KeptFiles = KeptFiles(of: chat.client)
        let (waiting, lacking): (Int, Int) = (await kept.waitingForRoom(), try await kept.lackingInBackup())
        if waiting > 0, !wasFull {
            chat.note("this device has no room for more files, and the servers delete them after some time: /storage")
        }
        if lacking > 0, !lacked { chat.note(KeptFiles.lacking(lacking)) }
        (wasFull, lacked) = (waiting > 0, lacking > 0)
        for history in try await HistoryTransfer.all(of: chat.client) {
            if history.hasEnded {
                let ending: String = try await self.ending(of: history)
                try await history.dismiss(in: chat.client)
                told.subtract([history.way, history.words])
                chat.note(ending)
            } else if history.needsRoom, history.isOutgoing {
                if told.insert(history.words).inserted { chat.note("the other device is full. \(history.words)") }
            } else if told.insert(history.way).inserted {
                chat.note("your chats are on their way \(history.way): keep both open. /status shows how far they are")
            }
        }
    }

    /// It may have ended long ago, in another command.
    private func ending(of history: HistoryTransfer) async throws -> String {
        if history.isOutgoing, history.isWhole {
            let devices: [RoostClient.Device] = try await chat.client.devices()
            guard devices.contains(where: { $0.id == history.device && $0.isInUse }) else {
                return "device \(history.device) has taken your chats, but is logged out now"
            }
        }
        return "\(history.isWhole ? "all" : "not all") your chats have arrived. \(history.words)"
    }
}

extension RoostClient.Device {
    /// A device stays linked when the nodes remove it as idle, or when a restore loses its login.
    var isInUse: Bool { isLinked && addedAt != nil }
}

extension KeptFiles {
    static let lastCopies: String =
        "The servers delete files after some time, so these may be the last copies. /export saves a conversation."

    static func lacking(_ count: Int) -> String {
        "Your backup lacks \(count) \(count == 1 ? "file" : "files") that can still be saved, "
            + "which a recovery would not bring back. "
            + "If `roost recovery save` does not add them, ask the operators for more room."
    }
}

extension KeptFiles.Share {
    var words: String { "\(files) \(files == 1 ? "file" : "files"), \(ByteCount.text(bytes))" }
}

extension HistoryTransfer {
    var way: String { "\(isOutgoing ? "to" : "from") device \(device)" }

    var words: String {
        "Messages: \(messages) of \(allMessages). Files: \(files) of \(allFiles)."
            + (deleted == 0 ? "" : " Left out, because they were deleted \(isOutgoing ? "there" : "here"): \(deleted).")
    }
}
