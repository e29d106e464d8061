import RoostCore
import RoostFiles

extension MediaRequest {
    private enum Kind: UInt8 {
        case begin = 1
        case claim = 2
        case append = 3
        case sync = 4
        case readUpload = 5
        case abandon = 6
        case find = 7
        case read = 8
        case delete = 9
        case copy = 10
        case compare = 11
        case list = 12
        case describe = 13
        case restore = 14
        case adopt = 15
    }

    func write(to writer: inout ByteWriter) {
        switch self {
        case .begin(let token, let terms):
            writer.write(Kind.begin.rawValue)
            writer.write(token)
            terms.write(to: &writer)
        case .claim(let token, let account, let claim):
            writer.write(Kind.claim.rawValue)
            writer.write(token)
            writer.writeText(account.text)
            writer.write(claim)
        case .append(let token, let claim, let offset):
            writer.write(Kind.append.rawValue)
            writer.write(token)
            writer.write(claim)
            writer.writeCount(offset)
        case .sync(let token, let claim):
            writer.write(Kind.sync.rawValue)
            writer.write(token)
            writer.write(claim)
        case .readUpload(let token, let offset, let count):
            writer.write(Kind.readUpload.rawValue)
            writer.write(token)
            writer.writeCount(offset)
            writer.writeCount(count)
        case .abandon(let token, let account):
            writer.write(Kind.abandon.rawValue)
            writer.write(token)
            writer.writeText(account.text)
        case .find(let file):
            writer.write(Kind.find.rawValue)
            writer.writeRaw(file.bytes)
        case .read(let file, let offset, let count):
            writer.write(Kind.read.rawValue)
            writer.writeRaw(file.bytes)
            writer.writeCount(offset)
            writer.writeCount(count)
        case .delete(let file, let account, let time):
            writer.write(Kind.delete.rawValue)
            writer.writeRaw(file.bytes)
            writer.writeText(account.text)
            writer.writeNumber(time)
        case .copy(let file, let record):
            writer.write(Kind.copy.rawValue)
            writer.writeRaw(file.bytes)
            record.write(to: &writer)
        case .compare(let digests):
            writer.write(Kind.compare.rawValue)
            writer.write(digests: digests)
        case .list(let places, let last):
            writer.write(Kind.list.rawValue)
            writer.write(places: places)
            writer.write(last != nil)
            if let last { writer.writeRaw(last.bytes) }
        case .describe(let file):
            writer.write(Kind.describe.rawValue)
            writer.writeRaw(file.bytes)
        case .restore(let file, let record, let part):
            writer.write(Kind.restore.rawValue)
            writer.writeRaw(file.bytes)
            record.write(to: &writer)
            writer.writeCount(part)
        case .adopt(let file, let record):
            writer.write(Kind.adopt.rawValue)
            writer.writeRaw(file.bytes)
            record.write(to: &writer)
        }
    }

    init(from reader: inout ByteReader) throws(ByteReaderError) {
        guard let kind = Kind(rawValue: try reader.readByte()) else { throw .invalidValue(field: "media request") }
        switch kind {
        case .begin: self = .begin(try reader.readUploadToken(), try UploadTerms(from: &reader))
        case .claim:
            self = .claim(try reader.readUploadToken(), by: try reader.readUserName(), try reader.readClaim())
        case .append:
            self = .append(try reader.readUploadToken(), try reader.readClaim(), offset: try reader.readOffset())
        case .sync: self = .sync(try reader.readUploadToken(), try reader.readClaim())
        case .readUpload:
            self = .readUpload(
                try reader.readUploadToken(), offset: try reader.readOffset(),
                count: try reader.readCount(limit: MediaRequest.bodyBytesMax))
        case .abandon: self = .abandon(try reader.readUploadToken(), by: try reader.readUserName())
        case .find: self = .find(try reader.readFileID())
        case .read:
            self = .read(
                try reader.readFileID(), offset: try reader.readOffset(),
                count: try reader.readCount(limit: MediaRequest.bodyBytesMax))
        case .delete:
            self = .delete(
                try reader.readFileID(), by: try reader.readUserName(), at: try reader.readWallTime())
        case .copy: self = .copy(try reader.readFileID(), try StoredFile(from: &reader))
        case .compare: self = .compare(try reader.readDigests())
        case .list: self = .list(try reader.readPlaces(), after: try reader.readBool() ? reader.readFileID() : nil)
        case .describe: self = .describe(try reader.readFileID())
        case .restore:
            let (file, record) = (try reader.readFileID(), try StoredFile(from: &reader))
            self = .restore(file, record, part: try reader.readCount(limit: record.partCount))
        case .adopt: self = .adopt(try reader.readFileID(), try StoredFile(from: &reader))
        }
    }
}

