import RoostCore

extension DeviceChain: StoredValue {
    /// The entries were checked before they were saved, so their signatures are not checked again.
    init(from reader: inout ByteReader) throws(ByteReaderError) {
        self.init(user: try reader.readUserName())
        let entries = try reader.readList(of: [UInt8].self)
        let forgotten = try reader.readCount(limit: DeviceChain.entriesMax)
        do {
            try restore(entries, forgotten: forgotten)
        } catch {
            throw .invalidValue(field: "device chain")
        }
    }

    func write(to writer: inout ByteWriter) {
        writer.write(user)
        writer.writeList(entries)
        writer.writeCount(removed.count { $0.keys == nil })
    }
}

extension Contact: StoredValue {
    init(from reader: inout ByteReader) throws(ByteReaderError) {
        chain = try reader.read()
        for _ in 0..<(try reader.readCount(limit: DeviceChain.entriesMax)) {
            let device: DeviceID = try reader.readID()
            sessions[device] = DeviceSessions(all: try reader.readList())
        }
    }

    func write(to writer: inout ByteWriter) {
        writer.write(chain)
        writer.writeCount(sessions.count)
        for (device, sessions) in sessions.sorted(by: { $0.key < $1.key }) {
            writer.writeFixed(device)
            writer.writeList(sessions.all)
        }
    }
}
