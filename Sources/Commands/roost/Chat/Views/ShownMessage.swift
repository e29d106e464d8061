import Foundation
import RoostClient
import RoostCore
import RoostOperator

/// A message with all that is needed to show it in one line.
struct ShownMessage {
    var message: RoostClient.Message
    /// The message that it answers.
    var quoted: RoostClient.Message?
    /// The name of the other person or of the group.
    private let title: String
    private let author: String
    private var quotedAuthor: String = ""

    private static let quoteLengthMax = 40

    init(_ message: RoostClient.Message, of client: RoostClient) async throws {
        self.message = message
        title = try await client.conversation(message.conversation).title
        author = await AuthorName.of(message, in: client)
        if let id = message.replyTo { quoted = try await client.message(id) }
        if let quoted { quotedAuthor = await AuthorName.of(quoted, in: client) }
    }

    /// The line for scripts.
    var plainText: String {
        let text: String = self.text(quoting: quoted?.author ?? "")
        if isNews { return "* \(title): \(text)" }
        guard message.isOwn else { return "\(message.author)\(place)> \(text)" }
        if let failure = message.failure {
            return "! not \(message.loss == nil ? "sent" : "delivered") to \(title): \(text) (\(failure))\(advice)"
        }
        return "\(message.isFromThisDevice ? "#\(message.id)" : "elsewhere") \(mark) \(title)< \(text)"
    }

    /// The line for people, with the time and the number by which commands name the message.
    var fullText: String {
        let text: String = self.text(quoting: quotedAuthor)
        if isNews { return "\(message.time.words) * \(title): \(text)" }
        let head = "\(message.time.words) #\(message.id)"
        guard message.isOwn else { return "\(head) \(author)\(place): \(text)" }
        return "\(head) → \(title): \(text)  \(mark)\(message.isFromThisDevice ? "" : "  (from another device)")"
    }

    /// Whether the line is news of a conversation, which nobody has written.
    private var isNews: Bool {
        if case .groupChanged = message.body { return true }
        return message.author.hasPrefix("~")
            || [.changeLost, .notSentAgain, .blocked, .groupGone].contains { $0 == message.note }
    }

    private var place: String { message.conversation.hasPrefix("~") ? "@\(title)" : "" }

    private var mark: String {
        switch message.status {
        case nil: ""
        case .waiting: "…"
        case .sent: "✓"
        case .delivered: "✓✓"
        case .read: "✓✓ read"
        case .expired: "expired undelivered"
        case .failed: "✗ \(message.loss == nil ? "" : "not delivered: ")\(message.failure ?? "")\(advice)"
        }
    }

    private var advice: String {
        if message.loss == nil || message.body == .deleted { return "" }
        return message.body == .erased
            ? ". To repeat it: /erase in that conversation" : ". To send it again: /again #\(message.id)"
    }

    private func text(quoting quotedAuthor: String) -> String {
        var parts: [String] = []
        if message.isForwarded { parts.append("(forwarded)") }
        if let quoted {
            let more = quoted.text.count > Self.quoteLengthMax ? "…" : ""
            parts.append("(re \(quotedAuthor): “\(quoted.text.prefix(Self.quoteLengthMax))\(more)”)")
        }
        if message.isEdited { parts.append("(edited)") }
        if message.note == .notFromAdmin { parts.append("(not an admin, though only admins may write here)") }
        parts.append(body)
        if !message.isEncrypted, message.body != .unknown { parts.append("(not encrypted)") }
        parts += message.reactions.sorted { $0.key < $1.key }.map { "[\($0.value) \($0.key)]" }
        // The views escape all other control characters.
        let line = parts.joined(separator: " ").withShortCharacters
        return line.map { $0.isNewline ? " ↵ " : $0 == "\t" ? " " : String($0) }.joined()
    }

    private var body: String {
        switch message.body {
        case .text, .groupChanged: message.poll?.words ?? message.text
        case .file(let file): "[\(message.id)] \(Self.text(of: file))"
        case .lifetimeChanged(let seconds) where seconds > 0: "(new messages disappear after \(Lifetime.text(seconds)))"
        case .unknown where message.note == nil && message.isEncrypted:
            "(made by a newer app: ask for it again, or update roost)"
        default: "(\(message.text))"
        }
    }

    private static func text(of file: RoostClient.File) -> String {
        guard let milliseconds = file.voiceMilliseconds else { return "\(file.safeName), \(ByteCount.text(file.size))" }
        let length = String(format: "%d:%02d", milliseconds / 60_000, milliseconds / 1000 % 60)
        return "voice message, \(length) \(file.waveformText(columns: 16))"
    }
}