extension MediaAnswer {
    private enum Kind: UInt8 {
        case upload = 1
        case file = 2
        case bytes = 3
        case done = 4
        case refused = 5
        case matches = 6
        case files = 7
    }

    func write(to writer: inout ByteWriter) {
        switch self {
        case .upload(let status):
            writer.write(Kind.upload.rawValue)
            status.terms.write(to: &writer)
            writer.writeCount(status.offset)
            writer.write(status.isStored)
        case .file(let file):
            writer.write(Kind.file.rawValue)
            file.write(to: &writer)
        case .bytes:
            writer.write(Kind.bytes.rawValue)
        case .done:
            writer.write(Kind.done.rawValue)
        case .matches(let matches):
            writer.write(Kind.matches.rawValue)
            writer.writeCount(matches.count)
            for isMatch in matches { writer.write(isMatch) }
        case .files(let digests):
            writer.write(Kind.files.rawValue)
            writer.write(digests: digests)
        case .refused(let refusal):
            writer.write(Kind.refused.rawValue)
            refusal.write(to: &writer)
        }
    }

    init(from reader: inout ByteReader) throws(ByteReaderError) {
        guard let kind = Kind(rawValue: try reader.readByte()) else { throw .invalidValue(field: "media answer") }
        switch kind {
        case .upload:
            self = .upload(
                UploadStatus(
                    terms: try UploadTerms(from: &reader), offset: try reader.readOffset(),
                    isStored: try reader.readBool()))
        case .file: self = .file(try StoredFile(from: &reader))
        case .bytes: self = .bytes
        case .done: self = .done
        case .matches:
            var matches: [Bool] = []
            for _ in 0..<(try reader.readCount(limit: FileDigest.countMax)) { matches.append(try reader.readBool()) }
            self = .matches(matches)
        case .files: self = .files(try reader.readDigests())
        case .refused: self = .refused(try MediaRefusal(from: &reader))
        }
    }
}

extension UploadTerms {
    /// The terms in bytes, as an owner keeps them on disk.
    public func encode() -> [UInt8] {
        var writer = ByteWriter()
        write(to: &writer)
        return writer.bytes
    }

    /// Decodes terms.
    public init(decoding bytes: [UInt8]) throws(ByteReaderError) {
        var reader = ByteReader(bytes)
        try self.init(from: &reader)
        try reader.finish()
    }

    func write(to writer: inout ByteWriter) {
        writer.writeText(account.text)
        writer.writeCount(length)
        writer.writeNumber(begunAt)
        writer.writeNumber(keptUntil)
    }

    init(from reader: inout ByteReader) throws(ByteReaderError) {
        self.init(
            account: try reader.readUserName(), length: try reader.readOffset(),
            begunAt: try reader.readWallTime(), keptUntil: try reader.readWallTime())
    }
}

extension ByteWriter {
    fileprivate mutating func write(_ token: UploadToken) {
        writeRaw(token.file.bytes)
        write(token.secret)
    }

    fileprivate mutating func write(_ claim: UploadClaim) {
        writeCounter(claim.number)
        writeFixed(claim.tieBreaker)
    }
}

extension ByteReader {
    mutating func readFileID() throws(ByteReaderError) -> FileID {
        guard let file = FileID(try readRaw(SHA256.digestBytes)) else { throw .invalidValue(field: "file id") }
        return file
    }

    fileprivate mutating func readUploadToken() throws(ByteReaderError) -> UploadToken {
        UploadToken(file: try readFileID(), secret: try readUniqueID())
    }

    fileprivate mutating func readClaim() throws(ByteReaderError) -> UploadClaim {
        UploadClaim(number: try readCounter(), tieBreaker: try readUInt64())
    }

    fileprivate mutating func readOffset() throws(ByteReaderError) -> Int {
        try readCount(limit: UploadTerms.lengthMax)
    }
}
