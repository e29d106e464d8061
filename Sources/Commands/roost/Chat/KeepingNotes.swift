import RoostClient
import RoostOperator

/// Tells the person what finds no room on this device or in the backup, and how far another device's history is.
@MainActor
final class KeepingNotes {
    private let chat: ChatSession
    private var wasFull: Bool = false
    private var lacked: Bool = false
    /// The devices whose history was announced.
    private var begun: Set<RoostClient.Device.ID> = []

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
        for history in try await IncomingHistory.all(of: chat.client) {
            if history.hasEnded {
                try await history.dismiss(in: chat.client)
                chat.note("\(history.isWhole ? "all" : "not all") your chats have arrived. \(history.words)")
            } else if begun.insert(history.device).inserted {
                chat.note("your chats are on their way from device \(history.device): keep both open")
            }
        }
    }
}

extension KeptFiles {
    static let lastCopies: String =
        "The servers delete files after some time, so these may be the last copies. /export saves a conversation."

    static func lacking(_ count: Int) -> String {
        "Your backup lacks \(count) \(count == 1 ? "file" : "files"), which a recovery would not bring back. "
            + "If `roost recovery save` does not add them, ask the operators for more room."
    }
}

extension KeptFiles.Share {
    var words: String { "\(files) \(files == 1 ? "file" : "files"), \(ByteCount.text(bytes))" }
}

extension IncomingHistory {
    var words: String { "Messages: \(messages) of \(allMessages). Files: \(files) of \(allFiles)." }
}
