import Foundation
import RoostClient

/// Passes the entries of the spool to the client, and answers their senders. All its state can be lost at any moment:
/// the next worker finds the spool and the client's batches.
actor SpoolWorker {
    private enum Check {
        case running, passed
        case refused(String)
        /// A group has the name too.
        case ambiguous(String)
        /// The id of the group that has the name.
        case group(String)
    }

    private let client: RoostClient
    let spool: Spool
    private var batches: [String: Batch] = [:]
    private var checks: [String: Check] = [:]
    /// The recipients for whom nothing is submitted before this time.
    private var pauses: [String: (end: ContinuousClock.Instant, reason: String)] = [:]
    private var explainedAt: ContinuousClock.Instant?
    private var isTidy = false

    init(_ client: RoostClient, in directory: URL) {
        self.client = client
        spool = Spool(in: directory)
    }

    /// Works until the task is cancelled.
    func run() async throws {
        while true {
            var pause = Duration.seconds(1)
            do {
                pause = try await round() ? .milliseconds(20) : .milliseconds(100)
            } catch {
                // The client reports a disk that fails, and the senders run out of time.
            }
            try await Task.sleep(for: pause)
        }
    }

    /// Does what is due. Returns whether a sender waits for an answer.
    @discardableResult
    func round() async throws -> Bool {
        if !isTidy { try spool.tidy() }
        let names = try spool.names()
        guard !names.isEmpty || !batches.isEmpty || !isTidy else { return false }
        isTidy = true
        let present = Set(names)
        let submitted = try await client.batches()
        for name in submitted.keys where !present.contains(name) { try await client.forgetBatch(name, told: nil) }
        batches = batches.filter { present.contains($0.key) }
        pauses = pauses.filter { $0.value.end > .now }
        let explains = explainedAt.map { $0.duration(to: .now) > .milliseconds(250) } ?? true
        if explains { explainedAt = .now }
        // A check holds for the entries that were there when it ended: somebody may register the name later.
        let ended = checks.filter { if case .running = $0.value { false } else { true } }
        for recipient in ended.keys { checks[recipient] = nil }
        var held = Set(pauses.keys).union(checks.keys)
        var isAwaited = false
        for name in names {
            let entry = spool[name]
            if let end = try entry.end() {
                if submitted[name] != nil { try await client.forgetBatch(name, told: nil) }
                if entry.sender == .gone { try await drop(entry, failure: end.failure) }
                continue
            }
            // An entry that its sender has just removed shows no end either.
            guard entry.sender != .done else { continue }
            if let end = submitted[name], try await answer(entry, end) { continue }
            let isSubmitted: Bool = submitted[name] != nil
            guard let batch = try self.batch(of: entry, isSubmitted: isSubmitted) else { continue }
            if !isSubmitted, !held.contains(batch.recipient),
                try await !submit(batch, entry, check: ended[batch.recipient])
            {
                held.insert(batch.recipient)
            }
            guard entry.sender == .waiting else { continue }
            isAwaited = true
            if explains { try entry.setDelay(try await reasonForDelay(to: batch.recipient)) }
        }
        return isAwaited
    }

    func reasonForDelay(to recipient: String) async throws -> String {
        let connection = await client.connection
        if case .offline(let reason) = connection { return reason }
        guard connection.isConnected else { return "no node has answered" }
        if let pause = pauses[recipient] { return pause.reason }
        if let notice = try await client.notices().first(where: { $0.awaitsTrust == recipient }) {
            return "\(await client.explanation(of: notice)) (in roost chat)"
        }
        if let reason = await MissingKeys.reason(for: recipient, in: client) { return reason }
        let delay: String? = await RecentDelay.reason(in: client).map { ". The latest delay of this device: \($0)" }
        return "the nodes are slow, or \(recipient) has a full mailbox or no device with keys" + (delay ?? "")
    }

    private func batch(of entry: SpoolEntry, isSubmitted: Bool = false) throws -> Batch? {
        if let batch = batches[entry.name] { return batch }
        do {
            batches[entry.name] = try entry.batch()
        } catch {
            // The outbox has its own copy of what was submitted, and sends that.
            if !isSubmitted {
                try entry.setEnd(.init(failure: "this device cannot read what it has kept: send it again"))
            }
        }
        return batches[entry.name]
    }

    /// Returns whether the entry needs nothing more. Without a sender, the client goes on by itself.
    private func answer(_ entry: SpoolEntry, _ end: Batch.End?) async throws -> Bool {
        if entry.sender != .waiting {
            try entry.remove()
            try await client.forgetBatch(entry.name, told: nil)
            return true
        }
        guard let end else { return false }
        try entry.setEnd(.init(failure: end.reason, messages: end.messages))
        try await client.forgetBatch(entry.name, told: end)
        return true
    }

    /// Removes an entry whose sender has not seen its end.
    private func drop(_ entry: SpoolEntry, failure: String?) async throws {
        if let failure { try await client.keepFailure(of: batch(of: entry), reason: failure) }
        try entry.remove()
    }

    /// Returns whether later entries for the same recipient may follow.
    private func submit(_ batch: Batch, _ entry: SpoolEntry, check: Check?) async throws -> Bool {
        if await client.state == .needsLink {
            if entry.sender == .waiting { try entry.setEnd(.init(failure: ChatFailure.notLinked.description)) }
            return true
        }
        if case .refused(let reason) = check {
            try entry.setEnd(.init(failure: reason))
            return true
        }
        if case .ambiguous(let reason) = check, !entry.isForPerson {
            try entry.setEnd(.init(failure: reason))
            return true
        }
        if check == nil, try await needsCheck(batch.recipient) {
            if await client.connection.isConnected { startCheck(of: batch.recipient) }
            return false
        }
        if entry.delay == nil { try entry.setDelay(try await reasonForDelay(to: batch.recipient)) }
        var addressed: Batch = batch
        if case .group(let id) = check { addressed.recipient = id }
        do {
            try await client.submit(addressed, named: entry.name, copies: entry.copies(of: batch), age: entry.age)
        } catch {
            switch error {
            case .invalid, .transferFailed: try entry.setEnd(.init(failure: error.description))
            default:
                pauses[batch.recipient] = (.now + .seconds(1), error.description)
                return false
            }
        }
        return true
    }

    // MARK: Recipients

    /// A message to a mistyped name would wait until somebody registers it. Lookups are limited, so the worker asks
    /// only until a message has gone through.
    private func needsCheck(_ recipient: String) async throws -> Bool {
        if recipient.hasPrefix("#") { return true }
        guard recipient.hasPrefix("~") else {
            return try await !BareName(name: recipient, client: client).wasWrittenTo()
        }
        return try await client.messages(in: recipient).allSatisfy { $0.status == .waiting || $0.status == .failed }
    }

    private func verdict(on recipient: String) async throws -> Check {
        if recipient.hasPrefix("#") {
            return .group(try await GroupName(String(recipient.dropFirst())).group(of: client))
        }
        if recipient.hasPrefix("~") {
            _ = try await client.group(recipient)
            return .passed
        }
        guard try await client.findUser(.name(recipient)) != nil else {
            return .refused("there is no user \(recipient)")
        }
        return try await BareName(name: recipient, client: client).ambiguity().map(Check.ambiguous) ?? .passed
    }

    private func startCheck(of recipient: String) {
        checks[recipient] = .running
        Task {
            do {
                checks[recipient] = try await verdict(on: recipient)
            } catch RoostClient.Failure.refused(let code, let text) where code == "UNKNOWN_GROUP" {
                checks[recipient] = .refused("\(text) (\(code))")
            } catch let failure as ChatFailure {
                checks[recipient] = .refused(failure.description)
            } catch {
                checks[recipient] = nil
                pauses[recipient] = (.now + .seconds(1), "\(error)")
            }
        }
    }
}
