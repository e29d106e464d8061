import Foundation
import RoostClient

/// Puts alerts into the spool, as `roost send` does. They are safe there without a node, with their files.
struct Hooks: Sendable {
    let chats: BotChats
    let spool: Spool
    let files: BotFiles

    func take(_ body: Data, contentType: String, for hook: BotSecrets.Hook) async throws {
        _ = try await chats.conversation("\(hook.chat)")
        try await chats.checkWritable(hook.conversation)
        let alert: Alert = try Alert(body, contentType: contentType)
        var (text, attached): (String, [FormBody.Part]) = (alert.text, alert.files)
        do {
            // The conversation's lifetime is added later.
            try Batch.checkLength(of: text, room: 200)
        } catch {
            attached.insert(FormBody.Part(name: "text", fileName: "alert.txt", content: Data(text.utf8)), at: 0)
            text = String(text.unicodeScalars.prefix(200)) + "…"
        }
        try await files.withCopies(of: attached) { (urls: [URL]) in
            let batch: Batch = try Batch(
                to: hook.conversation, text: text.isEmpty ? nil : text, files: urls.map(\.path), removesMetadata: false)
            try spool.add(batch, files: urls.map { Array($0.path.utf8) }, isForPerson: true).lock.release()
        }
    }
}
