/// Older entries of a device chain, which never change again. It is the value of a register of its own, such as
/// `alice/keysab` for page 1, so that the register with a user's keys stays small.
public struct ChainPage: Equatable, Sendable {
    /// The number of entries of a page.
    public static let entryCount = 64

    /// Counts the chains of the account, see ``PublishedKeys/chain``.
    public let chain: UInt64
    /// The entries.
    public let entries: [ChainEntry]

    /// Creates a page with ``entryCount`` entries.
    public init(chain: UInt64, entries: [ChainEntry]) {
        precondition(entries.count == ChainPage.entryCount, "a page of \(entries.count) entries")
        self.chain = chain
        self.entries = entries
    }

    private static let formatVersion: UInt8 = 1

    /// The page's binary form.
    public func encode() -> [UInt8] {
        var writer = ByteWriter(capacity: 16 + entries.count * ChainEntry.byteCount)
        writer.write(ChainPage.formatVersion)
        writer.writeCounter(chain)
        for entry in entries { writer.writeRaw(entry.bytes) }
        return writer.bytes
    }

    /// Decodes the output of ``encode()``.
    public init(decoding bytes: [UInt8]) throws(ByteReaderError) {
        var reader = ByteReader(bytes)
        guard try reader.readByte() == ChainPage.formatVersion else { throw .invalidValue(field: "page version") }
        chain = try reader.readCounter()
        var entries: [ChainEntry] = []
        for _ in 0..<ChainPage.entryCount { entries.append(try reader.readChainEntry()) }
        self.entries = entries
        try reader.finish()
    }
}

extension ByteReader {
    /// Reads an entry of a device chain.
    mutating func readChainEntry() throws(ByteReaderError) -> ChainEntry {
        guard let entry = ChainEntry(try readRaw(ChainEntry.byteCount)) else {
            throw .invalidValue(field: "chain entry")
        }
        return entry
    }
}

extension Address {
    /// The register with a page of a user's device chain: `keysaa`, `keysab` and so on.
    public func chainPage(_ index: Int) -> Address {
        precondition((0..<Limits.chainEntriesMax / ChainPage.entryCount).contains(index), "no page \(index)")
        let letters = [index / 26, index % 26].map { UInt8(ascii: "a") + UInt8($0) }
        return part(PublishedKeys.part + String(decoding: letters, as: UTF8.self))
    }
}
