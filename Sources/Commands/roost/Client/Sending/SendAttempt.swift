import Foundation
import RoostClient

/// Waits for the end of an entry in the spool. Whenever no other process has the device's keys, this one takes them and
/// works for all.
///
/// A script may repeat a message that has failed. So an attempt fails only if its message can no longer leave.
struct SendAttempt {
    enum Outcome {
        case ended(SpoolEntry.End)
        /// The entry stays.
        case kept(reason: String)
        /// This device cannot send now, and the message cannot be taken back.
        case stranded(reason: String)
    }

    let entry: SpoolEntry
    /// Shows that this process waits.
    let lock: FileLock
    let recipient: String
    let directory: DeviceDirectory
    let options: ClientOptions
    let deadline: ContinuousClock.Instant

    private var hasResident: Bool { FileLock.isTaken(FileLock.ofResident(in: directory.url)) }

    func run() async throws -> Outcome {
        while true {
            if let outcome = try takeEnd() { return outcome }
            if !hasResident, let outcome = try await workIfFree() { return outcome }
            guard .now < deadline else {
                return .kept(
                    reason: entry.delay
                        ?? "another roost of \(directory.user) has not taken it: it may be suspended, or older")
            }
            try await Task.sleep(for: .milliseconds(40))
        }
    }

    private func takeEnd() throws -> Outcome? {
        guard let end = try entry.end() else { return nil }
        do {
            try entry.remove()
        } catch {
            // An entry with an end is never sent again.
            Output.warning("\(error)")
        }
        return .ended(end)
    }

    private func workIfFree() async throws -> Outcome? {
        let client: RoostClient?
        do {
            client = try await directory.openIfFree()
        } catch {
            // Another process may have put the message into the database that this one cannot open.
            guard entry.delay == nil else { return .stranded(reason: "\(error)") }
            return try discard(after: error)
        }
        guard let client else { return nil }
        return try await work(with: client)
    }

    /// Takes the message back, whichever process has passed it to the client. Throws the failure if that works.
    private func giveUp(after failure: any Error, _ client: RoostClient) async throws -> Outcome {
        if let outcome = try takeEnd() { return outcome }
        let batches: [String: Batch.End?]
        do {
            try await client.withdrawBatch(entry.name, reason: "the message was taken back, and will not go out")
            batches = try await client.batches()
        } catch {
            return .stranded(reason: "\(failure)")
        }
        guard let submitted = batches[entry.name] else { return try discard(after: failure) }
        guard let end = submitted else { return .stranded(reason: "\(failure)") }
        do {
            // In the other order, the entry could be sent again.
            try entry.remove()
            try await client.forgetBatch(entry.name, told: end)
        } catch {
            Output.warning("\(error)")
        }
        guard let reason = end.reason else { return .ended(SpoolEntry.End(failure: nil, messages: end.messages)) }
        Output.warning(reason)
        throw failure
    }

    /// Removes an entry that no client has taken, and throws the failure.
    private func discard(after failure: any Error) throws -> Outcome {
        do {
            try entry.remove()
        } catch {
            if entry.exists { return .stranded(reason: "\(failure)") }
        }
        Output.warning("Nothing was sent, and this device does not keep the message.")
        throw failure
    }

    /// Returns `nil` if a chat or a listener wants the keys.
    private func work(with client: RoostClient) async throws -> Outcome? {
        let worker = SpoolWorker(client, in: directory.url)
        let outcome: Outcome?
        do {
            try await ListenerUpdates.keep(on: client)
            try await options.prepare(client, in: directory, needsKeys: true)
            outcome = try await wait(client, worker)
        } catch let failure {
            return try await client.closing { try await giveUp(after: failure, client) }
        }
        var goesOn = false
        do {
            if let outcome {
                lock.release()
                let kept = KeptWork(client: client, worker: worker)
                if case .ended = outcome {
                    goesOn = try await kept.help()
                } else {
                    goesOn = try await kept.isUploading()
                }
                // Nobody else would tell of a new identity or a new device.
                for notice in try await client.takeNewNotices() {
                    Output.warning("\(await client.explanation(of: notice)) (see roost chat)")
                    for line in await client.warningOfNewHolder(after: notice) { Output.warning(line) }
                }
                try await AccountWarnings(of: client).printNew()
                try await FailureReport(client).tell()
            }
            try await client.settleTransfers()
        } catch {
            // The exit code is about this command's own message.
            Output.warning("\(error)")
        }
        await client.close()
        if goesOn { SendKeptCommand.start(in: directory) }
        return outcome
    }

    private func wait(_ client: RoostClient, _ worker: SpoolWorker) async throws -> Outcome? {
        while !hasResident {
            var trouble: String?
            do {
                try await worker.round()
            } catch {
                trouble = "\(error)"
            }
            if let outcome = try takeEnd() { return outcome }
            guard await client.state != .needsLink else { throw ChatFailure.notLinked }
            try await client.failIfStopped()
            guard .now < deadline else {
                if let trouble { return .kept(reason: trouble) }
                return .kept(reason: try await worker.reasonForDelay(to: recipient))
            }
            try await Task.sleep(for: .milliseconds(10))
        }
        return nil
    }
}
