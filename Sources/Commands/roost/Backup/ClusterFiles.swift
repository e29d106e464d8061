import Foundation
import RoostBackup
import RoostConnection
import RoostCore
import RoostFiles
import RoostMedia
import RoostTransport

/// The cluster's media files, over the admin port.
actor ClusterFiles: BackupFiles {
    private struct Progress: Decodable {
        let nextPart: Int
    }

    /// How long a file stays whose holders are not known.
    static let rebuiltDays: Int = 30
    private static let path = "/admin/v1/backup/files"
    /// How often one file may begin again.
    private static let restartsMax = 5
    /// An older list is fetched again, so that a slow backup takes the latest files too.
    private static let listAgeMax = Duration.seconds(10)

    private let admin: AdminClient
    /// One answer lists several slots.
    private var lists: [Int: [String: UInt64]] = [:]
    private var listedAt: ContinuousClock.Instant = .now

    init(admin: AdminClient) {
        self.admin = admin
    }

    func list(_ slot: Int) async throws -> [(name: String, version: UInt64)] {
        if lists[slot] == nil || .now - listedAt > Self.listAgeMax {
            let answer = try await admin.get("\(Self.path)?slot=\(slot)", as: [[String: UInt64]].self)
            (lists, listedAt) = (Dictionary(uniqueKeysWithValues: zip(slot..., answer)), .now)
        }
        guard let files = lists.removeValue(forKey: slot) else { throw Refused("The node did not list slot \(slot).") }
        return files.sorted { $0.key < $1.key }.map { (name: $0.key, version: $0.value) }
    }

    func file(_ name: String) async throws -> BackupFile? {
        let record: [UInt8]
        do {
            record = try await admin.get("\(Self.path)/\(name)?damage=true")
        } catch ClientError.refused(_, _, let code, _) where code == "UNREADABLE" {
            throw BackupError.unreadable(name: name)
        }
        guard !record.isEmpty else { return nil }
        return BackupFile(name: name, record: record, length: try StoredFile(decoding: record).length)
    }

    func piece(_ index: Int, of file: BackupFile) async throws -> [UInt8]? {
        let record: StoredFile = try Self.record(of: file)
        let range: Range<Int> = record.range(ofPart: index)
        let digest: String = Base64URL.encode(record.digest(ofPart: index))
        let bytes: [UInt8] = try await admin.get(
            "\(Self.path)/\(file.name)/\(digest)?offset=\(range.lowerBound)&count=\(range.count)")
        guard !bytes.isEmpty else { return nil }
        guard record.isPart(index, bytes) else {
            throw Refused("The file \(file.name) was damaged on its way from the node. Run the backup again.")
        }
        return bytes
    }

    static func check(_ file: BackupFile) throws {
        _ = try record(of: file)
    }

    /// The id is the hash of the parts' hashes, so the content proves itself.
    static func rebuilt(_ name: String, pieces: Int, piece: (Int) async throws -> [UInt8]) async throws -> BackupFile? {
        var (digests, length): ([UInt8], Int) = ([], 0)
        for index in 0..<pieces {
            let bytes: [UInt8] = try await piece(index)
            digests += SHA256.hash(bytes)
            length += bytes.count
        }
        let record = StoredFile(length: length, digests: digests, keptUntil: WallClock.now + TimeSpan.days(rebuiltDays))
        guard let id = FileID(name), record.isRecord(of: id) else { return nil }
        return BackupFile(name: name, record: record.encode(), length: length)
    }

    func restore(_ file: BackupFile, piece: @escaping @Sendable (Int) async throws -> [UInt8]) async throws {
        let record: StoredFile = try Self.record(of: file)
        var (index, restarts) = (0, 0)
        while index < record.partCount {
            let part = RestoredPart(index, of: record, bytes: try await piece(index))
            let answer: [UInt8] = try await admin.post("/admin/v1/restore/files", bytes: part.encode())
            let next: Int = try JSONDecoder().decode(Progress.self, from: Data(answer)).nextPart
            if next <= index { restarts += 1 }
            guard next >= 0, restarts <= Self.restartsMax else {
                throw Refused("The nodes keep losing the file \(file.name). See roost status, then restore again.")
            }
            index = next
        }
    }

    private static func record(of file: BackupFile) throws -> StoredFile {
        let record = try StoredFile(decoding: file.record)
        guard let id = FileID(file.name), record.isRecord(of: id), record.length == file.length else {
            throw Refused("a record belongs to another file")
        }
        return record
    }
}
