import RoostConnection
import RoostFiles
import RoostOperator

/// Describes files in a few words.
enum FileText {
    /// A file as both sides see it, such as `photo.jpg, 2.0 MiB`.
    static func text(_ reference: FileReference) -> String {
        guard let voice = reference.voice else { return "\(name(reference)), \(ByteCount.text(reference.layout.size))" }
        let seconds = voice.milliseconds / 1000
        return "voice message, \(seconds / 60):\(seconds % 60 < 10 ? "0" : "")\(seconds % 60)"
    }

    /// A file that has arrived, with the wave form of a voice message.
    static func shown(_ reference: FileReference) -> String {
        let bars = reference.voice.map { $0.bars(columns: 16) } ?? ""
        return text(reference) + (bars.isEmpty ? "" : " \(bars)")
    }

    /// The name under which a file would be saved.
    static func name(_ reference: FileReference) -> String {
        LocalName(reference.name).description
    }

    /// What the user should know, in one sentence.
    static func text(_ notice: FileExchange.Notice) -> String {
        switch notice {
        case .saved(let file, let path): return "[\(file.number)] is saved as \(path)"
        case .notSaved(let file, let failure):
            if failure == .gone, let sending = file.sending {
                return "the servers no longer have \(name(file.reference)): you sent it from \(sending.upload.path)"
            }
            return "[\(file.number)] \(name(file.reference)) was not saved: \(failure)"
        case .asked(let file):
            return "the servers no longer have \(name(file.reference)): \(file.author) is asked to send it again, "
                + "and it is saved when it comes"
        case .lost(let file): return "\(file.author) no longer has \(name(file.reference))"
        case .notSent(let file, let failure): return "\(file.name) was not sent: \(failure)"
        case .sendingAgain(let file): return "sending \(file.name) to the servers again, for \(file.to)"
        }
    }

    /// The media type by the ending of a name; empty if unknown. Other apps show pictures and play sounds by it.
    static func mediaType(of name: String) -> String {
        let ending = name.split(separator: ".").last.map { $0.lowercased() } ?? ""
        return [
            "jpg": "image/jpeg", "jpeg": "image/jpeg", "png": "image/png", "gif": "image/gif", "webp": "image/webp",
            "mp4": "video/mp4", "webm": "video/webm", "mp3": "audio/mpeg", "ogg": "audio/ogg", "opus": "audio/ogg",
            "wav": "audio/wav", "pdf": "application/pdf", "txt": "text/plain",
        ][ending] ?? ""
    }
}
