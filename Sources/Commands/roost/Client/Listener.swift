import Foundation
import RoostClient

/// Prints what arrives for `roost listen`.
struct Listener {
    let client: RoostClient
    let isJSON: Bool
    /// Where files are saved; `nil` for nowhere.
    let folder: URL?
    var messagesLeft: Int
    /// The messages that were last printed from the history. Their events may still come.
    var printed: Set<RoostClient.Message.ID> = []
    var downloads: Set<RoostClient.Message.ID> = []

    private var isDone: Bool { messagesLeft == 0 && downloads.isEmpty }

    mutating func run() async throws {
        guard await client.state != .needsLink else { throw ChatFailure.notLinked }
        for notice in try await client.notices() { Output.warning("\(notice)") }
        try await printUnread()
        guard !isDone else { return }
        for await event in client.events {
            try await handle(event)
            if isDone { return }
        }
    }

    private mutating func handle(_ event: RoostClient.Event) async throws {
        switch event {
        case .message(let message):
            if !message.isOwn, printed.remove(message.id) == nil { try await receive(message) }
        case .changed(let message): try await write("changed", message)
        case .overflow: try await printUnread()
        case .transfer(let transfer):
            guard case .download(let id) = transfer.id else { return }
            if transfer.hasEnded { downloads.remove(id) }
            if isJSON, case .saved(let url) = transfer.state, let message = try await client.message(id) {
                try MessageJSON("saved", message, path: url.path).print()
            } else if let text = transfer.sentence {
                Output.warning(text)
            }
        case .notice(let notice): Output.warning("\(notice)")
        case .request(let sender, _): Output.warning("\(sender) has sent a request: see /requests in roost chat")
        case .connection(.stopped): try await client.failIfStopped()
        case .connection(.catchingUp), .connection(.connecting): break
        case .connection(let connection): Output.warning(connection.words)
        case .state(.needsLink): throw ChatFailure.notLinked
        default: break
        }
    }

    private mutating func printUnread() async throws {
        printed = []
        while messagesLeft > 0, case let unread = try await client.unreadMessages(), !unread.isEmpty {
            for message in unread {
                try await receive(message)
                if message.body != .waiting { printed.insert(message.id) }
            }
        }
    }

    private mutating func receive(_ message: RoostClient.Message) async throws {
        guard messagesLeft > 0 else { return }
        // A message that cannot be decrypted yet comes again.
        if message.body != .waiting {
            try await write("message", message)
            messagesLeft -= 1
        }
        if let folder, case .file = message.body {
            do {
                try await client.saveFile(of: message.id, to: folder)
                downloads.insert(message.id)
            } catch {
                Output.warning("[\(message.id)] was not saved: \(error)")
            }
        }
        try await client.markRead(message.conversation, upTo: message.id)
    }

    private func write(_ event: String, _ message: RoostClient.Message) async throws {
        guard !isJSON else { return try MessageJSON(event, message).print() }
        Output.line(try await ShownMessage(message, of: client).plainText)
    }
}
