import RoostClient

/// The messages and files whose commands have ended before they were sent.
struct KeptWork {
    /// Changes while the work gets on.
    struct Progress: Equatable {
        let entries: Int
        let messages: Int
        let uploads: [RoostClient.Transfer]

        var isDone: Bool { entries == 0 && messages == 0 && uploads.isEmpty }
    }

    let client: RoostClient
    let worker: SpoolWorker

    func progress() async throws -> Progress {
        let uploads = try await client.pendingTransfers().filter {
            if case .upload = $0.id { $0.isDue } else { false }
        }
        let messages: Int = try await client.unsentCount() + client.repeatCount
        return Progress(entries: try keptEntries(), messages: messages, uploads: uploads)
    }

    func isUploading() async throws -> Bool {
        guard await client.connection.isConnected else { return false }
        return try await !progress().uploads.isEmpty
    }

    /// Whether something of a script is left that a chat or a listener has not waited for.
    func isLeftOver() async throws -> Bool {
        let connection = await client.connection
        guard connection.isConnected || connection == .connecting else { return false }
        let hasUploads = try await client.hasBatchUploads()
        return try hasUploads || keptEntries() > 0
    }

    /// Gives the work a moment, because a container ends with its command. Returns whether some is left for which no
    /// other command waits.
    func help() async throws -> Bool {
        let start = ContinuousClock.now
        while try await !worker.round(), await client.connection.isConnected {
            let progress = try await progress()
            // The news of lost messages comes while the client catches up.
            var isCatchingUp = false
            if case .catchingUp = await client.connection { isCatchingUp = true }
            if progress.isDone, !isCatchingUp { break }
            let patience = Duration.milliseconds(isCatchingUp || !progress.uploads.isEmpty ? 1000 : 250)
            guard start.duration(to: .now) < patience else { return !progress.isDone }
            try await Task.sleep(for: .milliseconds(10))
        }
        return false
    }

    private func keptEntries() throws -> Int {
        try worker.spool.names().count { worker.spool[$0].sender == .gone }
    }
}
