import RoostConnection
import RoostFiles

extension RoostClient.File {
    /// The name without folders and control characters. The file is saved under it.
    public var safeName: String { LocalName(name).description }

    /// The wave form as text of at most `columns` characters, such as `▁▃▇▅▂`.
    public func waveformText(columns: Int) -> String {
        SharedFile.Voice(milliseconds: 0, waveform: waveform).bars(columns: max(0, columns))
    }

    /// The media type by the ending of a name; empty if unknown. Other apps show pictures and play sounds by it.
    static func mediaType(of name: String) -> String {
        let ending = name.split(separator: ".").last.map { $0.lowercased() } ?? ""
        return [
            "jpg": "image/jpeg", "jpeg": "image/jpeg", "png": "image/png", "gif": "image/gif", "webp": "image/webp",
            "mp4": "video/mp4", "webm": "video/webm", "mp3": "audio/mpeg", "ogg": "audio/ogg", "opus": "audio/ogg",
            "m4a": "audio/mp4", "wav": "audio/wav", "pdf": "application/pdf", "txt": "text/plain",
        ][ending] ?? ""
    }
}
