import Foundation
import RoostClient

/// The work of one `roost send`. The process that has opened the client does it.
struct SendRequest: Codable {
    enum Outcome: Codable {
        case sent
        /// This device keeps what is not sent yet.
        case queued(reason: String)
        case failed(reason: String)
    }

    let recipient: String
    let text: String?
    let files: [URL]
    var timeout: Duration

    func perform(with client: RoostClient) async -> Outcome {
        do {
            guard await client.state != .needsLink else { throw ChatFailure.notLinked }
            let deadline = ContinuousClock.now + timeout
            _ = try await withTimeout(timeout / 2) { try await checkRecipient(client) }
            var message: RoostClient.Message?
            if let text { message = try await client.send(text, to: recipient) }
            var uploads: [RoostClient.Transfer] = []
            for file in files { uploads.append(try await client.sendFile(at: file, to: recipient)) }
            let outcome = try await withTimeout(deadline - .now) { [message, uploads] in
                if let message { try await waitUntilSent(message.id, client) }
                for upload in uploads { try await waitUntilSent(try await client.waitForUpload(upload), client) }
                return Outcome.sent
            }
            if let outcome { return outcome }
            return .queued(reason: try await reasonForDelay(client))
        } catch RoostClient.Failure.closed, RoostClient.Failure.cancelled, is CancellationError {
            return .failed(reason: SendSocket.endedEarly)
        } catch {
            return .failed(reason: "\(error)")
        }
    }

    /// A message to a mistyped name would wait until somebody registers it. Lookups are limited, so this asks only
    /// until a message has gone through.
    private func checkRecipient(_ client: RoostClient) async throws {
        let recent = try await client.messages(in: recipient)
        guard recent.allSatisfy({ $0.status == .waiting || $0.status == .failed }) else { return }
        do {
            if recipient.hasPrefix("~") {
                _ = try await client.group(recipient)
            } else if try await client.findUser(.name(recipient)) == nil {
                throw ChatFailure("there is no user \(recipient)")
            }
        } catch RoostClient.Failure.unreachable {
            // The message can wait on this device.
        }
    }

    /// Reads the history, because the events belong to the chat or listener that may share this client.
    private func waitUntilSent(_ id: RoostClient.Message.ID, _ client: RoostClient) async throws {
        while let message = try await client.message(id) {
            if let failure = message.failure { throw ChatFailure(failure) }
            guard message.status == .waiting else { return }
            try await client.failIfStopped()
            try await Task.sleep(for: .milliseconds(10))
        }
    }

    private func reasonForDelay(_ client: RoostClient) async throws -> String {
        if case .offline(let reason) = await client.connection { return reason }
        let notice = try await client.notices().first { $0.awaitsTrust == recipient }
        return notice.map { "\($0) (in roost chat)" } ?? "the nodes are slow, or \(recipient) has never logged in"
    }
}
