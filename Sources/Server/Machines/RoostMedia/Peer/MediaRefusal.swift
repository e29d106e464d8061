import RoostCore

/// Why an owner does not do what it is asked for.
public enum MediaRefusal: Error, Equatable, Sendable {
    /// There is no such upload or file.
    case gone
    /// The upload was ended: by its client, for its hash, or to make room. It must not begin again.
    case ended
    /// A newer request continues the upload. `by` is its claim's number.
    case takenOver(by: UInt64)
    /// The owner has fewer bytes than the offset says.
    case wrongOffset(has: Int)
    /// The bytes go beyond the declared length.
    case tooLong
    /// The bytes do not have the hash that the id says. The upload is deleted.
    case wrongHash
    /// The file is longer than allowed.
    case tooLarge(limit: Int)
    /// The account has too many unfinished uploads.
    case tooManyUploads
    /// The account has uploaded too much in a day.
    case quotaUsedUp
    /// The disk has too little free space for media.
    case diskFull
    /// The owner has too much to do.
    case busy
    /// The disk has failed.
    case failed

    private enum Kind: UInt8 {
        case gone = 1
        case takenOver = 2
        case wrongOffset = 3
        case tooLong = 4
        case wrongHash = 5
        case tooLarge = 6
        case tooManyUploads = 7
        case quotaUsedUp = 8
        case diskFull = 9
        case busy = 10
        case failed = 11
        case ended = 12
    }

    /// Writes the reason and its number.
    func write(to writer: inout ByteWriter) {
        let (kind, number): (Kind, UInt64) =
            switch self {
            case .gone: (.gone, 0)
            case .ended: (.ended, 0)
            case .takenOver(let number): (.takenOver, number)
            case .wrongOffset(let offset): (.wrongOffset, UInt64(offset))
            case .tooLong: (.tooLong, 0)
            case .wrongHash: (.wrongHash, 0)
            case .tooLarge(let limit): (.tooLarge, UInt64(limit))
            case .tooManyUploads: (.tooManyUploads, 0)
            case .quotaUsedUp: (.quotaUsedUp, 0)
            case .diskFull: (.diskFull, 0)
            case .busy: (.busy, 0)
            case .failed: (.failed, 0)
            }
        writer.write(kind.rawValue)
        writer.writeCounter(number)
    }

    /// Reads a reason.
    init(from reader: inout ByteReader) throws(ByteReaderError) {
        guard let kind = Kind(rawValue: try reader.readByte()) else { throw .invalidValue(field: "media refusal") }
        let number = try reader.readCounter()
        switch kind {
        case .gone: self = .gone
        case .ended: self = .ended
        case .takenOver: self = .takenOver(by: number)
        case .wrongOffset: self = .wrongOffset(has: Int(number))
        case .tooLong: self = .tooLong
        case .wrongHash: self = .wrongHash
        case .tooLarge: self = .tooLarge(limit: Int(number))
        case .tooManyUploads: self = .tooManyUploads
        case .quotaUsedUp: self = .quotaUsedUp
        case .diskFull: self = .diskFull
        case .busy: self = .busy
        case .failed: self = .failed
        }
    }
}
