import RoostCore

extension Ratchet: StoredValue {
    init(from reader: inout ByteReader) throws(ByteReaderError) {
        self.init(secondSide: try reader.read(), secret: try reader.read())
        remote = try reader.readOptional()
        sendChain = try reader.readOptional()
        readChain = try reader.readOptional()
        sent = try reader.readUInt32()
        read = try reader.readUInt32()
        sentBefore = try reader.readUInt32()
        skipped = try reader.readList()
    }

    func write(to writer: inout ByteWriter) {
        writer.write(root)
        writer.write(secret)
        writer.writeOptional(remote)
        writer.writeOptional(sendChain)
        writer.writeOptional(readChain)
        writer.writeFixed(sent)
        writer.writeFixed(read)
        writer.writeFixed(sentBefore)
        writer.writeList(skipped)
    }
}

extension Ratchet.Skipped: StoredValue {
    init(from reader: inout ByteReader) throws(ByteReaderError) {
        self.init(remote: try reader.read(), number: try reader.readUInt32(), key: try reader.read())
    }

    func write(to writer: inout ByteWriter) {
        writer.write(remote)
        writer.writeFixed(number)
        writer.write(key)
    }
}

extension DeviceSession: StoredValue {
    init(from reader: inout ByteReader) throws(ByteReaderError) {
        self.init(
            id: SessionID(try reader.readUInt64()), opening: try reader.readOptional(), ratchet: try reader.read(),
            lastRead: try reader.readCounter(), begunAt: try reader.readWallTime(),
            replacedAt: try reader.readBool() ? try reader.readWallTime() : nil)
    }

    func write(to writer: inout ByteWriter) {
        writer.writeFixed(id.number)
        writer.writeOptional(opening)
        writer.write(ratchet)
        writer.writeCounter(lastRead)
        writer.writeNumber(begunAt)
        writer.write(replacedAt != nil)
        if let replacedAt { writer.writeNumber(replacedAt) }
    }
}

extension OwnDevice: StoredValue {
    init(from reader: inout ByteReader) throws(ByteReaderError) {
        let (user, device) = (try reader.readUserName(), try reader.readID() as DeviceID)
        let (signing, agreement) = (try reader.read(SecretBytes.self), try reader.read(SecretBytes.self))
        do {
            try self.init(user: user, device: device, signing: signing, agreement: agreement)
        } catch {
            throw .invalidValue(field: "key")
        }
    }

    func write(to writer: inout ByteWriter) {
        writer.write(user)
        writer.writeFixed(device)
        writer.write(signing)
        writer.write(agreement)
    }
}

extension OwnPrekey: StoredValue {
    init(from reader: inout ByteReader) throws(ByteReaderError) {
        id = try reader.readUInt32()
        agreement = try reader.read()
        kem = try reader.read()
        published = try reader.read()
        guard published.count == CheckedPrekey.byteCount else { throw .invalidValue(field: "prekey") }
        for _ in 0..<(try reader.readCount(limit: 1 << 20)) { sessions.append(SessionID(try reader.readUInt64())) }
        uploadedAt = try reader.readBool() ? try reader.readWallTime() : nil
    }

    func write(to writer: inout ByteWriter) {
        writer.writeFixed(id)
        writer.write(agreement)
        writer.write(kem)
        writer.write(published)
        writer.writeCount(sessions.count)
        for session in sessions { writer.writeFixed(session.number) }
        writer.write(uploadedAt != nil)
        if let uploadedAt { writer.writeNumber(uploadedAt) }
    }
}
