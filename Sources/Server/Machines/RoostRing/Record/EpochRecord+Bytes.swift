import RoostCore

/// The binary encoding of the record, which is hashed, stored on disk and sent to peers.
extension EpochRecord {
    /// The longest encoding that is accepted: a thousand members with the longest names and addresses.
    public static let bytesMax = 2 * 1024 * 1024
    /// Starts the members' islands, if there are several. Regions and a restoration begin with other bytes.
    private static let islandsMark: UInt8 = 0x81

    /// Encodes the record, in about 6.5 bytes a slot for three members. Equal records have equal bytes.
    public func encode() -> [UInt8] {
        var writer = ByteWriter(capacity: 1024 + slots.count * 7)
        writer.write(clusterVersion)
        writer.write(clusterID)
        writer.writeNumber(number)
        writer.writeRaw(previousHash)
        writer.writeCount(ancestors.count)
        for ancestor in ancestors { writer.writeFixed(ancestor) }
        writer.writeCount(members.count)
        for member in members {
            writer.write(member.id)
            writer.writeText(member.name)
            writer.writeText(member.zone)
            writer.writeText(member.address)
            writer.writeText(member.clientAddress)
            writer.writeCount(Int(member.weight))
            writer.write(member.standing.rawValue)
        }
        writer.writeCount(voters.count)
        for voter in voters { writer.write(voter) }
        writer.write(handoff.isPaused)
        writer.writeCounter(handoff.bytesPerSecondMax)
        writer.writeCount(Int(handoff.planned))
        writer.writeCounter(rescue.count)
        writer.writeFixed(rescue.mark)
        writer.writeCount(slots.count)
        for entry in slots {
            writer.writeNumber(entry.version)
            EpochRecord.write(entry.owners, to: &writer)
            EpochRecord.write(entry.next, to: &writer)
        }
        // Only slots that have lost a majority are listed: few or none.
        let losses = slots.enumerated().filter { $0.element.lossVersion > 0 }
        writer.writeCount(losses.count)
        for (slot, entry) in losses {
            writer.writeCount(slot)
            writer.writeNumber(entry.lossVersion)
        }
        if hasIslands {
            writer.write(EpochRecord.islandsMark)
            for member in members { writer.writeCount(member.island) }
        }
        if !regions.isEmpty {
            writer.write([Region].mark)
            regions.write(to: &writer)
        }
        restoration?.write(to: &writer)
        return writer.bytes
    }

    private static func write(_ owners: [UInt16], to writer: inout ByteWriter) {
        writer.writeCount(owners.count)
        for owner in owners { writer.writeCount(Int(owner)) }
    }

    /// Decodes a record and checks every rule, because it may come from a peer. A decoded record encodes to the same
    /// bytes again. Callers first check in the ``RecordHeader`` that they support its version.
    ///
    /// Throws ``RingError/malformed(_:)`` if the bytes are invalid, and another error if the record breaks a rule.
    public init(decoding bytes: [UInt8]) throws(RingError) {
        guard bytes.count <= EpochRecord.bytesMax else {
            throw .malformed(.tooLong(bytes.count, limit: EpochRecord.bytesMax))
        }
        do throws(ByteReaderError) {
            self = try EpochRecord.read(bytes)
        } catch {
            throw .malformed(error)
        }
        try check()
        // A varint can have superfluous bytes, but a record must have only one valid encoding.
        guard encode() == bytes else { throw .malformed(.invalidValue(field: "number with superfluous bytes")) }
    }

    private static func read(_ bytes: [UInt8]) throws(ByteReaderError) -> EpochRecord {
        var reader = ByteReader(bytes)
        let header = try RecordHeader(from: &reader)
        guard header.clusterVersion >= oldestStoredVersion else {
            throw .invalidValue(field: "epoch record version")
        }
        let number: Epoch = try reader.readNumber()
        let previousHash = try reader.readRaw(SHA256.digestBytes)
        var ancestors: [UInt64] = []
        for _ in 0..<(try reader.readCount(limit: ancestorsMax)) { ancestors.append(try reader.readUInt64()) }
        var members: [Member] = []
        for _ in 0..<(try reader.readCount(limit: Limits.membersMax)) {
            members.append(try readMember(from: &reader))
        }
        var voters: [NodeID] = []
        for _ in 0..<(try reader.readCount(limit: votersMax)) { voters.append(try reader.readUniqueID()) }
        let handoff = HandoffSettings(
            isPaused: try reader.readBool(), bytesPerSecondMax: try reader.readCounter(),
            planned: UInt32(try reader.readCount(limit: SlotCount.most.value * Owners.countMax)))
        let rescue = Rescue(count: try reader.readCounter(), mark: try reader.readUInt64())
        guard let slotCount = SlotCount(try reader.readCount(limit: SlotCount.most.value)) else {
            throw .invalidValue(field: "slot count")
        }
        var slots: [SlotEntry] = []
        slots.reserveCapacity(slotCount.value)
        for _ in 0..<slotCount.value {
            let version: SlotVersion = try reader.readNumber()
            slots.append(
                SlotEntry(
                    version: version, owners: try readOwners(from: &reader), next: try readOwners(from: &reader)))
        }
        for _ in 0..<(try reader.readCount(limit: slotCount.value)) {
            let slot = try reader.readCount(limit: slotCount.value - 1)
            slots[slot].lossVersion = try reader.readNumber()
        }
        if header.clusterVersion >= islandsVersion, bytes.suffix(reader.left).first == islandsMark {
            _ = try reader.readByte()
            for place in members.indices { members[place].island = try reader.readCount(limit: Limits.membersMax) }
        }
        var regions: [Region] = []
        if header.clusterVersion >= regionsVersion, bytes.suffix(reader.left).first == [Region].mark {
            _ = try reader.readByte()
            regions = try [Region](from: &reader)
        }
        let isRestored: Bool = header.clusterVersion >= restorationVersion && reader.left >= Restoration.bytesMin
        let restoration: Restoration? = isRestored ? try Restoration(from: &reader) : nil
        try reader.finish()
        return EpochRecord(
            clusterID: header.clusterID, number: number, previousHash: previousHash, ancestors: ancestors,
            members: members,
            voters: voters, handoff: handoff, rescue: rescue, slots: slots, clusterVersion: header.clusterVersion,
            restoration: restoration, regions: regions)
    }

    private static func readMember(from reader: inout ByteReader) throws(ByteReaderError) -> Member {
        var member = Member(
            id: try reader.readUniqueID(), name: try reader.readUserName().text,
            zone: try reader.readText(limit: Member.textBytesMax),
            address: try reader.readText(limit: Member.textBytesMax),
            clientAddress: try reader.readText(limit: Member.textBytesMax),
            weight: UInt32(try reader.readCount(limit: Int(Member.weightMax))))
        guard let standing = Member.Standing(rawValue: try reader.readByte()) else {
            throw .invalidValue(field: "standing")
        }
        member.standing = standing
        return member
    }

    private static func readOwners(from reader: inout ByteReader) throws(ByteReaderError) -> [UInt16] {
        var owners: [UInt16] = []
        for _ in 0..<(try reader.readCount(limit: Owners.countMax)) {
            owners.append(UInt16(try reader.readCount(limit: Limits.membersMax)))
        }
        return owners
    }
}
