import RoostCore

/// Protects the segments of one file, so that each can be read alone.
///
/// With a key this is the STREAM construction: HKDF derives a key for the file, and AES-GCM seals each segment under
/// its position and a mark for the last one. Without a key, a segment has a checksum.
struct FileSeal: Sendable {
    static let format = 1
    static let saltBytes = 32
    static let headerBytes = 14 + saltBytes
    private static let magic = Array("ROOSTBAK".utf8)
    private static let checksumBytes = 4

    let master: MasterKey?
    let salt: [UInt8]
    let header: [UInt8]
    private let key: [UInt8]?

    init(_ master: MasterKey?, salt: [UInt8] = (0..<FileSeal.saltBytes).map { _ in UInt8.random(in: 0...255) }) {
        var writer = ByteWriter()
        writer.writeRaw(FileSeal.magic)
        writer.writeFixed(UInt16(FileSeal.format))
        writer.writeFixed(master?.id.rawValue ?? UInt32(0))
        writer.writeRaw(salt)
        self.master = master
        self.salt = salt
        header = writer.bytes
        key = master?.derive("roost backup 1", context: writer.bytes, salt: salt)
    }

    /// Reads the header of a file.
    init(of file: [UInt8], keys: Keyring?) throws {
        var reader = ByteReader(file)
        guard try reader.readRaw(FileSeal.magic.count) == FileSeal.magic else { throw UnusableFile.Fault.damaged }
        let format = Int(try reader.readUInt16())
        guard format == FileSeal.format else { throw UnusableFile.Fault.newer(format: format) }
        let id = MasterKey.ID(rawValue: try reader.readUInt32())
        if let id, keys?[id] == nil { throw UnusableFile.Fault.needsKey(id) }
        self.init(id.flatMap { keys?[$0] }, salt: try reader.readRaw(FileSeal.saltBytes))
    }

    /// A file of one segment, which ends with its own hash.
    static func hashedFile(_ content: [UInt8], key: MasterKey?) -> [UInt8] {
        let seal = FileSeal(key)
        let file: [UInt8] = seal.header + seal.seal(content, position: 0, isLast: true)
        return file + SHA256.hash(file)
    }

    /// The hash comes first, so that damage is not taken for another key or a newer format.
    static func content(ofHashed file: [UInt8], keys: Keyring?) throws -> (content: [UInt8], key: MasterKey?) {
        let body = Array(file.dropLast(SHA256.digestBytes))
        guard SHA256.hash(body) == Array(file.suffix(SHA256.digestBytes)) else { throw UnusableFile.Fault.damaged }
        let seal = try FileSeal(of: body, keys: keys)
        return (try seal.open(body[FileSeal.headerBytes...], position: 0, isLast: true), seal.master)
    }

    /// Whether this is the header of a file with another salt. Damage changes a few bytes, or leaves equal ones.
    static func isHeader(_ header: [UInt8], ofOtherThan salt: [UInt8]) -> Bool {
        let found: ArraySlice<UInt8> = header.suffix(saltBytes)
        return header.starts(with: magic) && Set(found).count > saltBytes / 2
            && zip(found, salt).count { $0 == $1 } < saltBytes / 4
    }

    func seal(_ plain: [UInt8], position: Int, isLast: Bool) -> [UInt8] {
        guard let key else { return plain + FileSeal.checksum(plain) }
        return AESGCM.seal(plain, key: key, nonce: FileSeal.nonce(position, isLast))
    }

    func open(_ segment: ArraySlice<UInt8>, position: Int, isLast: Bool) throws(UnusableFile.Fault) -> [UInt8] {
        guard let key else {
            let plain = Array(segment.dropLast(FileSeal.checksumBytes))
            guard Array(segment.suffix(FileSeal.checksumBytes)) == FileSeal.checksum(plain) else { throw .damaged }
            return plain
        }
        guard let plain = AESGCM.open(Array(segment), key: key, nonce: FileSeal.nonce(position, isLast)) else {
            throw .damaged
        }
        return plain
    }

    private static func checksum(_ bytes: [UInt8]) -> [UInt8] {
        withUnsafeBytes(of: CRC32C.checksum(bytes).littleEndian) { Array($0) }
    }

    private static func nonce(_ position: Int, _ isLast: Bool) -> [UInt8] {
        var nonce: [UInt8] = [0, 0, 0]
        withUnsafeBytes(of: UInt64(position).bigEndian) { nonce.append(contentsOf: $0) }
        nonce.append(isLast ? 1 : 0)
        return nonce
    }
}
