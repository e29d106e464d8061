import RoostCore

extension LinkCode: StoredValue {
    init(from reader: inout ByteReader) throws(ByteReaderError) {
        let text = try reader.readText(limit: 64)
        do {
            try self.init(typed: text)
        } catch {
            throw .invalidValue(field: "link code")
        }
    }

    func write(to writer: inout ByteWriter) {
        writer.writeText(shown)
    }
}

extension Linking: StoredValue {
    init(from reader: inout ByteReader) throws(ByteReaderError) {
        self.init(code: try reader.read(), startedAt: try reader.readWallTime(), answer: try reader.readOptional())
    }

    func write(to writer: inout ByteWriter) {
        writer.write(code)
        writer.writeNumber(startedAt)
        writer.writeOptional(answer)
    }
}

extension ChainChange: StoredValue {
    init(from reader: inout ByteReader) throws(ByteReaderError) {
        switch try reader.readByte() {
        case 0: self = .find(try reader.read())
        case 1:
            let (user, device) = (try reader.readUserName(), try reader.readID() as DeviceID)
            let keys = try ByteReader.require(DeviceKeys(joined: try reader.read()), "keys")
            let party = DeviceParty(user: user, device: device, keys: keys)
            self = .add(party, try reader.read(), groupKeys: try reader.readList())
        case 2: self = .answer(try reader.readID(), tag: try reader.read())
        case 3: self = .remove(try reader.readID())
        case 4: self = .identity
        case 5: self = .stored
        default: throw .invalidValue(field: "change of the chain")
        }
    }

    func write(to writer: inout ByteWriter) {
        switch self {
        case .find(let code):
            writer.write(0 as UInt8)
            writer.write(code)
        case .add(let party, let code, let groupKeys):
            writer.write(1 as UInt8)
            writer.write(party.user)
            writer.writeFixed(party.device)
            writer.write(party.keys.bytes)
            writer.write(code)
            writer.writeList(groupKeys)
        case .answer(let device, let tag):
            writer.write(2 as UInt8)
            writer.writeFixed(device)
            writer.write(tag)
        case .remove(let device):
            writer.write(3 as UInt8)
            writer.writeFixed(device)
        case .identity: writer.write(4 as UInt8)
        case .stored: writer.write(5 as UInt8)
        }
    }
}
