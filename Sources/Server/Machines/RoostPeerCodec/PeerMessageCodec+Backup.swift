import RoostCore
import RoostMessages

/// Encodes the messages of a backup and of a restore.
extension PeerMessageCodec {
    static func write(_ listing: AccountListing, to writer: inout ByteWriter) {
        writer.writeList(listing.entries) { writer, entry in
            writer.write(entry.whole)
            writer.writeFixed(entry.digest)
            writer.writeFixed(entry.messageBytes)
        }
        writer.write(listing.isLast)
    }

    static func readListing(from reader: inout ByteReader) throws(ByteReaderError) -> AccountListing {
        let entries: [AccountListing.Entry] = try reader.readList { reader throws(ByteReaderError) in
            AccountListing.Entry(
                whole: try reader.readAddress(), digest: try reader.readUInt64(), messageBytes: try reader.readUInt32())
        }
        return AccountListing(entries: entries, isLast: try reader.readBool())
    }

    static func write(_ data: RestoredData, to writer: inout ByteWriter) {
        writer.write(data.page.bundles.isEmpty)
        write(data.page, to: &writer)
        writer.writeList(data.runs) { writer, run in
            writer.write(run.user)
            write(run.stream, to: &writer)
        }
    }

    static func readRestored(from reader: inout ByteReader) throws(ByteReaderError) -> RestoredData {
        RestoredData(
            page: try reader.readBool() ? try readPage(from: &reader) : try readPageWithBundles(from: &reader),
            runs: try reader.readList { reader throws(ByteReaderError) in
                RestoredData.Run(user: try reader.readAddress(), stream: try readFetched(from: &reader))
            })
    }
}
