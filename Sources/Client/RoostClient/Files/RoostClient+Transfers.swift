import Foundation
import RoostConnection
import RoostCore
import RoostFiles

/// Runs each transfer in a task.
extension RoostClient {
    func filesConnected() {
        files.isActive = true
        backgroundStep { try exchangeFiles(in: $0) { $0.connected() } }
        FileSenders.watch(for: self)
        FileKeeper.scan(self)
        FileSupplier.wake(self)
        HistoryTransfer.wake(self)
    }

    func filesStopped() {
        files.isActive = false
        files.stopTasks()
        for task in [files.releasing, files.retrying, files.watching] { task?.cancel() }
    }

    /// Call it before ``close()``. An upload whose beginning is cut off takes one of the account's places on the nodes
    /// for a minute, and the file of a deleted message would stay until the next start.
    package func settleTransfers() async throws {
        files.isPaused = true
        for _ in 0..<200 {
            guard connection.isConnected else { return }
            let running = try read { try $0.fileExchange() }.outgoing.filter {
                files.running[.upload($0.number)] != nil
            }
            for file in running where file.upload == nil { files.running[.upload(file.number)]?.task.cancel() }
            let isBeginning = running.contains { $0.upload != nil && $0.upload?.uploadPath == nil }
            guard isBeginning || files.releasing != nil else { return }
            try await Task.sleep(for: .milliseconds(10))
        }
    }

    func startTransfers() {
        startReleasing()
        guard state != .loggedOut, !files.isPaused else { return }
        do {
            let exchange = try read { try $0.fileExchange() }
            for file in exchange.dueUploads(running: files.runningUploads) where files.isActive {
                start(Transfer(file)) { try await $0.upload(WaitingLifetimes.renew(file, of: $0)) }
            }
            for file in exchange.wanted where files.mayDownload {
                guard files.isActive && !file.isWaitingForSender || FileKeeper.shelf(of: self).has(file.file.id) else {
                    continue
                }
                if files.running[.download(file.message)] == nil { start(Transfer(file)) { try await $0.load(file) } }
            }
        } catch {
            report(error)
        }
    }

    /// `work` throws if the transfer must be tried again: no node answers or has a whole copy, or the result cannot
    /// be stored.
    private func start(_ transfer: Transfer, _ work: @escaping @Sendable (isolated RoostClient) async throws -> Void) {
        let task = Task {
            do {
                try await work(self)
            } catch {
                if !Task.isCancelled { show(transfer, .delayed(reason: "\(error)")) }
                // Without a connection, the next one starts the transfers again.
                if case .offline = connection { files.isActive = false }
                _ = await RoostClient.sleep(FileState.failurePause)
            }
            files.running[transfer.id] = nil
            startTransfers()
        }
        files.running[transfer.id] = (task, 0)
        show(transfer, .running(percent: 0))
    }

    private func upload(_ file: OutgoingFile) async throws {
        var failure: TransferFailure?
        do {
            let transfers = try transfers()
            let upload = try await prepare(file, with: transfers)
            try step { try changeFiles(in: $0) { $0.uploading(file.number, upload) } }
            try Task.checkCancellation()
            try await transfers.send(
                upload, days: file.days, changed: { await self.keep($0, of: file) }, progress: meter(Transfer(file)))
            try await FileKeeper.keep(sent: upload, as: file, of: self)
        } catch let error as TransferFailure {
            if files.continues(.upload(file.number), after: error) { throw error }
            failure = error.naming(file.path)
        }
        try step { step in
            // A script that has ended cannot send its file again.
            let isKept = try file.copy?.batch.map { try step.history.batch($0) == nil } ?? false
            try exchangeFiles(in: step) { $0.uploadEnded(file.number, failure: failure, isKept: isKept) }
        }
        if failure != nil { retryPostponedLater() }
    }

    /// A connection can last for weeks.
    private func retryPostponedLater() {
        guard files.retrying == nil else { return }
        files.retrying = Task {
            let hasWaited = await RoostClient.sleep(.seconds(600))
            files.retrying = nil
            if hasWaited, files.isActive { filesConnected() }
        }
    }

    private func prepare(_ file: OutgoingFile, with transfers: FileTransfers) async throws -> FileUpload {
        // The directory of an app can move between two starts.
        let path = file.copy == nil ? file.path : copyPath(of: file)
        guard let upload = file.upload else { return try await transfers.prepare(file, at: path) }
        guard file.repeatedMessage != nil else { return upload.at(path) }
        return try await FileSources.find(upload, for: file, of: self)
    }

    private func keep(_ upload: FileUpload, of file: OutgoingFile) {
        backgroundStep { try changeFiles(in: $0) { $0.uploading(file.number, upload) } }
    }

    private func load(_ wanted: WantedFile) async throws {
        let transfers = try transfers()
        let result: Result<String, TransferFailure>
        do throws(TransferFailure) {
            if let path = try await FileKeeper.shelf(of: self).save(wanted.file, to: wanted.place) {
                result = .success(path)
            } else {
                result = .success(
                    try await transfers.load(wanted.file, to: wanted.place, progress: meter(Transfer(wanted))))
            }
        } catch {
            if files.continues(.download(wanted.message), after: error) { throw error }
            result = .failure(error)
        }
        try step { try exchangeFiles(in: $0) { $0.downloadEnded(of: wanted.message, result) } }
    }

    private func meter(_ transfer: Transfer) -> @Sendable (FileTransfers.Progress) -> Void {
        { progress in
            let percent = Int(100 * Double(progress.done) / Double(max(1, progress.total)))
            Task { await self.reached(percent, of: transfer) }
        }
    }

    /// Reports may come late, and in any order.
    private func reached(_ percent: Int, of transfer: Transfer) {
        guard let running = files.running[transfer.id], !running.task.isCancelled, percent > running.percent else {
            return
        }
        files.running[transfer.id]?.percent = percent
        show(transfer, .running(percent: percent))
    }

    private func show(_ transfer: Transfer, _ state: Transfer.State) {
        var transfer = transfer
        transfer.state = state
        emit(.transfer(transfer))
    }
}

extension FileTransfers {
    fileprivate func prepare(_ file: OutgoingFile, at path: String) async throws -> FileUpload {
        var mediaType = RoostClient.File.mediaType(of: file.name)
        var preview: [UInt8] = []
        var voice: SharedFile.Voice?
        switch file.purpose {
        case .message(let type, let picture): (mediaType, preview) = (type.isEmpty ? mediaType : type, Array(picture))
        case .voiceMessage(let given?): voice = given
        case .voiceMessage(nil): voice = try await self.voice(path)
        case .answer, .hold: break
        }
        return try await prepare(
            path, name: file.name, mediaType: mediaType, preview: preview, voice: voice, bytesMax: fileBytesMax())
    }
}

extension RoostClient.Connection {
    package var isConnected: Bool {
        switch self {
        case .catchingUp, .online: true
        case .connecting, .offline, .stopped: false
        }
    }
}
