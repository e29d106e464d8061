import RoostCore

extension BlockHeader {
    /// Decodes this block's payload from the bytes after its header.
    func payload(from stored: UnsafeRawBufferPointer, key: SegmentKey?) throws(LogError) -> [UInt8] {
        guard stored.count >= storedBytes else { throw .blockTruncated(needed: storedBytes, left: stored.count) }
        let stored = UnsafeRawBufferPointer(rebasing: stored[..<storedBytes])
        guard CRC32C.checksum(stored) == payloadChecksum else { throw .payloadDamaged }
        guard encoding.isEncrypted == (key != nil) else { throw .payloadNotAuthentic }
        let decoded: [UInt8]?
        if let key {
            guard let plain = key.decrypt(stored, of: self) else { throw .payloadNotAuthentic }
            decoded = encoding.isCompressed ? plain.withUnsafeBytes(decompress) : plain
        } else {
            decoded = encoding.isCompressed ? decompress(stored) : Array(stored)
        }
        guard let decoded else { throw .payloadMalformed }
        return decoded
    }

    private func decompress(_ stored: UnsafeRawBufferPointer) -> [UInt8]? {
        var isWhole = false
        let decoded = [UInt8](unsafeUninitializedCapacity: decodedBytes) { target, count in
            isWhole = decompressLZ4(
                stored,
                into: UnsafeMutableRawBufferPointer(rebasing: UnsafeMutableRawBufferPointer(target)[..<decodedBytes]))
            count = isWhole ? decodedBytes : 0
        }
        return isWhole ? decoded : nil
    }

    /// Decodes the records of this block, which must be a record block, from the bytes after its header.
    public func records(from stored: UnsafeRawBufferPointer, key: SegmentKey? = nil) throws(LogError) -> RecordBlock {
        guard type == .records else { throw .blockMisplaced }
        return try RecordBlock(header: self, payload: try payload(from: stored, key: key))
    }
}
