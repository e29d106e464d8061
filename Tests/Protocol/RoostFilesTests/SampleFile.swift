import RoostFiles

/// A file in memory, encrypted and decrypted chunk by chunk.
struct SampleFile {
    let bytes: [UInt8]
    let cipher: FileCipher

    /// A file with the bytes 0, 1 … 250, 0, 1 …
    init?(size: Int, key: [UInt8] = [UInt8](repeating: 7, count: 32)) {
        guard let layout = FileLayout(size: size), let key = FileKey(key) else { return nil }
        bytes = (0..<size).map { UInt8($0 % 251) }
        cipher = FileCipher(key: key, layout: layout)
    }

    var layout: FileLayout { cipher.layout }

    /// The encrypted chunks.
    func chunks() -> [[UInt8]] {
        (0..<layout.chunkCount).map { cipher.seal(Array(bytes[layout.plain(ofChunk: $0)]), chunk: $0) }
    }

    /// The file with this id from encrypted bytes.
    func opened(_ stored: [UInt8]) throws -> [UInt8] {
        guard stored.count == layout.storedSize else { throw FileDamage.wrongLength }
        return try (0..<layout.chunkCount).flatMap {
            try cipher.open(Array(stored[layout.stored(ofChunk: $0)]), chunk: $0)
        }
    }
}

/// Parses hexadecimal digits.
func bytes(_ digits: String) -> [UInt8] {
    let digits = digits.compactMap(\.hexDigitValue)
    return stride(from: 0, to: digits.count - 1, by: 2).map { UInt8(digits[$0] << 4 | digits[$0 + 1]) }
}
