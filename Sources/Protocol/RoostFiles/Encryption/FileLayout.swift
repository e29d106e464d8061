/// The places of a file's chunks in its encrypted bytes, which depend only on its length.
///
/// The file is padded with zeros, so that its encrypted length reveals little. Each chunk of 64 KiB is encrypted alone,
/// so that a reader can begin in the middle.
public struct FileLayout: Equatable, Sendable {
    /// The length of the file.
    public let size: Int
    /// The length with padding: at most 12 % more (Padmé, Nikitin and others 2019).
    public let paddedSize: Int
    /// The length of the encrypted bytes.
    public let storedSize: Int
    /// How many chunks the file has. An empty file has one.
    public let chunkCount: Int

    /// The length of a chunk before encryption. The last one may be shorter.
    public static let chunkBytes = 64 * 1024
    /// The length of the tag behind each chunk.
    public static let tagBytes = 16
    /// The maximum length of a file, 1 TiB. Nodes have a far lower limit; this one keeps sums within an `Int`.
    public static let sizeMax = 1 << 40

    /// The layout of a file of `size` bytes; `nil` if that is negative or beyond ``sizeMax``.
    public init?(size: Int) {
        guard (0...FileLayout.sizeMax).contains(size) else { return nil }
        self.size = size
        paddedSize = FileLayout.padded(size)
        chunkCount = max(1, (paddedSize + FileLayout.chunkBytes - 1) / FileLayout.chunkBytes)
        storedSize = paddedSize + chunkCount * FileLayout.tagBytes
    }

    /// The part of the padded file that a chunk holds.
    public func padded(ofChunk index: Int) -> Range<Int> {
        index * FileLayout.chunkBytes..<min((index + 1) * FileLayout.chunkBytes, paddedSize)
    }

    /// The part of the file that a chunk holds, without padding. It may be empty.
    public func plain(ofChunk index: Int) -> Range<Int> {
        padded(ofChunk: index).clamped(to: 0..<size)
    }

    /// The place of a chunk in the encrypted bytes.
    public func stored(ofChunk index: Int) -> Range<Int> {
        let padded = padded(ofChunk: index)
        return padded.lowerBound + index * FileLayout.tagBytes..<padded.upperBound + (index + 1) * FileLayout.tagBytes
    }

    /// The chunks that hold these encrypted bytes.
    public func chunks(ofStored range: Range<Int>) -> Range<Int> {
        let range: Range<Int> = range.clamped(to: 0..<storedSize)
        let chunkBytes: Int = FileLayout.chunkBytes + FileLayout.tagBytes
        guard !range.isEmpty else { return 0..<0 }
        return range.lowerBound / chunkBytes..<(range.upperBound - 1) / chunkBytes + 1
    }

    /// Keeps only the highest bits of a length, about as many as the length has digits.
    private static func padded(_ size: Int) -> Int {
        guard size >= 2 else { return size }
        let exponent = Int.bitWidth - 1 - size.leadingZeroBitCount
        let freeBits = exponent - (Int.bitWidth - exponent.leadingZeroBitCount)
        return ((size + (1 << freeBits) - 1) >> freeBits) << freeBits
    }
}
