import RoostConsensus
import RoostCore
import RoostMessages

/// Encodes the messages that copy a slot.
extension PeerMessageCodec {
    static func write(_ cursor: CopyCursor?, to writer: inout ByteWriter) {
        guard let cursor else { return writer.write(UInt8(0)) }
        writer.write(cursor.part.rawValue)
        writer.write(cursor.user)
        writer.write(cursor.key)
        writer.write(cursor.reader)
    }

    static func readCursor(from reader: inout ByteReader) throws(ByteReaderError) -> CopyCursor? {
        let byte = try reader.readByte()
        guard byte != 0 else { return nil }
        guard let part = CopyCursor.Part(rawValue: byte) else { throw .invalidValue(field: "part of a copy") }
        return CopyCursor(
            user: try reader.readAddress(), part: part, key: try reader.readStreamKey(),
            reader: try reader.readAddress())
    }

    static func write(_ page: CopyPage, to writer: inout ByteWriter) {
        write(page.next, to: &writer)
        writer.writeList(page.items) { writer, item in
            switch item {
            case .register(let user, let state):
                writer.write(CopyCursor.Part.register.rawValue)
                writer.write(user)
                writer.writeBytes(state.encode())
            case .stream(let user, let stream):
                writer.write(CopyCursor.Part.stream.rawValue)
                writer.write(user)
                write(stream, to: &writer)
            case .receipt(let receipt):
                writer.write(CopyCursor.Part.receipt.rawValue)
                write(receipt, to: &writer)
            case .lastSeen(let user, let time):
                writer.write(CopyCursor.Part.lastSeen.rawValue)
                writer.write(user)
                writer.writeNumber(time)
            }
        }
        guard !page.bundles.isEmpty else { return }
        writer.writeList(page.bundles) { writer, bundle in
            bundle.head.encode(to: &writer)
            writer.writeBytes(bundle.body)
        }
    }

    static func readPageWithBundles(from reader: inout ByteReader) throws(ByteReaderError) -> CopyPage {
        var page: CopyPage = try readPage(from: &reader)
        page.bundles = try reader.readList { reader throws(ByteReaderError) in
            let head = try BundleHead(from: &reader)
            guard head.references.isEmpty else { throw .invalidValue(field: "references to another log") }
            return CopyPage.Bundle(head: head, body: try reader.readBytes(limit: AccountBundle.bytesMax))
        }
        return page
    }

    static func write(_ pull: ReplicaRequest.PullChanges, to writer: inout ByteWriter) {
        writer.writeFixed(pull.token)
        write(pull.after, to: &writer)
        writer.write(pull.upTo != nil)
        if let upTo = pull.upTo { writer.write(upTo) }
        writer.writeList(pull.known) { writer, known in
            writer.writeFixed(known.name)
            writer.writeFixed(known.digest)
        }
    }

    static func readPullChanges(from reader: inout ByteReader) throws(ByteReaderError) -> ReplicaRequest.PullChanges {
        ReplicaRequest.PullChanges(
            token: try reader.readID(), after: try readCursor(from: &reader),
            upTo: try reader.readBool() ? try reader.readAddress() : nil,
            known: try reader.readList { reader throws(ByteReaderError) in
                ReplicaRequest.PullChanges.Known(name: try reader.readUInt32(), digest: try reader.readUInt64())
            })
    }

    private static func write(_ stream: StreamCopy, to writer: inout ByteWriter) {
        writer.write(stream.key)
        writer.write(stream.sender)
        writer.writeList(stream.watermarks) { writer, watermark in
            watermark.reader.encode(to: &writer)
            writer.writeNumber(watermark.upTo)
        }
        writer.writeList(stream.lost) { writer, run in
            writer.writeNumber(run.from)
            writer.writeNumber(run.upTo)
        }
        write(stream.pending, to: &writer)
        writer.writeFixed(stream.lastSentAtSeconds)
    }

    static func readPage(from reader: inout ByteReader) throws(ByteReaderError) -> CopyPage {
        let next = try readCursor(from: &reader)
        let items = try reader.readList(readItem)
        return CopyPage(items: items, next: next)
    }

    private static func readItem(from reader: inout ByteReader) throws(ByteReaderError) -> CopyItem {
        switch CopyCursor.Part(rawValue: try reader.readByte()) {
        case .register:
            let user = try reader.readAddress()
            let bytes = try reader.readBytes(limit: registerBytesMax + 64)
            return .register(user, try RegisterState(decoding: bytes))
        case .stream:
            return .stream(try reader.readAddress(), try readStream(from: &reader))
        case .receipt:
            return .receipt(try readReceipt(from: &reader))
        case .lastSeen:
            return .lastSeen(try reader.readAddress(), at: try reader.readWallTime())
        case nil:
            throw .invalidValue(field: "part of a copy")
        }
    }

    private static func readStream(from reader: inout ByteReader) throws(ByteReaderError) -> StreamCopy {
        let key = try reader.readStreamKey()
        let sender = try reader.readAddress()
        let watermarks = try reader.readList { reader throws(ByteReaderError) in
            StreamCopy.Watermark(by: try StreamReader(from: &reader), upTo: try reader.readStreamNumber())
        }
        let lost = try reader.readList { reader throws(ByteReaderError) in
            let run = StreamCopy.Lost(from: try reader.readStreamNumber(), upTo: try reader.readStreamNumber())
            guard run.from > 0, run.from <= run.upTo else {
                throw .invalidValue(field: "lost numbers")
            }
            return run
        }
        return StreamCopy(
            key: key, sender: sender, watermarks: watermarks, lost: lost, pending: try readNumbers(from: &reader),
            lastSentAtSeconds: try reader.readUInt32())
    }
}
