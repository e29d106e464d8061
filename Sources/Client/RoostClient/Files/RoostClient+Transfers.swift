import Foundation
import RoostConnection
import RoostFiles

/// Runs each transfer in a task. Uploads run one after the other, so that their messages keep their order.
extension RoostClient {
    func filesConnected() {
        files.isActive = true
        backgroundStep { try exchangeFiles(in: $0) { $0.connected() } }
    }

    func filesStopped() {
        files.isActive = false
        files.stopTasks()
    }

    func startTransfers() {
        guard files.isActive, !files.isPaused else { return }
        do {
            let exchange = try read { try $0.fileExchange() }
            if !files.isUploading, let file = exchange.outgoing.first(where: { !$0.isPostponed }) {
                start(Transfer(file)) { try await $0.upload(file) }
            }
            for file in exchange.wanted where files.mayDownload && !file.isWaitingForSender {
                if files.running[.download(file.message)] == nil { start(Transfer(file)) { try await $0.load(file) } }
            }
        } catch {
            report(error)
        }
    }

    /// `work` throws if the transfer must be tried again: no node answers, or the result cannot be stored.
    private func start(_ transfer: Transfer, _ work: @escaping @Sendable (isolated RoostClient) async throws -> Void) {
        let task = Task {
            do {
                try await work(self)
            } catch {
                if !Task.isCancelled { show(transfer, .delayed(reason: "\(error)")) }
                // Without a connection, the next one starts the transfers again.
                if case .offline = connection { files.isActive = false }
                await pauseAfterFailure()
            }
            files.running[transfer.id] = nil
            startTransfers()
        }
        files.running[transfer.id] = (task, 0)
        show(transfer, .running(percent: 0))
    }

    private func pauseAfterFailure() async {
        do {
            try await Task.sleep(for: .seconds(10))
        } catch {
            // The transfer was stopped.
        }
    }

    private func upload(_ file: OutgoingFile) async throws {
        var failure: TransferFailure?
        do {
            let transfers = try transfers()
            let upload = if let upload = file.upload { upload } else { try await transfers.prepare(file) }
            try step { try changeFiles(in: $0) { $0.uploading(file.number, upload) } }
            try await transfers.send(
                upload, days: file.days, changed: { await self.keep($0, of: file) }, progress: meter(Transfer(file)))
        } catch let error as TransferFailure {
            if case .interrupted = error { throw error }
            failure = error
        }
        try step { try exchangeFiles(in: $0) { $0.uploadEnded(file.number, failure: failure) } }
    }

    private func keep(_ upload: FileUpload, of file: OutgoingFile) {
        backgroundStep { try changeFiles(in: $0) { $0.uploading(file.number, upload) } }
    }

    private func load(_ wanted: WantedFile) async throws {
        let transfers = try transfers()
        let result: Result<String, TransferFailure>
        do {
            result = .success(
                try await transfers.load(wanted.file, to: wanted.place, progress: meter(Transfer(wanted))))
        } catch {
            if case .interrupted = error { throw error }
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
    fileprivate func prepare(_ file: OutgoingFile) async throws -> FileUpload {
        var mediaType = RoostClient.File.mediaType(of: file.name)
        var preview: [UInt8] = []
        var voice: SharedFile.Voice?
        switch file.purpose {
        case .message(let type, let picture): (mediaType, preview) = (type.isEmpty ? mediaType : type, Array(picture))
        case .voiceMessage(let given?): voice = given
        case .voiceMessage(nil): voice = try await self.voice(file.path)
        case .answer: break
        }
        return try await prepare(
            file.path, name: file.name, mediaType: mediaType, preview: preview, voice: voice, limits: limits())
    }
}
