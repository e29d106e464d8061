import RoostCore
import RoostServerCore

/// The head of an ``AccountBundle``: what a node must know of an idle account without reading it.
public struct BundleHead: Equatable, Sendable {
    /// The part that stays in memory.
    package struct Summary: Equatable, Sendable {
        /// The account's term in the digest of its slot.
        package var digest: UInt64 = 0
        /// A digest of everything that a copy would bring, also of promises and deletions.
        package var fullDigest: UInt64 = 0
        package var messages: UInt32 = 0
        package var messageBytes: UInt32 = 0
        /// When the first message expires.
        package var expiry: MessageExpiry = .never
        package var addresses: UInt16 = 0
        /// Whether it is a user's account that is not deleted.
        package var isAccount: Bool = false

        package init(digest: UInt64, fullDigest: UInt64) { (self.digest, self.fullDigest) = (digest, fullDigest) }
    }

    /// The user, group or claim.
    public let whole: Address
    package let summary: Summary
    /// The records with the bodies that are not inside the bundle.
    public let references: [LogLocation]

    package init(whole: Address, summary: Summary, references: [LogLocation]) {
        (self.whole, self.summary, self.references) = (whole, summary, references)
    }
}

extension BundleHead {
    /// Decodes a head.
    public init(from reader: inout ByteReader) throws(ByteReaderError) {
        let whole: Address = try reader.readAddress()
        guard whole.kind != .part else { throw .invalidValue(field: "address of a bundle") }
        var summary = Summary(digest: try reader.readUInt64(), fullDigest: try reader.readUInt64())
        (summary.messages, summary.messageBytes) = (try reader.readUInt32(), try reader.readUInt32())
        summary.expiry = MessageExpiry(seconds: try reader.readUInt32())
        (summary.addresses, summary.isAccount) = (try reader.readUInt16(), try reader.readBool())
        guard summary.messages <= AccountBundle.itemsMax, summary.addresses <= AccountBundle.itemsMax else {
            throw .invalidValue(field: "counts of a bundle")
        }
        var references: [LogLocation] = []
        for _ in 0..<(try reader.readCount(limit: AccountBundle.itemsMax)) {
            references.append(try reader.readLocation())
        }
        self.init(whole: whole, summary: summary, references: references)
    }

    /// Encodes the head.
    public func encode(to writer: inout ByteWriter) {
        writer.write(whole)
        writer.writeFixed(summary.digest)
        writer.writeFixed(summary.fullDigest)
        writer.writeFixed(summary.messages)
        writer.writeFixed(summary.messageBytes)
        writer.writeFixed(summary.expiry.seconds)
        writer.writeFixed(summary.addresses)
        writer.write(summary.isAccount)
        writer.writeCount(references.count)
        for location in references { writer.write(location) }
    }
}

extension ByteWriter {
    mutating func write(_ location: LogLocation) {
        writeFixed(location.segment)
        writeFixed(location.blockOffset)
        writeFixed(location.index)
    }
}

extension ByteReader {
    mutating func readLocation() throws(ByteReaderError) -> LogLocation {
        LogLocation(segment: try readUInt32(), blockOffset: try readUInt32(), index: try readUInt32())
    }
}
