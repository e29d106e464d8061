extension PublishedKeys {
    private static let formatVersion: UInt8 = 1

    /// The binary form: at most 60 KB, but 1.6 KB for a user with one device.
    public func encode() -> [UInt8] {
        var writer = ByteWriter(capacity: 256 + devices.count * 1400 + recent.count * ChainEntry.byteCount)
        writer.write(PublishedKeys.formatVersion)
        writer.writeCount(length)
        writer.writeCounter(chain)
        writer.writeRaw(identity)
        writer.writeCount(devices.count)
        for device in devices {
            writer.writeFixed(device.id)
            writer.writeRaw(device.signingKey)
            writer.write(device.prekey != nil)
            if let prekey = device.prekey { writer.writeRaw(prekey.bytes) }
        }
        writer.writeCount(formerDevices.count)
        for device in formerDevices { writer.writeFixed(device) }
        writer.writeCount(pages)
        writer.writeCount(pagesMax)
        writer.writeCount(recent.count)
        for entry in recent { writer.writeRaw(entry.bytes) }
        writer.write(link != nil)
        link?.encode(into: &writer)
        return writer.bytes
    }

    /// The length of the chain in a register's value, without decoding the rest; 0 if there is none.
    public static func length(stored bytes: [UInt8]) -> Int {
        var reader = ByteReader(bytes)
        do throws(ByteReaderError) {
            guard try reader.readByte() == formatVersion else { return 0 }
            return try reader.readCount(limit: Limits.chainEntriesMax)
        } catch {
            return 0
        }
    }

    /// Decodes a register's value; `nil` if there is none, because the user has published no keys.
    public init?(stored bytes: [UInt8]) throws(ByteReaderError) {
        guard !bytes.isEmpty else { return nil }
        try self.init(decoding: bytes)
    }

    /// Decodes the output of ``encode()``.
    public init(decoding bytes: [UInt8]) throws(ByteReaderError) {
        var reader = ByteReader(bytes)
        guard try reader.readByte() == PublishedKeys.formatVersion else { throw .invalidValue(field: "keys version") }
        let length = try reader.readCount(limit: Limits.chainEntriesMax)
        let chain = try reader.readCounter()
        let identity = try reader.readRaw(SHA256.digestBytes)
        var devices: [Device] = []
        for _ in 0..<(try reader.readCount(limit: Limits.devicesMax)) {
            let (id, key) = (try reader.readID() as DeviceID, try reader.readRaw(Ed25519.keyBytes))
            var device = Device(id: id, signingKey: key)
            if try reader.readBool() {
                guard let prekey = Prekey(try reader.readRaw(Prekey.byteCount)) else {
                    throw .invalidValue(field: "prekey")
                }
                device.prekey = prekey
            }
            devices.append(device)
        }
        var former: [DeviceID] = []
        for _ in 0..<(try reader.readCount(limit: Limits.chainEntriesMax)) { former.append(try reader.readID()) }
        let pagesLimit = Limits.chainEntriesMax / ChainPage.entryCount
        let (pages, pagesMax) = (try reader.readCount(limit: pagesLimit), try reader.readCount(limit: pagesLimit))
        var recent: [ChainEntry] = []
        for _ in 0..<(try reader.readCount(limit: PublishedKeys.recentMax)) {
            recent.append(try reader.readChainEntry())
        }
        let link = try reader.readBool() ? try DeviceLink(from: &reader) : nil
        try reader.finish()
        guard !devices.isEmpty, !recent.isEmpty, pages <= pagesMax,
            length == pages * ChainPage.entryCount + recent.count,
            devices.count + former.count <= length
        else { throw .invalidValue(field: "keys") }
        self.init(
            chain: chain, identity: identity, devices: devices, formerDevices: former, pages: pages, pagesMax: pagesMax,
            recent: recent, link: link)
    }
}
