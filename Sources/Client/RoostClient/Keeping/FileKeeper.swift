import Foundation
import RoostConnection
import RoostEncryption
import RoostFiles

/// Gives this device a copy of each file of its history while the nodes have it, and deletes those of no message.
final class FileKeeper {
    /// Messages need the rest of the disk.
    private static let freeBytesMin: Int = 256 << 20
    /// The pauses between attempts delay all other files. The next connection tries again.
    private static let attemptsMax: Int = 4

    let lane: Lane = Lane()
    /// `nil` until the app has asked for copies.
    var defaultBudget: Int?
    /// The files that wait for room.
    private(set) var unkept: Set<FileID> = []
    /// The last one is next.
    private var due: [FileID] = []
    private var failures: [FileID: Int] = [:]
    private var needsScan: Bool = true

    static func shelf(of client: RoostClient) -> FileShelf {
        FileShelf(folder: client.directory.appending(path: "files").path)
    }

    /// 0 while no copies are made.
    static func budget(of client: isolated RoostClient) throws(RoostClient.Failure) -> Int {
        guard let fallback = client.files.keeper.defaultBudget else { return 0 }
        return try client.read { try FileLedger($0).budget() } ?? fallback
    }

    /// Looks at all files again.
    static func scan(_ client: isolated RoostClient) {
        client.files.keeper.needsScan = true
        look(at: [], client)
    }

    static func look(at ids: [FileID], _ client: isolated RoostClient) {
        guard client.files.keeper.defaultBudget != nil else { return }
        client.files.keeper.due += ids
        client.files.keeper.lane.wake(client) { try await pass($0) }
    }

    /// Call it at the end of a transaction in which messages with files may have come or gone.
    static func follow(_ step: Step, of client: isolated RoostClient) throws {
        guard !step.history.effects.files.isEmpty else { return }
        let ledger: FileLedger = FileLedger(step.history)
        let gone: Set<FileID> = try Set(step.history.effects.files).filter { try ledger.entries(of: $0).isEmpty }
        for id in gone { try ledger.forget(id) }
        let added: [FileID] = step.history.effects.files.filter { !gone.contains($0) }
        step.afterCommit {
            do {
                try remove(gone, of: client)
            } catch {
                client.report(RoostClient.Failure(error))
            }
            look(at: added + (gone.isEmpty ? [] : Array(client.files.keeper.unkept)), client)
        }
    }

    /// Deletes the copies that no message needs. A crash may have left some.
    static func sweep(_ client: isolated RoostClient) throws {
        let begun: Set<FileID> = try shelf(of: client).begun().union(client.files.keeper.unkept)
        guard !begun.isEmpty else { return }
        try remove(begun.subtracting(try client.read { try FileLedger($0).entries() }.map(\.file)), of: client)
    }

    private static func remove(_ ids: Set<FileID>, of client: isolated RoostClient) throws {
        client.files.keeper.unkept.subtract(ids)
        for id in ids { try shelf(of: client).remove(id) }
    }

    /// Spares the download of a file that this device has just uploaded.
    static func keep(sent upload: FileUpload, as file: OutgoingFile, of client: isolated RoostClient) async throws {
        guard file.repeatedMessage == nil, file.days == nil, try upload.reference.layout.storedSize <= room(client)
        else { return }
        _ = await shelf(of: client).add(upload.reference, from: upload.path)
    }

    private static func room(_ client: isolated RoostClient, used known: Int? = nil) throws -> Int {
        let budget: Int = try budget(of: client)
        guard budget > 0 else { return 0 }
        let used: Int = try known ?? shelf(of: client).sizes().values.reduce(0, +)
        let disk: [FileAttributeKey: Any] = try FileManager.default.attributesOfFileSystem(
            forPath: client.directory.path)
        return min(budget - used, ((disk[.systemFreeSize] as? NSNumber)?.intValue ?? .max) - freeBytesMin)
    }

    private static func pass(_ client: isolated RoostClient) async throws {
        let (keeper, shelf): (FileKeeper, FileShelf) = (client.files.keeper, shelf(of: client))
        guard try budget(of: client) > 0 else { return (keeper.due, keeper.unkept) = ([], []) }
        if keeper.needsScan {
            let known: Set<FileID> = try client.read { try FileLedger($0).expired() }
            keeper.due = try client.read { try FileLedger($0).entries() }.map(\.file).filter { !known.contains($0) }
            (keeper.needsScan, keeper.failures) = (false, [:])
        }
        var used: Int = try shelf.sizes().values.reduce(0, +)
        var (expired, failed): ([FileID], [FileID]) = ([], [])
        var failure: (any Error)?
        while !Task.isCancelled, let id = keeper.due.popLast() {
            do {
                guard !shelf.has(id), let file = try client.read({ try FileLedger($0).file(id) }) else { continue }
                guard try file.layout.storedSize <= room(client, used: used) else {
                    keeper.unkept.insert(id)
                    continue
                }
                keeper.unkept.remove(id)
                try await fetch(file, client)
                used += file.layout.storedSize
                HistoryIntake.wake(client)
                client.startTransfers()
            } catch TransferFailure.gone {
                expired.append(id)
            } catch TransferFailure.damaged(.wrongLength) {
                // No repair helps a message that names a wrong length.
            } catch {
                if case TransferFailure.local = error { keeper.unkept.insert(id) }
                keeper.failures[id, default: 0] += (error as? TransferFailure)?.canContinue == true ? 0 : 1
                if keeper.failures[id, default: 0] < attemptsMax { (failed, failure) = (failed + [id], error) }
                // The next attempt begins with another file.
                if case TransferFailure.interrupted = error { break }
            }
            if expired.count == Content.listMax { try want(Swift.exchange(&expired, with: []), client) }
        }
        keeper.due = failed + keeper.due
        try want(expired, client)
        HistoryIntake.wake(client)
        if let failure { throw failure }
    }

    private static func fetch(_ file: SharedFile, _ client: isolated RoostClient) async throws {
        let shelf: FileShelf = shelf(of: client)
        var outcome: Result<Void, TransferFailure> = .success(())
        for place in try client.read({ try $0.places(of: file.id) }) where !shelf.has(file.id) {
            _ = await shelf.add(file, from: place.path)
        }
        let transfers: FileTransfers = try client.transfers()
        do throws(TransferFailure) {
            if !shelf.has(file.id) { try await shelf.fetch(file, with: transfers) }
        } catch {
            outcome = .failure(error)
        }
        // Its message may have gone meanwhile.
        guard try client.read({ try FileLedger($0).file(file.id) }) != nil else { return try shelf.remove(file.id) }
        try outcome.get()
    }

    private static func want(_ ids: [FileID], _ client: isolated RoostClient) throws {
        guard !ids.isEmpty else { return }
        try client.step { step in
            for id in ids { try FileLedger(step.history).setExpired(id, true) }
            try FileWishes.askOwnDevices(for: ids, of: client, in: step)
        }
    }
}
