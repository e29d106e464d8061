import Foundation
import RoostClient
import RoostEncryption
import Testing

struct BackupRecordTests {
    private struct Vectors: Decodable {
        struct Merge: Decodable {
            let rule: String
            let backups: [[BackupFormat.Record]]
            let merged: [BackupFormat.Record]
        }

        let records: [BackupFormat.Record]
        let merges: [Merge]
    }

    private let vectors: Vectors

    init() throws {
        var url: URL = URL(fileURLWithPath: #filePath).resolvingSymlinksInPath()
        for _ in 0..<3 { url.deleteLastPathComponent() }
        vectors = try JSONDecoder().decode(
            Vectors.self, from: Data(contentsOf: url.appending(path: "Vectors/backup.json")))
    }

    @Test func `each record is restored once, and saved as it came`() throws {
        let history: TestHistory = try TestHistory()
        try history.run { try (vectors.records + vectors.records).forEach(BackupRecords($0, steady: ["bob"]).restore) }
        // The message that an admin has deleted is also the first of those that are gone, for release 0.7.
        let saved: [BackupFormat.Record] = try history.run {
            try BackupRecords($0).page(after: 0).compactMap(\.record) + BackupRecords($0).gone().dropFirst()
        }
        #expect(saved.count == vectors.records.count)
        for (record, expected) in zip(saved, vectors.records) { #expect(record == expected) }
        #expect(
            try history.messages().prefix(7).map(\.status) == [nil, .read, .failed, .sent, .delivered, nil, .expired])
        #expect(try history.texts().contains("bob has a new identity"))
        #expect(try !history.texts().contains("made by a newer app"))
    }

    @Test func `the first head with identities opens`() throws {
        let file = URL(fileURLWithPath: #filePath).appending(path: "../../../released/records/backup-head")
        let head = try JSONDecoder().decode(BackupFormat.Head.self, from: Data(contentsOf: file.standardized))
        #expect(head.identities == ["erin": Data(repeating: 7, count: 32)])
    }

    @Test func `the first head with deletions opens`() throws {
        let file = URL(fileURLWithPath: #filePath).appending(path: "../../../released/records/backup-deletions")
        let head = try JSONDecoder().decode(BackupFormat.Head.self, from: Data(contentsOf: file.standardized))
        let json: String = #"""
            [{"id": "DMbgPwoxFzptau5EgySjiA==", "chat": "~f7d3f8f2aec8707d", "author": "jonas", "atMs": 1799178085531}]
            """#
        let records = try JSONDecoder().decode([BackupFormat.Record].self, from: Data(json.utf8))
        let left = try JSONEncoder().encode(UnmetDeletion.apply(head.deletions ?? [], to: [records]))
        #expect(String(decoding: left, as: UTF8.self) == #"[[{"id":"DMbgPwoxFzptau5EgySjiA=="}]]"#)
    }

    @Test func `backups are joined as the vectors say`() {
        for merge in vectors.merges { #expect(BackupFormat.merge(merge.backups) == merge.merged, "\(merge.rule)") }
    }

    @Test func `earlier versions undo what a stolen device has deleted`() throws {
        let history: TestHistory = try TestHistory()
        try history.receive(.text("erased"), from: "carol", in: "carol")
        let own: MessageID = try history.receive(.text("own"), from: "alice")
        let regretted: MessageID = try history.receive(.text("regretted"))
        let full: [BackupFormat.Record] = try history.run { try BackupRecords($0).page(after: 0).compactMap(\.record) }
        try history.receive(.erasure(), from: "alice", in: "carol", minute: 1)
        try history.receive(.deletion(own), from: "alice", minute: 1)
        try history.receive(.deletion(regretted), minute: 1)
        let counts: [Int] = try [false, true, true].map { (undeleting: Bool) throws -> Int in
            try history.run { try BackupRecords($0).takeOver(full, undeleting: undeleting) }
        }
        #expect(counts == [0, 2, 0])
        let bodies: [RoostClient.Message.Body] = try history.messages().map(\.body)
        #expect(bodies == [.deleted, .erased, .text("erased"), .text("own")])
    }

    @Test func `an erasure for both reaches other backups`() throws {
        let (old, new) = (try TestHistory(), try TestHistory())
        try old.receive(.text("kept"))
        let full: [BackupFormat.Record] = try old.run { try BackupRecords($0).page(after: 0).compactMap(\.record) }
        try old.receive(.erasure(), minute: 1)
        let gone: [BackupFormat.Record] = try old.run { try BackupRecords($0).gone() }
        try new.run { try BackupFormat.merge([gone, full]).forEach(BackupRecords($0).restore) }
        #expect(try new.texts().isEmpty)
    }
}
