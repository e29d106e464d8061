import Foundation
import NIOHTTP1
import RoostConnection
import RoostCore
import RoostEncryption
import RoostFiles

/// Takes the history that another own device offers, part by part, and tells that device how much has arrived.
enum HistoryIntake {
    private typealias Head = HistoryTransfer.Head

    /// It is stored with each part.
    struct Job: Codable, Equatable {
        let id: [UInt8]
        var head: SharedFile?
        var parts: Int = 0
        var progress: HistoryTransfer
    }

    static func jobs(in history: History) throws -> [Job] {
        try history.settings("intake").compactMap { try history.value(Job.self, named: "intake \($0)") }
    }

    static func put(_ job: Job, in history: History) throws {
        try history.setValue(job, named: "intake \(job.progress.device)")
        if job.progress.hasEnded { try history.setValue(nil, named: headName(job)) }
    }

    private static func headName(_ job: Job) -> String { "intakeHead \(job.progress.device)" }

    /// The other device repeats its offer to ask for a report.
    static func take(
        _ id: [UInt8], head: SharedFile?, from device: DeviceID, of client: isolated RoostClient, in step: Step
    )
        throws
    {
        let known: Job? = try jobs(in: step.history).first { $0.progress.device == device.rawValue && $0.id == id }
        var job: Job = known ?? Job(id: id, progress: HistoryTransfer(device: device.rawValue, isOutgoing: false))
        if known == nil { try step.history.setValue(nil, named: headName(job)) }
        job.head = job.head ?? head
        try report(job, in: step.history)
        step.afterCommit { wake(client) }
    }

    static func wake(_ client: isolated RoostClient) {
        client.files.taking.wake(client) { client in
            for job in try client.read(jobs) where !job.progress.hasEnded { try await advance(job, client) }
        }
    }

    private static func report(_ job: Job, in history: History) throws {
        try put(job, in: history)
        let report: TransferReport = TransferReport(
            id: job.id, messages: UInt64(clamping: job.progress.messages), files: UInt64(clamping: job.progress.files),
            state: job.progress.stage.rawValue)
        try history.write(.transferReport(report), to: history.user)
    }

    /// Stores a change, and throws if another transfer has taken the place of this one.
    private static func change(_ job: Job, _ client: isolated RoostClient, _ body: (inout Job, History) throws -> Void)
        throws -> Job
    {
        try client.step { step in
            guard let stored = try jobs(in: step.history).first(where: { $0.id == job.id }) else {
                throw RoostClient.Failure.cancelled
            }
            var next: Job = stored
            try body(&next, step.history)
            if next != stored { try report(next, in: step.history) }
            return next
        }
    }

    private static func advance(_ begun: Job, _ client: isolated RoostClient) async throws {
        guard let file = begun.head else { return }
        var job: Job = begun
        var head: Head? = try client.read { try $0.value(Head.self, named: headName(job)) }
        if head == nil {
            head = try await OpenedBackups.load(file.id.description, by: client) { try open(file, $0) }
            job = try change(job, client) { job, history in
                try history.setValue(head, named: headName(job))
                job.progress.stage = head == nil ? .expired : .messages
                (job.progress.allMessages, job.progress.allFiles) = (head?.messages ?? 0, head?.files.count ?? 0)
            }
        }
        guard let head else { return }
        while job.progress.stage == .messages { job = try await takePart(of: head, job, client) }
        guard !job.progress.hasEnded else { return }
        let ids: [FileID] = head.files.compactMap { FileID($0) }
        let (kept, isKeeping): ([FileID: Int], Bool) = (
            try FileKeeper.shelf(of: client).sizes(), try FileKeeper.budget(of: client) > 0
        )
        let unkept: Set<FileID> = client.files.keeper.unkept
        _ = try change(job, client) { job, history in
            // A message may have been deleted since.
            let named: Set<FileID> = Set(try FileLedger(history).entries().map(\.file))
            let lacking: [FileID] = ids.filter { kept[$0] == nil && named.contains($0) }
            job.progress.files = ids.count - lacking.count
            job.progress.stage =
                lacking.isEmpty || !isKeeping ? .done : unkept.isDisjoint(with: lacking) ? .files : .full
        }
        // Each kept file wakes this work, and each report is a message.
        _ = await RoostClient.sleep(.seconds(2))
    }

    private static func takePart(of head: Head, _ job: Job, _ client: isolated RoostClient) async throws -> Job {
        guard let part = head.parts.dropFirst(job.parts).first else {
            let next: Job = try change(job, client) { job, history in
                job.progress.stage = .files
                for id in head.files.compactMap({ FileID($0) }) { try FileLedger(history).setExpired(id, false) }
                for conversation in try history.conversations() { history.emit(.conversation(conversation)) }
            }
            FileKeeper.scan(client)
            // The names of its groups are not in the parts.
            if case .online = client.connection { client.catchUp() }
            await delete(head.parts.compactMap { FileID($0.id) } + [job.head?.id].compactMap(\.self), client)
            return next
        }
        let records: [BackupFormat.Record]? = try await OpenedBackups.load(part.id, by: client, open: part.open)
        return try change(job, client) { job, history in
            guard let records else { return job.progress.stage = .expired }
            job.progress.messages += try BackupRecords(history).take(transferred: records)
            job.parts += 1
        }
    }

    private static func delete(_ uploads: [FileID], _ client: isolated RoostClient) async {
        do throws(RoostClient.Failure) {
            for id in uploads { try await client.request(.DELETE, "/v1/media/\(id)") }
        } catch {
            // They end by themselves.
        }
    }

    private static func open(_ file: SharedFile, _ stored: [UInt8]) throws -> [UInt8] {
        guard stored.count == file.layout.storedSize else { throw FileDamage.wrongLength }
        let cipher: FileCipher = FileCipher(key: file.key, layout: file.layout)
        return try (0..<file.layout.chunkCount).flatMap {
            try cipher.open(Array(stored[file.layout.stored(ofChunk: $0)]), chunk: $0)
        }
    }
}
