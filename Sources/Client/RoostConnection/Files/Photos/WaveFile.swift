/// A WAV file: a RIFF header, then chunks as in WebP. Field recorders add their position in chunks of their own.
enum WaveFile {
    private static let keptTypes: [String] = ["fmt ", "fact", "data"]
    private static let chunksMax: Int = 1024

    /// A recorder that was interrupted leaves a wrong length, and nothing tells its sound from what follows.
    static func cleaned(_ bytes: [UInt8]) -> [UInt8]? {
        var chunks: [UInt8] = Array("WAVE".utf8)
        var (position, count, hasSound): (Int, Int, Bool) = (12, 0, false)
        while let length = bytes.number(at: position + 4, bytes: 4, isBigEndian: false) {
            guard count < chunksMax, position + 8 + length <= bytes.count else { return nil }
            if let type = keptTypes.first(where: { bytes.has($0, at: position) }) {
                chunks += WebPFile.chunk(type, Array(bytes[position + 8..<position + 8 + length]))
                if type == "data", length > 0 { hasSound = true }
            }
            position += 8 + length + length % 2
            count += 1
        }
        return hasSound ? WebPFile.chunk("RIFF", chunks) : nil
    }
}
