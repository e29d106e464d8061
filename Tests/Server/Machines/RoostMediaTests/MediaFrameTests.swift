import RoostCore
import RoostFiles
import RoostMedia
import Testing

@Suite struct MediaFrameTests {
    private static let claim = UploadClaim(number: 77, tieBreaker: .max)
    private static let stored = StoredFile(
        length: 1_500_000, digests: [UInt8](repeating: 7, count: 64),
        holds: [
            .init(account: user("bob"), since: 5, until: 9),
            .init(account: user("alice"), since: 6, until: 8, isDeleted: true),
        ])

    private static let requests: [MediaRequest] = [
        .begin(token(1), terms()), .claim(token(2), by: user("alice"), claim),
        .append(token(3), claim, offset: UploadTerms.lengthMax), .sync(token(4), claim),
        .readUpload(token(5), offset: 7, count: MediaRequest.bodyBytesMax), .abandon(token(6), by: user("bob")),
        .find(file([2])), .read(file([3]), offset: 0, count: 1),
        .delete(file([4]), by: user("carol"), at: 1_798_000_000_000), .copy(file([5]), stored),
        .compare([.places(FileIndex.places, .max), .places(16..<32, 0), .file(file([6]), 7)]),
        .list(16..<32, after: nil), .list(FileIndex.places, after: file([7])), .describe(file([8])),
        .restore(file([9]), stored, part: 1), .adopt(file([10]), stored),
    ]

    private static let answers: [MediaAnswer] =
        [
            .upload(UploadStatus(terms: terms(), offset: 100, isStored: true)), .file(stored), .bytes, .done,
            .matches([true, false]), .files([.file(file([6]), 7)]),
        ]
        + [
            .gone, .ended, .takenOver(by: 12), .wrongOffset(has: 13), .tooLong, .wrongHash, .tooLarge(limit: 14),
            .tooManyUploads, .quotaUsedUp, .diskFull, .busy, .failed,
        ].map { MediaAnswer.refused($0) }

    private static let frames =
        requests.map { MediaFrame.request(5, $0) } + answers.map { MediaFrame.answer(.max, $0) }
        + [
            .hello(
                MediaHello(
                    cluster: UniqueID(high: 1, low: 2), from: UniqueID(high: 3, low: 4), to: .init(high: 5, low: 6)))
        ]

    @Test(arguments: frames)
    func `every frame is read as it was written, and none of its beginnings is`(frame: MediaFrame) throws {
        let bytes = frame.encode(bodyBytes: 9)
        let head = Array(bytes[MediaFrame.prefixBytes...])
        #expect(Array(bytes[..<4]) == (0..<4).map { UInt8(truncatingIfNeeded: head.count >> (8 * $0)) })
        #expect(Array(bytes[4..<8]) == [9, 0, 0, 0])
        #expect(try MediaFrame(head: head) == frame)
        for count in 0..<head.count {
            #expect(throws: ByteReaderError.self) { try MediaFrame(head: Array(head[..<count])) }
        }
        #expect(throws: ByteReaderError.self) { try MediaFrame(head: head + [0]) }
    }

    @Test func `lengths beyond every file are refused`() {
        var writer = ByteWriter()
        writer.write(UInt8(2))
        writer.writeFixed(UInt64(1))
        writer.write(UInt8(8))
        writer.writeRaw(file([1]).bytes)
        writer.writeVarint(UInt64(1) << 63)
        writer.writeVarint(1)
        #expect(throws: ByteReaderError.self) { try MediaFrame(head: writer.bytes) }
    }

    @Test func `digests beyond the ring, and too many of them, are refused`() {
        let many = [FileDigest](repeating: .places(0..<1, 0), count: FileDigest.countMax + 1)
        for digests in [[FileDigest.places(1..<FileIndex.places.count + 1, 0)], many] {
            let bytes = MediaFrame.request(1, .compare(digests)).encode(bodyBytes: 0)
            #expect(throws: ByteReaderError.self) { try MediaFrame(head: Array(bytes[MediaFrame.prefixBytes...])) }
        }
    }

    @Test func `a media connection cannot be taken for one with messages`() {
        let length = MediaHello.magic[..<4].reversed().reduce(0) { $0 << 8 | Int($1) }
        #expect(length > Limits.peerFrameBytesMax)
    }
}
