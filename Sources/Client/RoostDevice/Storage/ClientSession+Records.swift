import RoostCore

/// The streams of a ``DeviceMachine`` as records. It keeps no message that is `sent`, so it has one stream for each
/// recipient.
extension ClientSession.State {
    private typealias Outbound = ClientSession.OutboundStream

    /// The records that differ from those of an earlier state.
    func records(changedSince old: ClientSession.State) -> [DeviceStep.Record] {
        let kept = zip(old.outbound, outbound).map { $0 == $1 }
        let changed = { (streams: [Outbound]) in
            streams.indices.filter { $0 >= kept.count || !kept[$0] }.map { streams[$0] }
        }
        let (before, after) = (changed(old.outbound), changed(outbound))
        var records: [DeviceStep.Record] = []
        // A message changes only when it moves to another number.
        var numbers = Dictionary(before.flatMap(\.unsent).map { ($0.id, $0.number) }, uniquingKeysWith: max)
        for stream in before where !after.contains(where: { $0.to == stream.to }) {
            records.append(DeviceStep.Record(key: Self.key(to: stream.to), value: nil))
        }
        for stream in after {
            if !before.contains(where: {
                ($0.to, $0.stream, $0.sentUpTo) == (stream.to, stream.stream, stream.sentUpTo)
            }) {
                records.append(DeviceStep.Record(key: Self.key(to: stream.to), value: Self.bytes(stream)))
            }
            for message in stream.unsent where numbers.removeValue(forKey: message.id) != message.number {
                records.append(DeviceStep.Record(key: Self.key(message.id), value: Self.bytes(message, to: stream.to)))
            }
        }
        records += numbers.keys.sorted().map { DeviceStep.Record(key: Self.key($0), value: nil) }
        // Inbound streams are only ever appended.
        for (index, stream) in inbound.enumerated() where index >= old.inbound.count || old.inbound[index] != stream {
            let key = RecordKind.inbound.key {
                $0.writeText(stream.from)
                $0.write(stream.key)
            }
            var value = ByteWriter()
            for number in [stream.watermark, stream.readUpTo, stream.readConfirmedUpTo] {
                value.writeNumber(number)
            }
            records.append(DeviceStep.Record(key: key, value: value.bytes))
        }
        return records
    }

    private static func key(to: String) -> [UInt8] { RecordKind.outbound.key { $0.writeText(to) } }

    private static func key(_ id: ClientSession.MessageID) -> [UInt8] { RecordKind.unsent.key { $0.writeFixed(id) } }

    private static func bytes(_ stream: Outbound) -> [UInt8] {
        var writer = ByteWriter()
        writer.writeFixed(stream.stream)
        writer.writeNumber(stream.sentUpTo)
        return writer.bytes
    }

    /// `seen` is left out: after a restart each message is a retry, which the nodes do not compare.
    private static func bytes(_ message: Outbound.Message, to: String) -> [UInt8] {
        var writer = ByteWriter()
        writer.writeText(to)
        writer.writeNumber(message.number)
        writer.writeFixed(message.draft ?? 0)
        writer.write(message.kind ?? 0)
        writer.writeFixed(message.lifetimeSeconds ?? 0)
        writer.writeBytes(message.body)
        return writer.bytes
    }

    /// Restores the streams from the records of a machine.
    init(_ records: [[UInt8]: [UInt8]]) throws(ByteReaderError) {
        self.init()
        var unsent: [String: [Outbound.Message]] = [:]
        for (bytes, content) in records {
            var (key, value) = (ByteReader(Array(bytes.dropFirst())), ByteReader(content))
            switch try RecordKind(of: bytes) {
            case .encryption: continue
            case .outbound:
                var stream = Outbound(to: try key.readAddress().text, stream: try value.readID())
                stream.sentUpTo = try value.readStreamNumber()
                outbound.append(stream)
            case .unsent:
                let (to, id) = (try value.readAddress().text, try key.readUInt64())
                var message = Outbound.Message(id: id, number: try value.readStreamNumber(), body: [])
                message.draft = try value.readUInt64()
                message.kind = try value.readByte()
                message.lifetimeSeconds = try value.readUInt32()
                message.body = try value.readBytes(limit: Limits.bodyBytesMax)
                unsent[to, default: []].append(message)
                nextMessageID = max(nextMessageID, id &+ 1)
            case .inbound:
                var stream = ClientSession.InboundStream(from: try key.readAddress().text, key: try key.readStreamKey())
                stream.watermark = try value.readStreamNumber()
                stream.readUpTo = try value.readStreamNumber()
                stream.readConfirmedUpTo = try value.readStreamNumber()
                inbound.append(stream)
            }
            try key.finish()
            try value.finish()
        }
        outbound.sort { $0.to < $1.to }
        inbound.sort { ($0.from, $0.key) < ($1.from, $1.key) }
        for (index, stream) in outbound.enumerated() {
            outbound[index].messages = unsent[stream.to, default: []].sorted { $0.number < $1.number }
            outbound[index].nextNumber = (outbound[index].messages.last?.number ?? stream.sentUpTo).next
        }
    }
}
