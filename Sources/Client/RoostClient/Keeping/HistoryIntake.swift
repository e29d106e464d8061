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

    private static let lifetimeMax: UInt32 = 365 * 24 * 3600

    static func jobs(in history: History) throws -> [Job] {
        try history.settings("intake").compactMap { try history.value(Job.self, named: "intake \($0)") }
    }

    private static func put(_ job: Job, in history: History) throws {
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

    /// The other device has given it up.
    static func stop(_ id: [UInt8], from device: DeviceID, in history: History) throws {
        for var job in try jobs(in: history) where job.progress.device == device.rawValue && job.id == id {
            if !job.progress.hasEnded { job.progress.stage = .stopped }
            try put(job, in: history)
        }
    }

    /// The job stays, because the other device may offer it again.
    static func end(_ shown: HistoryTransfer, _ client: isolated RoostClient) throws(RoostClient.Failure) {
        try client.step { step in
            for var job in try jobs(in: step.history) where shown.covers(job.progress) {
                job.progress.isDismissed = true
                if job.progress.hasEnded { return try put(job, in: step.history) }
                job.progress.stage = .stopped
                try report(job, in: step.history)
            }
        }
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
            deleted: UInt64(clamping: job.progress.deleted), state: job.progress.stage.rawValue)
        try history.write(.transferReport(report), to: history.user)
    }

    /// Stores a change, and throws if the transfer has ended, or another one has taken its place.
    private static func change(_ job: Job, _ client: isolated RoostClient, _ body: (inout Job, History) throws -> Void)
        throws -> Job
    {
        try client.step { step in
            guard let stored = try jobs(in: step.history).first(where: { $0.id == job.id }), !stored.progress.hasEnded
            else {
                throw RoostClient.Failure.cancelled
            }
            var next: Job = stored
            try body(&next, step.history)
            if next != stored { try report(next, in: step.history) }
            return next
        }
    }

    private static func advance(_ begun: Job, _ client: isolated RoostClient) async throws {
        let isLinked: Bool = try HistoryTransfer.isOther(begun.progress.device, client)
        guard let file = begun.head else {
            if !isLinked { _ = try change(begun, client) { job, _ in job.progress.stage = .expired } }
            return
        }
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
        try countFiles(of: head, job, mayBeSupplied: isLinked, client)
        // Each kept file wakes this work, and each report is a message.
        _ = await RoostClient.sleep(.seconds(2))
    }

    private static func countFiles(of head: Head, _ job: Job, mayBeSupplied: Bool, _ client: isolated RoostClient)
        throws
    {
        let ids: [FileID] = head.files.compactMap { FileID($0) }
        let kept: [FileID: Int] = try FileKeeper.shelf(of: client).sizes()
        // A program that makes no copies leaves the files to the next one that does.
        let hasNoRoom: Bool = try FileKeeper.budget(of: client) == 0 && client.files.keeper.defaultBudget != nil
        let unkept: Set<FileID> = client.files.keeper.unkept
        _ = try change(job, client) { job, history in
            // A message may have been deleted since.
            let lacking: [FileID] = try ids.filter { try kept[$0] == nil && !history.messages(withFile: $0).isEmpty }
            // What the person has freed since will not come.
            var coming: Set<FileID> = Set(try FileLedger(history).entries().map(\.file)).intersection(lacking)
            if !mayBeSupplied { coming.subtract(try FileLedger(history).expired()) }
            job.progress.files = ids.count - lacking.count
            job.progress.stage = coming.isEmpty ? .done : hasNoRoom || !unkept.isDisjoint(with: coming) ? .full : .files
        }
    }

    private static func takePart(of head: Head, _ job: Job, _ client: isolated RoostClient) async throws -> Job {
        guard let part = head.parts.dropFirst(job.parts).first else {
            let next: Job = try change(job, client) { job, history in
                job.progress.stage = .files
                for id in head.files.compactMap({ FileID($0) }) { try FileLedger(history).take(id) }
                for one in head.lifetimes ?? [] where Address(one.chat) != nil && one.lifetimeS <= lifetimeMax {
                    // Without a time, it replaces no change that this device knows.
                    try history.setLifetime(one.lifetimeS, in: one.chat, changedAt: 0)
                }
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
            let taken: TransferredRecords.Count = try TransferredRecords(history).take(records)
            job.progress.messages += taken.messages
            job.progress.deleted += taken.deleted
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
