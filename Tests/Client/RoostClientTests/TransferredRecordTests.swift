import Foundation
import RoostClient
import RoostConnection
import RoostCore
import RoostEncryption
import Testing

/// Alice's old device gives its records to her new one.
struct TransferredRecordTests {
    private typealias Records = [BackupFormat.Record]

    private let old: TestHistory
    private let new: TestHistory

    init() throws { (old, new) = (try TestHistory(), try TestHistory()) }

    private func records() throws -> Records {
        try old.run { try BackupRecords($0).page(after: 0).compactMap(\.record) }
    }

    /// The counts of messages, and of deleted ones.
    private func take(_ records: Records) throws -> [Int] {
        let count: TransferredRecords.Count = try new.run { try TransferredRecords($0).take(records) }
        return [count.messages, count.deleted]
    }

    private func deleteAsAdmin(_ hash: MessageID) throws {
        try old.receive(.deletion(hash, author: "bob"), from: "carol", in: TestHistory.group)
        try old.run { history in
            for claim in try AdminDeletions(history).claims() {
                try AdminDeletions(history).decide(claim, admins: ["carol"])
            }
        }
    }

    @Test func `they are read, and obey a deletion that has overtaken them`() throws {
        try old.receive(.text("kept"))
        try new.receive(.deletion(try old.receive(.text("regretted"))))
        for deleted in 0..<2 { #expect(try take(records()) == [2, deleted]) }
        #expect(try new.texts() == ["kept", "this message was deleted"])
        #expect(try new.unread() == 0)
    }

    @Test func `an own erasure keeps them out up to its limit`() throws {
        try old.receive(.text("erased"))
        try old.receive(.text("later"), minute: 2)
        try new.receive(.erasure(upToMs: TestHistory.start.milliseconds + 60_000), from: "alice", minute: 3)
        #expect(try take(records()) == [2, 1])
        #expect(try new.texts().sorted() == ["alice erased the conversation", "later"])
    }

    @Test func `so does the other person's erasure`() throws {
        try old.receive(.text("erased"))
        try new.receive(.text("removed"), hash: try old.receive(.text("removed")))
        try old.receive(.text("later"), minute: 2)
        try new.receive(.erasure(), minute: 1)
        #expect(try take(records()) == [3, 2])
        #expect(try new.texts().sorted() == ["bob erased the conversation", "later"])
    }

    @Test func `a text without an id is added once`() throws {
        let json: String = #"""
            [{"chat": "bob", "author": "bob", "atMs": 1, "content": "eyJ0ZXh0IjoibTEiLCJ0eXBlIjoidGV4dCJ9"},
            {"chat": "bob", "author": "bob", "atMs": 1, "content": "eyJ0ZXh0IjoibTIiLCJ0eXBlIjoidGV4dCJ9"}]
            """#
        for _ in 0..<2 { #expect(try take(JSONDecoder().decode(Records.self, from: Data(json.utf8))) == [2, 0]) }
        #expect(try new.texts() == ["m1", "m2"])
    }

    @Test func `the lines of two devices of the first release stay apart, and come back as the same`() throws {
        for (device, text, time) in [(old, "egg", 1), (new, "hen", 2)] {
            let json: String = #"""
                {"session": {"outbound": [], "inbound": []},
                "lines": [{"kind": {"received": {}}, "peer": "bob", "text": "\#(text)", "time": \#(time)}]}
                """#
            try device.run { try $0.take(JSONDecoder().decode(FormerState.self, from: Data(json.utf8))) }
        }
        #expect(try take(records()) == [1, 0])
        let both: Records = try new.run { try BackupRecords($0).page(after: 0).compactMap(\.record) }
        #expect(BackupFormat.merge([both]).count == 2)
        try old.run { try TransferredRecords($0).take(both) }
        #expect(try old.texts() == ["egg", "hen"])
    }

    @Test(arguments: [false, true], [false, true])
    func `lines that an import has named by their index stay apart`(isBackup: Bool, hasOne: Bool) throws {
        let id: String = Data(MessageID(unencrypted: Array("line 0".utf8)).bytes).base64EncodedString()
        let backups: [Records] = try [("egg", 1), ("hen", 2)].map { text, time in
            let content: String = Data(try Content.text(text).json()).base64EncodedString()
            let json: String = #"""
                [{"id": "\#(id)", "chat": "bob", "author": "bob", "atMs": \#(time), "content": "\#(content)"},
                {"id": "\#(id)"}]
                """#
            return try JSONDecoder().decode(Records.self, from: Data(json.utf8))
        }
        try new.run { history in
            if hasOne { try BackupRecords(history).restore(backups[0][0]) }
            try LineIDs.renew(in: history)
        }
        for _ in 0..<2 {
            if isBackup {
                try new.run { try BackupFormat.merge(backups.map(LineIDs.renew)).forEach(BackupRecords($0).restore) }
            } else {
                for records in backups { #expect(try take(records) == [1, 0]) }
            }
            #expect(try new.texts() == ["egg", "hen"])
            #expect(try new.run { try BackupRecords($0).gone() }.isEmpty)
        }
    }

    @Test(arguments: [("bob", nil, true), ("carol", "bob", true), ("carol", nil, false)] as [(String, String?, Bool)])
    func `a deletion counts in a recovery although its device never had the message`(
        sender: String, named: String?, counts: Bool
    ) throws {
        let hash: MessageID = try old.receive(.text("spam"), in: TestHistory.group)
        let later: TestHistory = try TestHistory()
        try later.receive(.deletion(hash, author: named), from: sender, in: TestHistory.group)
        try later.run { history in
            for claim in try AdminDeletions(history).claims() {
                try AdminDeletions(history).decide(claim, admins: ["carol"])
            }
        }
        later.now += 60 * 86_400_000
        try later.run { try $0.removeExpired() }
        let deletions: [UnmetDeletion]? = try later.run(UnmetDeletion.all)
        let saved: Records = try records()
        try new.run { try UnmetDeletion.apply(deletions ?? [], to: [saved])[0].forEach(BackupRecords($0).restore) }
        #expect(try new.texts() == (counts ? [] : ["spam"]))
        try later.run { _ = try BackupRecords($0).takeOver(saved, undeleting: false) }
        #expect(try later.texts().contains("spam") == !counts)
    }

    @Test(arguments: [("alice", false, false), ("alice", true, true), ("bob", true, false)])
    func `a deletion of what was removed here counts, unless a thief can have sent it`(
        author: String, isEarlier: Bool, isBack: Bool
    ) throws {
        let hash: MessageID = try old.receive(.text("regretted"), from: author)
        try new.receive(.text("regretted"), from: author, hash: hash)
        try new.run { try BackupRecords($0).noteLocalDeletion(of: 1) }
        for content in [Content.erasure(), .deletion(hash), .erasure()] { try new.receive(content, from: author) }
        #expect(try new.run(UnmetDeletion.all)?.count == 1)
        let saved: Records = try records()
        try new.run { _ = try BackupRecords($0).takeOver(saved, undeleting: isEarlier) }
        #expect(try new.texts().last == (isBack ? "regretted" : "this message was deleted"))
    }

    @Test(arguments: ["alice", "carol"], ["alice", "bob"])
    func `earlier versions obey the waiting deletion of another admin, but not an own one`(
        admin: String, author: String
    ) throws {
        let hash: MessageID = try old.receive(.text("spam"), from: author, in: TestHistory.group)
        try new.receive(.deletion(hash, author: author), from: admin, in: TestHistory.group)
        try new.run { history in
            for claim in try AdminDeletions(history).claims() {
                try AdminDeletions(history).decide(claim, admins: [admin])
            }
        }
        #expect(try new.run(UnmetDeletion.all)?.count == 1)
        let saved: Records = try records()
        try new.run { _ = try BackupRecords($0).takeOver(saved, undeleting: true) }
        #expect(try new.texts() == [admin == "alice" ? "spam" : "this message was deleted by an admin"])
    }

    @Test func `a message that is here is deleted, also if its line was once removed`() throws {
        let hash: MessageID = try new.receive(.text("regretted"))
        try new.run { try BackupRecords($0).noteLocalDeletion(of: 1) }
        try new.receive(.deletion(hash))
        #expect(try new.texts() == ["this message was deleted"])
    }

    @Test func `the latest 2,000 deletions without a message stay, also of one author`() throws {
        try new.run { history in
            for minute in 0..<UInt64(2300) {
                try history.receive(.deletion(.random()), hash: .random(), new.arrival(minute: minute))
            }
        }
        new.now += 60 * 86_400_000
        try new.run { try $0.removeExpired() }
        let minutes: [Int64]? = try new.run(UnmetDeletion.all)?.map {
            ($0.atMs - Int64(TestHistory.start.milliseconds)) / 60_000
        }
        #expect(minutes == Array((300..<2300).reversed()))
    }

    @Test func `one that cannot be stored does not count`() throws {
        let json: String = #"""
            [{"id": "AQEBAQEBAQEBAQEBAQEBAQ==", "chat": "bob", "author": "bob", "atMs": 1, "content": "e30="},
            {"chat": "bob", "atMs": 1, "content": "eyJ0ZXh0IjoibTEiLCJ0eXBlIjoidGV4dCJ9"}]
            """#
        #expect(try take(JSONDecoder().decode(Records.self, from: Data(json.utf8))) == [0, 0])
        #expect(try new.texts().isEmpty)
    }

    @Test func `an admin's deletion brings its line, but takes no message that is here`() throws {
        let both: MessageID = try old.receive(.text("spam"), in: TestHistory.group)
        try new.receive(.text("spam"), in: TestHistory.group, hash: both)
        let late: MessageID = try old.receive(.text("spam"), in: TestHistory.group)
        for hash in [both, late] { try deleteAsAdmin(hash) }
        for _ in 0..<2 { #expect(try take(records()) == [0, 0]) }
        try new.receive(.text("spam"), in: TestHistory.group, hash: late)
        #expect(try new.texts() == ["spam", "this message was deleted by an admin"])
    }

    @Test(arguments: [false, true])
    func `an admin's deletion in a backup counts, unless earlier versions are read`(isEarlier: Bool) throws {
        let hash: MessageID = try old.receive(.text("spam"), in: TestHistory.group)
        let full: Records = try records()
        try deleteAsAdmin(hash)
        let backups: [Records] = [try records() + old.run { try BackupRecords($0).gone() }, full]
        let merged: Records = BackupFormat.merge(isEarlier ? BackupFormat.firstOfEach(backups) : backups)
        try new.run { try merged.forEach(BackupRecords($0).restore) }
        #expect(try new.texts() == [isEarlier ? "spam" : "this message was deleted by an admin"])
    }

    @Test func `the first upload from a copy opens whole`() throws {
        let file: URL = URL(fileURLWithPath: #filePath).appending(path: "../../../released/records/upload-of-copy")
        let sample: String = try String(contentsOf: file.standardized, encoding: .utf8)
        let encoder: JSONEncoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        let again: Data = try encoder.encode(JSONDecoder().decode(FileUpload.self, from: Data(sample.utf8)))
        #expect(String(decoding: again, as: UTF8.self) + "\n" == sample)
    }
}
