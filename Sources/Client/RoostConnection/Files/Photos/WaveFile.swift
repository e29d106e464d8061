/// A WAV file: a RIFF header, then chunks as in WebP. Field recorders add their position in chunks of their own.
enum WaveFile {
    private static let keptTypes: [String] = ["fmt ", "fact", "data"]

    static func cleaned(_ bytes: [UInt8]) -> [UInt8]? {
        var chunks: [UInt8] = Array("WAVE".utf8)
        var position: Int = 12
        while let claimed = bytes.number(at: position + 4, bytes: 4, isBigEndian: false) {
            let (isSound, rest): (Bool, Int) = (bytes.has("data", at: position), bytes.count - position - 8)
            // A recorder that was interrupted has not written the length.
            let length: Int = isSound && claimed == 0 ? rest : min(claimed, rest)
            if let type = keptTypes.first(where: { bytes.has($0, at: position) }) {
                chunks += WebPFile.chunk(type, Array(bytes[position + 8..<position + 8 + length]))
            }
            if isSound { return WebPFile.chunk("RIFF", chunks) }
            position += 8 + length + length % 2
        }
        return nil
    }
}
