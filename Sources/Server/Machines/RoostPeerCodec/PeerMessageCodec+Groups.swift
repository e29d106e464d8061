import RoostCore
import RoostMessages

/// Encodes the messages between group sequencers and replicas.
extension PeerMessageCodec {
    static func write(_ collect: ReplicaRequest.Collect, to writer: inout ByteWriter) {
        writer.writeFixed(collect.token)
        writer.write(collect.group)
        writer.writeFixed(collect.listHash)
        writer.writeCount(collect.keys.count)
        for key in collect.keys { writer.write(key) }
    }

    static func readCollect(from reader: inout ByteReader) throws(ByteReaderError) -> ReplicaRequest.Collect {
        .init(
            token: try reader.readID(), group: try reader.readAddress(), listHash: try reader.readUInt64(),
            keys: try reader.readList { reader throws(ByteReaderError) in try reader.readStreamKey() })
    }

    static func write(_ finish: ReplicaRequest.Finish, to writer: inout ByteWriter) {
        writer.writeFixed(finish.token)
        writer.write(finish.group)
        writer.writeCount(finish.streams.count)
        for stream in finish.streams {
            writer.write(stream.key)
            writer.write(stream.author)
            writer.writeNumber(stream.upTo)
        }
    }

    static func readFinish(from reader: inout ByteReader) throws(ByteReaderError) -> ReplicaRequest.Finish {
        .init(
            token: try reader.readID(), group: try reader.readAddress(),
            streams: try reader.readList { reader throws(ByteReaderError) in
                ReplicaRequest.Finish.Stream(
                    key: try reader.readStreamKey(), author: try reader.readAddress(),
                    upTo: try reader.readStreamNumber())
            })
    }

    static func write(_ reported: [GatewayReply.Waiting], withHashes: Bool, to writer: inout ByteWriter) {
        writer.writeCount(reported.count)
        for stream in reported {
            writer.write(stream.key)
            writer.write(stream.author)
            writer.writeNumber(stream.watermark)
            write(stream.numbers, to: &writer)
            if withHashes { writer.writeList(stream.hashes) { $0.writeFixed($1) } }
        }
    }

    static func readWaiting(withHashes: Bool, from reader: inout ByteReader) throws(ByteReaderError)
        -> [GatewayReply.Waiting]
    {
        try reader.readList { reader throws(ByteReaderError) in
            var stream: GatewayReply.Waiting = GatewayReply.Waiting(
                key: try reader.readStreamKey(), author: try reader.readAddress(),
                watermark: try reader.readStreamNumber(), numbers: try readNumbers(from: &reader))
            guard withHashes else { return stream }
            stream.hashes = try reader.readList { reader throws(ByteReaderError) in try reader.readUInt64() }
            guard stream.hashes.isEmpty || stream.hashes.count == stream.numbers.count else {
                throw .invalidValue(field: "hashes of waiting messages")
            }
            return stream
        }
    }

    /// Writes ascending numbers, each as the difference from the previous one: nearly always 1, so one byte.
    static func write(_ numbers: [StreamNumber], to writer: inout ByteWriter) {
        writer.writeCount(numbers.count)
        var last: StreamNumber = 0
        for number in numbers {
            writer.writeNumber(number.count(after: last), upTo: Limits.streamNumberMax)
            last = number
        }
    }

    /// Reads what ``write(_:to:)-([StreamNumber],_)`` writes.
    static func readNumbers(from reader: inout ByteReader) throws(ByteReaderError) -> [StreamNumber] {
        var last: StreamNumber = 0
        return try reader.readList { reader throws(ByteReaderError) in
            let step = try reader.readNumber(upTo: StreamNumber.highest.count(after: last))
            guard step > 0 else { throw .invalidValue(field: "number order") }
            last = last.advanced(by: Int(step))
            return last
        }
    }

    static func write(_ fanOut: FanOut, to writer: inout ByteWriter) {
        writer.writeFixed(fanOut.token)
        writer.write(fanOut.group)
        writer.writeCount(fanOut.messages.count)
        for message in fanOut.messages {
            writer.writeNumber(message.number)
            writer.writeNumber(message.sentAt)
            writer.writeBytes(message.body)
        }
        writer.writeCount(fanOut.recipients.count)
        for recipient in fanOut.recipients {
            writer.write(recipient.slot)
            writer.writeNumber(recipient.version)
            writer.write(recipient.member)
            writer.writeNumber(recipient.since)
            writer.writeNumber(recipient.floor)
        }
    }

    static func readFanOut(from reader: inout ByteReader) throws(ByteReaderError) -> FanOut {
        .init(
            token: try reader.readID(), group: try reader.readAddress(),
            messages: try reader.readList { reader throws(ByteReaderError) in
                FanOut.Message(
                    number: try reader.readStreamNumber(), sentAt: try reader.readWallTime(),
                    body: try reader.readBytes(limit: MessageContent.bytesMax))
            },
            recipients: try reader.readList { reader throws(ByteReaderError) in
                FanOut.Recipient(
                    slot: try reader.readSlot(), version: try reader.readNumber(), member: try reader.readAddress(),
                    since: try reader.readNumber(), floor: try reader.readStreamNumber())
            })
    }

    static func write(_ readers: [GroupReader], to writer: inout ByteWriter) {
        writer.writeCount(readers.count)
        for reader in readers {
            writer.write(reader.user)
            writer.writeNumber(reader.since)
            writer.write(reader.progress)
        }
    }

    static func readGroupReader(from reader: inout ByteReader) throws(ByteReaderError) -> GroupReader {
        .init(
            user: try reader.readAddress(), since: try reader.readNumber(), progress: try reader.readReceiptProgress())
    }
}
