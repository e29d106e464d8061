import Foundation
import NIOHTTP1
import RoostConnection
import RoostCore
import RoostFiles

/// A user who uploads one file after the other. Every file that the nodes have stored must come back unchanged.
actor FileWorkload {
    /// The counts of a run.
    struct Totals: Sendable {
        /// Files that the nodes have stored.
        var stored = 0
        /// Files that were read back.
        var checked = 0
        /// Files that the nodes did not take, for example because a disk was full.
        var refused = 0
        var violations: [String] = []
    }

    /// Older files are checked and deleted, so that a long run does not fill the disks.
    private static let keptMax = 60
    private static let pause = Duration.milliseconds(300)
    /// Most files fit into one part; one in ten has several.
    private static let bytesMax = 150_000
    private static let longBytes = 2_500_000

    private let user: Credentials
    private let directory: URL
    private var nodes: [NodeAddress]
    private var random: SeededRandom
    private var kept: [SharedFile] = []
    private var totals = Totals()
    private var task: Task<Void, Never>?

    init(user: Credentials, nodes: [NodeAddress], seed: UInt64) throws {
        self.user = user
        self.nodes = nodes
        random = SeededRandom(seed: seed)
        directory = FileManager.default.temporaryDirectory.appending(path: "roost-files-\(UUID().uuidString)")
        try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
    }

    func start() {
        task = Task { await run() }
    }

    /// The nodes that belong to the cluster now.
    func setNodes(_ nodes: [NodeAddress]) {
        self.nodes = nodes
    }

    /// Stops the uploads and reads every file that is left. Call it when the cluster is complete again.
    func finish() async throws -> Totals {
        task?.cancel()
        await task?.value
        for reference in kept { await check(reference) }
        try FileManager.default.removeItem(at: directory)
        return totals
    }

    private func run() async {
        while !Task.isCancelled {
            await upload()
            if kept.count > FileWorkload.keptMax {
                // The end of the run may interrupt the check. Then `finish` repeats it, so the file must stay.
                guard await check(kept[0]) else { return }
                await delete(kept.removeFirst())
            }
            do {
                try await Task.sleep(for: FileWorkload.pause)
            } catch {
                return
            }
        }
    }

    private func upload() async {
        let number = totals.stored + totals.refused
        let count = number % 10 == 9 ? FileWorkload.longBytes : 1 + random.below(FileWorkload.bytesMax)
        let file = directory.appending(path: "\(number)")
        do {
            try Data((0..<count).map { UInt8(truncatingIfNeeded: $0 &* 31 &+ number) }).write(to: file)
            defer { remove(file) }
            let transfers = FileTransfers(nodes: nodes, token: user.token)
            let upload = try await transfers.prepare(file.path, name: "\(number)")
            try await transfers.send(upload)
            kept.append(upload.reference)
            totals.stored += 1
        } catch TransferFailure.paused {
            return
        } catch {
            totals.refused += 1
        }
    }

    /// Loads a file. This checks its hash, and that its key opens it. Returns false if the task was cancelled first.
    @discardableResult
    private func check(_ reference: SharedFile) async -> Bool {
        let file = directory.appending(path: "\(reference.id)")
        do {
            let path = try await FileTransfers(nodes: nodes, token: user.token).load(reference, to: .file(file.path))
            remove(URL(filePath: path))
            totals.checked += 1
        } catch TransferFailure.paused {
            return false
        } catch {
            totals.violations.append("the file \(reference.id) was stored and cannot be read: \(error)")
        }
        return true
    }

    /// A file that stays after a lost answer does no harm.
    private func delete(_ reference: SharedFile) async {
        guard let node = nodes.first else { return }
        do {
            _ = try await NodeResources(node, token: user.token).request(.DELETE, "/v1/media/\(reference.id)")
        } catch {
            return
        }
    }

    private func remove(_ file: URL) {
        do {
            try FileManager.default.removeItem(at: file)
        } catch {
            totals.violations.append("cannot delete a temporary file: \(error)")
        }
    }
}
