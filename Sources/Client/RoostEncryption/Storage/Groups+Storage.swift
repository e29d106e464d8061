import RoostCore

extension SenderKey: StoredValue {
    init(from reader: inout ByteReader) throws(ByteReaderError) {
        self.init(chain: try reader.read(), next: try reader.readUInt32(), publicKey: try reader.read())
    }

    func write(to writer: inout ByteWriter) {
        writer.write(chain)
        writer.writeFixed(next)
        writer.write(publicKey)
    }
}

extension SenderKeys.Entry: StoredValue {
    init(from reader: inout ByteReader) throws(ByteReaderError) {
        self.init(group: try reader.readAddress(), key: try reader.read())
    }

    func write(to writer: inout ByteWriter) {
        writer.write(group)
        writer.write(key)
    }
}

extension Reader: StoredValue {
    init(from reader: inout ByteReader) throws(ByteReaderError) {
        self.init(user: try reader.readUserName(), device: try reader.readID())
    }

    func write(to writer: inout ByteWriter) {
        writer.write(user)
        writer.writeFixed(device)
    }
}

extension OwnSenderKey: StoredValue {
    init(from reader: inout ByteReader) throws(ByteReaderError) {
        self.init(
            key: try reader.read(), signing: try reader.read(), holders: Set(try reader.readList()),
            madeAt: try reader.readWallTime())
    }

    func write(to writer: inout ByteWriter) {
        writer.write(key)
        writer.write(signing)
        writer.writeList(holders.sorted())
        writer.writeNumber(madeAt)
    }
}

extension GroupKeyring: StoredValue {
    init(from reader: inout ByteReader) throws(ByteReaderError) {
        members = try reader.read()
        ownKey = try reader.readOptional()
        announced = Int(try reader.readUInt32())
        followsAgreedList = try reader.readBool()
    }

    func write(to writer: inout ByteWriter) {
        writer.write(members)
        writer.writeOptional(ownKey)
        writer.writeFixed(UInt32(clamping: announced))
        writer.write(followsAgreedList)
    }
}

extension GroupKeys.List: StoredValue {
    init(from reader: inout ByteReader) throws(ByteReaderError) {
        self.init(group: try reader.readAddress(), version: try reader.readUInt32(), hash: try reader.read())
    }

    func write(to writer: inout ByteWriter) {
        writer.write(group)
        writer.writeFixed(version)
        writer.write(hash)
    }
}
