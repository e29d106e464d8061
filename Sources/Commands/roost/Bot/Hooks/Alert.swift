import Foundation

/// The text and the files of a request to a hook, in the forms that common tools send.
struct Alert {
    let text: String
    let files: [FormBody.Part]

    private static let filesMax: Int = 16

    /// Senders name their types at will: `curl -d` calls everything a form.
    init(_ sent: Data, contentType: String) throws {
        var body: Data = sent.starts(with: [0xEF, 0xBB, 0xBF]) ? sent.dropFirst(3) : sent
        // The older form of Slack's hooks.
        if body.starts(with: "payload=".utf8), body.count < 1 << 20,
            let field = try FormBody.fields(of: BotOptions.unicode(body, "the body")).first,
            JSONValue(parsing: field.content)?.fields != nil
        {
            body = field.content
        }
        if contentType.lowercased().hasPrefix("multipart/form-data") {
            let parts: [FormBody.Part] = try FormBody.parts(of: sent, contentType: contentType)
            files = parts.filter { $0.fileName != nil }
            text =
                Alert.lines(try parts.filter { $0.fileName == nil }.map { try BotOptions.unicode($0.content, $0.name) })
                ?? ""
        } else if let json = JSONValue(parsing: body), json.fields != nil {
            files = try Alert.files(in: json)
            text = try Alert.text(of: json) ?? (files.isEmpty ? BotOptions.unicode(body, "the body") : "")
        } else {
            files = []
            text = try BotOptions.unicode(body, "the body").trimmingCharacters(in: .newlines)
        }
        guard files.count <= Alert.filesMax else { throw BotRefusal.bad("an alert can have \(Alert.filesMax) files") }
        guard text.contains(where: { !$0.isWhitespace }) || !files.isEmpty else {
            throw BotRefusal.bad("the alert is empty: send its text as the body")
        }
    }

    private static func text(of json: JSONValue) -> String? {
        let attachments: [String?] = (json["attachments"]?.list ?? []).map(attachment)
        if let text = lines([json["text"]?.text]) { return lines([text] + attachments) }
        if let message = lines([json["message"]?.text]) { return lines([json["title"]?.text, message]) }
        return lines((json["alerts"]?.list ?? []).map(alert), separator: "\n\n") ?? lines(attachments)
    }

    /// One of Alertmanager: `[FIRING] DiskFull`, then its annotations and its other labels.
    private static func alert(_ alert: JSONValue) -> String? {
        func pairs(_ name: String) -> [(key: String, value: String)] {
            (alert[name]?.fields ?? [:]).compactMapValues(\.text).sorted { $0.key < $1.key }
        }
        let title: [String?] = [
            alert["status"]?.text.map { "[\($0.uppercased())]" }, alert["labels"]?["alertname"]?.text,
        ]
        let labels: [String] = pairs("labels").filter { $0.key != "alertname" }.map { "\($0.key)=\($0.value)" }
        let notes: [String] = pairs("annotations").filter { $0.key != "summary" }.map { "\($0.key): \($0.value)" }
        return lines(
            [lines(title, separator: " "), alert["annotations"]?["summary"]?.text] + notes
                + [lines(labels, separator: ", ")])
    }

    /// One of Slack.
    private static func attachment(_ attachment: JSONValue) -> String? {
        let fields: [String?] = (attachment["fields"]?.list ?? []).map {
            lines([$0["title"]?.text, $0["value"]?.text], separator: ": ")
        }
        return lines(["pretext", "title", "text"].map { attachment[$0]?.text } + fields) ?? attachment["fallback"]?.text
    }

    /// Those of Apprise.
    private static func files(in json: JSONValue) throws -> [FormBody.Part] {
        let attached: [JSONValue] = (json["attachments"]?.list ?? []).filter { $0["base64"] != nil }
        return try attached.map { (file: JSONValue) -> FormBody.Part in
            guard let content = file["base64"]?.text.flatMap({ Data(base64Encoded: $0) }) else {
                throw BotRefusal.bad("the base64 of an attachment is damaged")
            }
            return FormBody.Part(name: "file", fileName: file["filename"]?.text, content: content)
        }
    }

    private static func lines(_ parts: [String?], separator: String = "\n") -> String? {
        let present: [String] = parts.compactMap { $0 }.filter { !$0.isEmpty }
        return present.isEmpty ? nil : present.joined(separator: separator)
    }
}
