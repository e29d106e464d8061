import Foundation
import GRDB
import RoostConnection
import RoostFiles

/// A conversation in a folder, for people: `chat.txt`, and its files in `files`. It is not encrypted, and leaves out
/// disappearing messages.
public struct ChatExport: Equatable, Sendable {
    private typealias Message = RoostClient.Message

    private static let pageSize: Int = 500
    private static let quotedMax: Int = 80

    /// The number of entries in the text.
    public private(set) var messages: Int = 0
    /// The number of saved files.
    public private(set) var files: Int = 0
    /// The number of files that are named in the text, but missing.
    public private(set) var lacking: Int = 0
    /// Whether the nodes stopped answering. They may have some of the missing files.
    public private(set) var wasOffline: Bool = false

    /// Makes the folder, which must not exist. Files come from this device's copies, and otherwise from the nodes.
    public static func write(_ conversation: String, of client: RoostClient, to folder: URL)
        async throws(RoostClient.Failure) -> ChatExport
    {
        do {
            return try await export(conversation, client, folder.absoluteURL)
        } catch let failure as RoostClient.Failure {
            throw failure
        } catch {
            let reason: String = error is TransferFailure ? "\(error)" : error.localizedDescription
            throw .transferFailed(reason: "cannot export to \(folder.path): \(reason)")
        }
    }

    private static func export(_ conversation: String, _ client: isolated RoostClient, _ folder: URL) async throws
        -> ChatExport
    {
        try FileManager.default.createDirectory(
            at: folder, withIntermediateDirectories: false, attributes: [.posixPermissions: 0o700])
        let text: FileHandle = FileHandle(
            fileDescriptor: try openPrivateFile(folder.appending(path: "chat.txt")), closeOnDealloc: true)
        let sql: String = "SELECT id FROM message WHERE conversation = ? AND lifetime = 0 ORDER BY time, id"
        var export: ChatExport = ChatExport()
        for (index, id) in try client.read({ try $0.numbers(sql, [conversation]) }).enumerated() {
            if index % pageSize == 0 { await Task.yield() }
            guard !Task.isCancelled else { throw RoostClient.Failure.cancelled }
            guard let message = try client.message(id) else { continue }
            var body: String = message.text
            if var file = try client.read({ try $0.file(of: id) }) {
                file.name = "\(id) \(LocalName(file.name))"
                let path: String? = try await export.save(file, in: folder.appending(path: "files"), client)
                body = path.map { "<files/\(URL(fileURLWithPath: $0).lastPathComponent)>" } ?? "<missing: \(body)>"
            }
            let quoted: Message? = try message.replyTo.flatMap { try client.message($0) }
            try text.write(contentsOf: Data(line(of: message, body, quoted, client).utf8))
            export.messages += 1
        }
        try text.synchronize()
        return export
    }

    private mutating func save(_ file: SharedFile, in folder: URL, _ client: isolated RoostClient) async throws
        -> String?
    {
        var path: String?
        do {
            path = try await FileKeeper.shelf(of: client).save(file, to: .folder(folder.path))
            if path == nil, !wasOffline { path = try await client.transfers().load(file, to: .folder(folder.path)) }
        } catch TransferFailure.interrupted, RoostClient.Failure.notLoggedIn {
            wasOffline = true
        } catch TransferFailure.gone, TransferFailure.damaged {
            // It counts as missing.
        }
        if path == nil { lacking += 1 } else { files += 1 }
        return path
    }

    private static func line(of message: Message, _ body: String, _ quoted: Message?, _ client: isolated RoostClient)
        -> String
    {
        var marks: [String] = []
        if let quoted, quoted.lifetimeSeconds == 0 {
            marks.append("answers \(AuthorName.of(quoted, in: client)): \(quoted.text.prefix(quotedMax))")
        }
        if message.isForwarded { marks.append("forwarded") }
        if message.isEdited { marks.append("edited") }
        if message.status == .waiting { marks.append("not sent") }
        if let failure = message.failure { marks.append("not delivered: \(failure)") }
        marks += message.reactions.sorted { $0.key < $1.key }.map { "\($0.value) \($0.key)" }
        let isWritten: Bool =
            switch message.body {
            case .text, .file: true
            default: false
            }
        let time: String = Date.ISO8601FormatStyle(dateTimeSeparator: .space, timeZone: .current).format(message.time)
        let head: String = isWritten ? "\(AuthorName.of(message, in: client)): " : "* "
        let words: String = head + body + marks.map { " [\($0)]" }.joined()
        // The bar keeps a further line from posing as a message.
        let lines: [String] = words.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).map { line in
            let shown: [Unicode.Scalar] = line.unicodeScalars.map {
                $0 == "\t" ? " " : $0.properties.generalCategory == .control ? "\u{FFFD}" : $0
            }
            return String(String.UnicodeScalarView(shown))
        }
        return "[\(time)] \(lines.joined(separator: "\n  | "))\n"
    }
}
