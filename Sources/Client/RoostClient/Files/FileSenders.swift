import RoostConnection
import RoostCore
import RoostDevice
import RoostEncryption
import RoostFiles

/// Only the device that has sent a file must answer a request. When it is gone, the reader and the author are told.
enum FileSenders {
    /// The nodes show a prekey only for a device that is linked and logged in.
    private struct Keys: Decodable {
        struct Prekey: Decodable { let device: String }

        let prekeys: [Prekey]
    }

    private static let firstPause: TimeSpan = .seconds(2)
    private static let pauseMax: TimeSpan = .seconds(600)

    /// Asks the nodes about the awaited devices, ever more seldom, until no file waits for one.
    static func watch(for client: isolated RoostClient) {
        client.files.watching?.cancel()
        client.files.watching = Task {
            var pause: TimeSpan = firstPause
            while await check(for: client), await RoostClient.sleep(pause) { pause = min(pause * 2, pauseMax) }
        }
    }

    /// Returns whether to ask again.
    private static func check(for client: isolated RoostClient) async -> Bool {
        do throws(RoostClient.Failure) {
            let awaited: [String: [(message: Int64, device: UInt64)]] = try client.read(awaited)
            for (author, files) in awaited where !Task.isCancelled {
                guard let present = await devices(of: author, client) else { continue }
                for file in files where !present.contains("\(file.device)") {
                    try client.step { try client.changeFiles(in: $0) { $0.senderGone(of: file.message) } }
                }
            }
            return !awaited.isEmpty
        } catch {
            client.report(error)
            return error != .closed
        }
    }

    private static func awaited(in history: History) throws -> [String: [(message: Int64, device: UInt64)]] {
        try history.fileExchange().wanted.filter(\.isWaitingForSender).reduce(into: [:]) { all, file in
            guard let device = try history.sender(of: file.message) else { return }
            all[file.author, default: []].append((file.message, device))
        }
    }

    /// `nil` if the nodes have not said it.
    private static func devices(of user: String, _ client: isolated RoostClient) async -> [String]? {
        do throws(RoostClient.Failure) {
            // No chain is longer, so the answer has no entries.
            let path: String = "/v1/users/\(user)/keys?from=\(Limits.chainEntriesMax)"
            return try await client.find(path, Keys.self, missing: "UNKNOWN_USER")?.prekeys.map(\.device) ?? []
        } catch {
            return nil
        }
    }

    /// Takes a `file answer` with `gone`. From a reader of an own message, it means that they have given up.
    static func tell(missed id: FileID, by reader: UserName, of client: isolated RoostClient, in step: Step) throws {
        func isReader(of message: RoostClient.Message) -> Bool {
            let members: [UserName]? = Address(message.conversation).flatMap {
                client.machine?.encryption.keys.members(of: $0)?.members
            }
            return message.isOwn && (members?.contains(reader) ?? (message.conversation == reader.text))
        }
        let messages: [RoostClient.Message] = try step.history.messages(withFile: id)
        // Then the reader's request brings it back.
        if FileKeeper.shelf(of: client).has(id) { return }
        guard !messages.contains(where: { $0.author == reader.text }), let message = messages.first(where: isReader),
            let file = try step.history.file(of: message.id), try step.history.noteMiss(of: message.id)
        else { return }
        try client.exchangeFiles(in: step) { $0.missed(file, of: message.id, by: reader.text) }
    }
}
