import RoostCore

/// The key of one encrypted segment. It depends only on a master key and the file's name, so a damaged segment header
/// loses no record.
///
/// An encrypted payload is `master key id 4 | nonce 12 | ciphertext | authentication tag 16`.
public struct SegmentKey: Sendable, CustomReflectable {
    /// The number of bytes that encryption adds to a block.
    public static let overheadBytes = idBytes + AESGCM.nonceBytes + AESGCM.tagBytes
    private static let idBytes = 4

    /// The id of the master key.
    public let id: MasterKey.ID
    private let secret: [UInt8]

    /// Derives the key of a segment.
    public init(_ master: MasterKey, for name: SegmentName) {
        var salt = ByteWriter()
        salt.writeFixed(name.number)
        salt.writeFixed(name.tag)
        id = master.id
        secret = master.derive("roost log 1", salt: salt.bytes)
    }

    /// A mirror without the secret.
    public var customMirror: Mirror { Mirror(self, children: ["id": id]) }

    /// Finds the key of a segment, even of a damaged one. One block that decrypts proves that the key is right.
    /// - Parameters:
    ///   - bytes: the whole file.
    ///   - name: the segment.
    ///   - keyring: the master keys, if there are any.
    /// - Throws: ``LogError/keyMissing(_:)``, ``LogError/keyWrong(_:)``, or an error for the header of another version
    ///   or file. Damage is not an error.
    /// - Returns: the key; `nil` for a plain segment.
    public static func find(
        for bytes: UnsafeRawBufferPointer, of name: SegmentName, in keyring: Keyring?
    ) throws(LogError) -> SegmentKey? {
        guard let id = try masterKeyID(for: bytes, of: name) else { return nil }
        guard let master = keyring?[id] else { throw .keyMissing(id) }
        let key = SegmentKey(master, for: name)
        var walk = BlockWalk(bytes, at: 0, of: name, isLastPiece: true)
        var hasBlocks = false
        while let (header, stored) = walk.nextEncrypted() {
            if key.decrypt(stored, of: header) != nil { return key }
            hasBlocks = true
        }
        guard !hasBlocks else { throw .keyWrong(id) }
        return key
    }

    private static func masterKeyID(
        for bytes: UnsafeRawBufferPointer, of name: SegmentName
    ) throws(LogError) -> MasterKey.ID? {
        do throws(LogError) {
            return try SegmentHeader(decoding: bytes, name: name).key
        } catch .segmentHeaderDamaged, .segmentHeaderTruncated(_) {
            var walk = BlockWalk(bytes, at: 0, of: name, isLastPiece: true)
            guard let (_, stored) = walk.nextEncrypted() else { return nil }
            var reader = RawReader(stored)
            return reader.fixed(UInt32.self).flatMap(MasterKey.ID.init(rawValue:))
        }
    }

    /// Encrypts a payload in place. `stored` begins with it, and has ``overheadBytes`` more.
    func encrypt(_ stored: UnsafeMutableRawBufferPointer, of header: BlockHeader, nonce: [UInt8]) {
        var plain: [UInt8] = []
        plain.reserveCapacity(stored.count)
        plain += UnsafeRawBufferPointer(rebasing: stored.dropLast(SegmentKey.overheadBytes))
        let encrypted = AESGCM.seal(consume plain, key: secret, nonce: nonce, associated: header.authenticatedBytes)
        func put(_ bytes: [UInt8], at offset: Int) {
            bytes.withUnsafeBytes { UnsafeMutableRawBufferPointer(rebasing: stored[offset...]).copyMemory(from: $0) }
        }
        stored.storeBytes(of: id.rawValue.littleEndian, as: UInt32.self)
        put(nonce, at: SegmentKey.idBytes)
        put(encrypted, at: SegmentKey.idBytes + AESGCM.nonceBytes)
    }

    /// Decrypts a payload; `nil` unless this key has encrypted it for this header.
    func decrypt(_ stored: UnsafeRawBufferPointer, of header: BlockHeader) -> [UInt8]? {
        var reader = RawReader(stored)
        guard reader.fixed(UInt32.self) == id.rawValue, let nonce = reader.skip(AESGCM.nonceBytes) else { return nil }
        return AESGCM.open(
            Array(UnsafeRawBufferPointer(rebasing: stored[reader.offset...])), key: secret,
            nonce: Array(stored[nonce..<reader.offset]), associated: header.authenticatedBytes)
    }
}
