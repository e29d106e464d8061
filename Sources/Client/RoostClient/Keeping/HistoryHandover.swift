import Foundation
import GRDB
import RoostConnection
import RoostCore
import RoostDevice
import RoostEncryption
import RoostFiles

/// Uploads the history for another own device, in the parts of a backup, and follows that device's reports.
enum HistoryHandover {
    /// It is stored with each round of parts.
    private struct Job: Codable {
        let id: [UInt8]
        var list: HistoryTransfer.Head = HistoryTransfer.Head(parts: [], messages: 0, files: [])
        /// The last message that is in a part.
        var after: Int64 = 0
        var head: SharedFile?
        /// How often it has begun again, because a part had expired.
        let restarts: Int
    }

    private static let keptDays: Int = 7
    private static let restartsMax: Int = 2
    private static let pagesOfRound: Int = 8

    static func progress(in history: History) throws -> [HistoryTransfer] {
        try history.settings("handover").compactMap { try history.value(HistoryTransfer.self, named: "handover \($0)") }
    }

    private static func job(for device: UInt64, in history: History) throws -> Job? {
        try history.value(Job.self, named: "handoverJob \(device)")
    }

    private static func change(_ device: UInt64, in history: History, _ body: (inout HistoryTransfer) -> Void) throws {
        guard var progress = try progress(in: history).first(where: { $0.device == device }) else { return }
        body(&progress)
        try history.setValue(progress, named: "handover \(device)")
        if progress.hasEnded { try history.setValue(nil, named: "handoverJob \(device)") }
    }

    static func end(_ shown: HistoryTransfer, _ client: isolated RoostClient) throws(RoostClient.Failure) {
        try client.step { step in
            guard try progress(in: step.history).contains(where: shown.covers) else { return }
            let open: Job? = try job(for: shown.device, in: step.history)
            for word in ["handover", "handoverJob"] { try step.history.setValue(nil, named: "\(word) \(shown.device)") }
            guard let open, client.state == .ready, try HistoryTransfer.isOther(shown.device, client) else { return }
            try client.machine?.tell(DeviceID(shown.device), .transferStopped(id: open.id), now: client.now)
        }
    }

    static func begin(to device: UInt64, _ client: isolated RoostClient) throws(RoostClient.Failure) {
        guard client.state == .ready else { throw .notLinked }
        guard try HistoryTransfer.isOther(device, client) else {
            throw .invalid(reason: "\(device) is no other linked device")
        }
        try client.step { step in
            let id: [UInt8] = try addJob(for: device, restarts: 0, in: step.history)
            try client.machine?.tell(DeviceID(device), .transfer(id: id, head: nil), now: client.now)
        }
        wake(client)
    }

    private static func addJob(for device: UInt64, restarts: Int, in history: History) throws -> [UInt8] {
        var random = GeneratedRandomness(SystemRandomNumberGenerator())
        let job: Job = Job(id: random.bytes(16), restarts: restarts)
        try history.setValue(HistoryTransfer(device: device, isOutgoing: true), named: "handover \(device)")
        try history.setValue(job, named: "handoverJob \(device)")
        return job.id
    }

    static func take(_ report: TransferReport, from device: DeviceID, of client: isolated RoostClient, in step: Step)
        throws
    {
        let stage: HistoryTransfer.Stage? = HistoryTransfer.Stage(rawValue: report.state)
        guard let job = try job(for: device.rawValue, in: step.history), job.id == report.id,
            job.head != nil || stage == .stopped
        else { return }
        if stage == .expired, job.restarts < restartsMax {
            _ = try addJob(for: device.rawValue, restarts: job.restarts + 1, in: step.history)
            return step.afterCommit { wake(client) }
        }
        try change(device.rawValue, in: step.history) {
            ($0.messages, $0.files) = (Int(clamping: report.messages), Int(clamping: report.files))
            ($0.deleted, $0.stage) = (Int(clamping: report.deleted), stage ?? $0.stage)
        }
    }

    /// Each connection repeats the offer, and so asks for a report. A restore may have lost either.
    static func wake(_ client: isolated RoostClient) {
        client.files.giving.wake(client) { client in
            for open in try client.read(progress) where !open.hasEnded { try await advance(to: open.device, client) }
        }
    }

    private static func advance(to device: UInt64, _ client: isolated RoostClient) async throws {
        while let known = try client.read({ try job(for: device, in: $0) }) {
            guard try HistoryTransfer.isOther(device, client) else {
                return try client.read { try change(device, in: $0) { $0.stage = .expired } }
            }
            if let head = known.head {
                return try client.step { _ in
                    try client.machine?.tell(DeviceID(device), .transfer(id: known.id, head: head), now: client.now)
                }
            }
            let next: Job = try await upload(after: known, client)
            try client.read { history in
                // The person may have given it up, or begun it again.
                guard try job(for: device, in: history)?.id == next.id else { return }
                try history.setValue(next, named: "handoverJob \(device)")
                try change(device, in: history) {
                    ($0.allMessages, $0.allFiles) = (next.list.messages, next.list.files.count)
                }
            }
        }
    }

    /// Uploads the next parts, or after the last one the head.
    private static func upload(after job: Job, _ client: isolated RoostClient) async throws -> Job {
        var (next, cutter): (Job, BackupFormat.Cutter) = (job, BackupFormat.Cutter())
        var files: Set<String> = Set(job.list.files)
        for _ in 0..<pagesOfRound {
            for row in try client.read({ try BackupRecords($0).page(after: next.after) }) {
                next.after = row.id
                if row.record?.content != nil { next.list.messages += 1 }
                if let name = row.file, FileID(name).map(FileKeeper.shelf(of: client).has) == true {
                    files.insert(name)
                }
                guard let record = row.record, let part = try cutter.add(record) else { continue }
                next.list.parts.append(try await client.upload(part: part, days: keptDays))
            }
        }
        if let part = cutter.rest() { next.list.parts.append(try await client.upload(part: part, days: keptDays)) }
        next.list.files = files.sorted()
        guard next.after == job.after else { return next }
        next.list.lifetimes = try client.read { history in
            try history.rows("SELECT id, lifetime FROM conversation WHERE lifetime > 0").map {
                HistoryTransfer.Lifetime(chat: $0[0], lifetimeS: $0[1])
            }
        }
        next.head = try await upload(head: Array(try History.json(next.list)), client)
        return next
    }

    private static func upload(head json: [UInt8], _ client: isolated RoostClient) async throws -> SharedFile {
        var random = GeneratedRandomness(SystemRandomNumberGenerator())
        guard let key = FileKey(random.bytes(FileKey.keyBytes)), let layout = FileLayout(size: json.count) else {
            throw RoostClient.Failure.tooLong
        }
        let cipher: FileCipher = FileCipher(key: key, layout: layout)
        let sealed: [UInt8] = (0..<layout.chunkCount).flatMap {
            cipher.seal(Array(json[layout.plain(ofChunk: $0)]), chunk: $0)
        }
        return SharedFile(
            id: try await client.transfers().send(bytes: sealed, days: keptDays), key: key, layout: layout)
    }
}
