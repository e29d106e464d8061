import RoostCore
import RoostFiles
import RoostMedia
import Testing

@Suite struct UploadTests {
    private static let day: WallTime = 0 + UploadTable.lifetime

    private static func minute(_ number: UInt64) -> WallTime { 0 + .seconds(60 * number) }

    @Test func `a token is one word for paths and file names, and has one spelling`() throws {
        let token = token(0x1234_5678_9ABC_DEF0)
        let text = "\(token)"
        #expect(text.count == 65 && text.hasPrefix("\(token.file)"))
        #expect(text.allSatisfy { $0.isLetter || $0.isNumber || $0 == "-" || $0 == "_" })
        #expect(UploadToken(text) == token)
        for wrong in ["", "..", "../../etc/passwd", String(text.dropLast()), text + "A", "." + text.dropFirst()] {
            #expect(UploadToken(wrong) == nil, "\(wrong)")
        }
        #expect(UploadToken(text.dropLast() + "/") == nil)
    }

    @Test func `an older request cannot continue once a newer one does`() throws {
        var upload = OwnedUpload(terms: terms(), now: 1)
        try upload.accept(UploadClaim(number: 5, tieBreaker: 1), now: 2)
        try upload.accept(UploadClaim(number: 5, tieBreaker: 2), now: 3)
        #expect(throws: MediaRefusal.takenOver(by: 5)) {
            try upload.accept(UploadClaim(number: 5, tieBreaker: 1), now: 4)
        }
        try upload.accept(UploadClaim(number: 6, tieBreaker: 0), now: 5)
    }

    @Test func `repeated bytes are skipped, gaps and surplus bytes are refused`() throws {
        var upload = OwnedUpload(terms: terms(100), now: 1)
        upload.wrote(upTo: 60)
        #expect(try upload.known(of: 20, at: 60) == 0)
        #expect(try upload.known(of: 20, at: 50) == 10)
        #expect(try upload.known(of: 20, at: 0) == 20)
        #expect(throws: MediaRefusal.wrongOffset(has: 60)) { try upload.known(of: 1, at: 61) }
        #expect(throws: MediaRefusal.tooLong) { try upload.known(of: 41, at: 60) }
        #expect(throws: MediaRefusal.tooLong) { try upload.known(of: .max, at: 60) }
        #expect(throws: MediaRefusal.wrongOffset(has: 60)) { try upload.known(of: 1, at: -1) }
        #expect(!upload.isComplete)
        upload.wrote(upTo: 100)
        #expect(upload.isComplete)
    }

    @Test func `an account may begin thousands of uploads, but only a few stay`() throws {
        var table = UploadTable(limits: MediaLimits(uploads: 4, bytesPerDay: 1 << 40))
        var ended: [UploadToken] = []
        for number in 0..<10_000 as Range<UInt64> {
            let begin = try table.begin(token(number), terms(), now: Self.minute(number))
            if case .new(let replaced?) = begin { ended.append(replaced) }
        }
        #expect(table.count == 4)
        #expect(ended == (0..<9996).map { token($0) }, "the oldest one ends")
        #expect(throws: MediaRefusal.tooManyUploads, "all four are in use") {
            try table.begin(token(10_000), terms(), now: Self.minute(9996))
        }
        #expect(try table.begin(token(10_000), terms(by: "bob"), now: 0) == .new(replacing: nil))
    }

    @Test func `beginning again does no harm, and nobody joins another account's upload`() throws {
        var table = UploadTable(limits: MediaLimits())
        #expect(try table.begin(token(1), terms(), now: 1) == .new(replacing: nil))
        #expect(try table.begin(token(1), terms(), now: 2) == .known)
        #expect(throws: MediaRefusal.gone) { try table.begin(token(1), terms(by: "eve"), now: 3) }
        table.finish(token(1))
        #expect(table.finishedTerms(of: token(1)) == terms() && table.count == 0)
        #expect(try table.begin(token(1), terms(), now: 4) == .known)
    }

    @Test func `an upload that was ended is remembered for as long as an owner that missed it may keep it`() throws {
        var table = UploadTable(limits: MediaLimits(uploads: 1))
        _ = try table.begin(token(1), terms(begun: 0), now: 0)
        _ = try table.begin(token(2), terms(begun: 0), now: Self.minute(1))
        table.end(token(2))
        for number in 1...2 as ClosedRange<UInt64> {
            #expect(throws: MediaRefusal.ended) {
                try table.begin(token(number), terms(begun: 0), now: Self.minute(1))
            }
            #expect(throws: MediaRefusal.ended) { try table.update(token(number)) { _ throws(MediaRefusal) in } }
        }
        _ = table.expire(now: Self.day)
        #expect(throws: MediaRefusal.gone) { try table.update(token(1)) { _ throws(MediaRefusal) in } }
    }

    @Test func `the daily quota counts what has arrived, and ends with the day`() throws {
        var table = UploadTable(limits: MediaLimits(fileBytes: 200, uploads: 9, bytesPerDay: 250))
        #expect(throws: MediaRefusal.tooLarge(limit: 200)) {
            try table.begin(token(0), terms(201), now: 0)
        }
        _ = try table.begin(token(1), terms(100), now: 0)
        _ = try table.begin(token(2), terms(100), now: 0)
        #expect(throws: MediaRefusal.quotaUsedUp) { try table.begin(token(3), terms(100), now: 0) }
        try table.update(token(2)) { upload throws(MediaRefusal) in upload.wrote(upTo: 40) }
        table.remove(token(2))
        #expect(throws: MediaRefusal.quotaUsedUp) { try table.begin(token(3), terms(111), now: 0) }
        _ = try table.begin(token(3), terms(100), now: 0)
        table.finish(token(1))
        table.finish(token(3))
        #expect(throws: MediaRefusal.quotaUsedUp) { try table.begin(token(4), terms(20), now: 0) }
        _ = try table.begin(token(4), terms(100, begun: Self.day), now: Self.day)
    }

    @Test func `uploads end after a day`() throws {
        var table = UploadTable(limits: MediaLimits())
        _ = try table.begin(token(1), terms(begun: 0), now: 0)
        _ = try table.begin(token(2), terms(begun: 10), now: 10)
        table.finish(token(2))
        #expect(table.expire(now: Self.day - .milliseconds(1)) == [])
        #expect(table.expire(now: Self.day) == [token(1)])
        #expect(table.expire(now: Self.day + .milliseconds(10)) == [token(2)])
        #expect(throws: MediaRefusal.gone) { try table.update(token(1)) { _ throws(MediaRefusal) in } }
    }
}
