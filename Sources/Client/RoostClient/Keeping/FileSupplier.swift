import Foundation
import RoostConnection
import RoostCore
import RoostDevice
import RoostEncryption
import RoostFiles

/// Uploads this device's copies for the account's other devices, and for others who have got the same message.
enum FileSupplier {
    /// It is stored as the setting `supply CONVERSATION FILE`, with the time at which it is due.
    private struct Chore {
        let to: String
        let file: FileID

        var name: String { "supply \(to) \(file)" }
    }

    private struct Given: Codable {
        var day: Int64
        var bytes: Int
    }

    /// The rest of the account's daily uploads stays for its own files.
    private static let givenBytesMax: Int = 256 << 20
    private static let answeredMax: Int = 50
    /// In a group, the members answer over this time for each of them, so that few upload the same file.
    private static let spreadMs: Int64 = 300
    private static let spreadMaxMs: Int64 = 60_000

    static func take(_ wishes: [FileWish], _ place: Incoming.Place, of client: isolated RoostClient, in step: Step)
        throws
    {
        guard let session = client.machine?.encryption else { return }
        let isOwn: Bool = place.from == session.user
        let to: Address = isOwn ? Address(session.user) : place.conversation(of: session.user)
        let spread: Int64 = min(Int64(session.keys.members(of: to)?.members.count ?? 0) * spreadMs, spreadMaxMs)
        for wish in wishes.prefix(isOwn ? wishes.count : 1) where FileKeeper.shelf(of: client).has(wish.id) {
            guard let file = try FileLedger(step.history).file(wish.id, in: isOwn ? nil : to.text),
                isOwn || wish == FileWish(for: file, by: place.from)
            else { continue }
            let dueAt: Int64 = step.history.now + Int64.random(in: 0...spread)
            try step.history.setValue(dueAt, named: Chore(to: to.text, file: wish.id).name)
        }
        step.afterCommit { wake(client) }
    }

    static func wake(_ client: isolated RoostClient) {
        client.files.supplying.wake(client) { try await pass($0) }
    }

    private static func pass(_ client: isolated RoostClient) async throws {
        let (due, isWaiting): ([Chore], Bool) = try client.read(chores)
        for (to, chores) in Dictionary(grouping: due, by: \.to) {
            let isAllowed: Bool = try await mayAnswer(to, client)
            for start in stride(from: 0, to: chores.count, by: answeredMax) {
                try await supply(chores[start...].prefix(answeredMax), to: to, isAllowed: isAllowed, client)
            }
        }
        if isWaiting, await RoostClient.sleep(.milliseconds(500)) { wake(client) }
    }

    private static func chores(in history: History) throws -> (due: [Chore], isWaiting: Bool) {
        let all: [Chore] = try history.settings("supply").compactMap { name in
            let words: [String] = name.split(separator: " ").map(String.init)
            return words.last.flatMap { FileID($0) }.map { Chore(to: words[0], file: $0) }
        }
        let due: [Chore] = try all.filter { chore in
            let wait: Int64 = (try history.value(Int64.self, named: chore.name) ?? 0) - history.now
            return wait <= 0 || wait > spreadMaxMs
        }
        return (due, due.count < all.count)
    }

    /// An answer shows that this device is online.
    private static func mayAnswer(_ to: String, _ client: isolated RoostClient) async throws -> Bool {
        guard to != client.user else { return true }
        guard let session = client.machine?.encryption, let address = Address(to) else {
            throw RoostClient.Failure.notLoggedIn
        }
        guard FileWishes.isOpen(address, session) else { return false }
        return try await client.account().privacy.presence != .nobody
    }

    /// What was uploaded before a failure is answered too.
    private static func supply(_ chores: ArraySlice<Chore>, to: String, isAllowed: Bool, _ client: isolated RoostClient)
        async throws
    {
        var (done, supplied): ([Chore], [FileID]) = ([], [])
        var failure: (any Error)?
        do {
            for chore in chores {
                if isAllowed, try await upload(chore, client) { supplied.append(chore.file) }
                done.append(chore)
            }
        } catch {
            failure = error
        }
        try client.step { step in
            for chore in done { try step.history.setValue(nil, named: chore.name) }
            if !supplied.isEmpty { try client.post(.suppliedFiles(supplied), to: RoostClient.address(to), in: step) }
        }
        if let failure { throw failure }
    }

    /// Returns whether an answer is due.
    private static func upload(_ chore: Chore, _ client: isolated RoostClient) async throws -> Bool {
        let isOwn: Bool = chore.to == client.user
        guard let file = try client.read({ try FileLedger($0).file(chore.file, in: isOwn ? nil : chore.to) }) else {
            return false
        }
        // In a group, its uploader has answered.
        if try await client.transfers().isStored(file.id) { return !chore.to.hasPrefix("~") }
        guard try isOwn || client.read({ try mayGive(file.layout.size, $0) }) else { return false }
        try client.read { try FileLedger($0).noteSupplying(file.id) }
        return try await upload(file, days: nil, client)
    }

    /// Returns false if this device has no whole copy, or if the nodes will never take it.
    static func upload(_ file: SharedFile, days: Int?, _ client: isolated RoostClient) async throws -> Bool {
        let transfers: FileTransfers = try client.transfers()
        guard let copy = try await FileKeeper.shelf(of: client).prepare(FileUpload(of: file), with: transfers) else {
            return false
        }
        do throws(TransferFailure) {
            try await transfers.send(copy, days: days)
        } catch {
            guard case .refused("MEDIA_TOO_LARGE", _) = error else { throw error }
            return false
        }
        return true
    }

    private static func mayGive(_ size: Int, _ history: History) throws -> Bool {
        let day: Int64 = history.now / 86_400_000
        let last: Given? = try history.value(Given.self, named: "given")
        let bytes: Int = size + (last.map { $0.day == day ? $0.bytes : 0 } ?? 0)
        if bytes <= givenBytesMax { try history.setValue(Given(day: day, bytes: bytes), named: "given") }
        return bytes <= givenBytesMax
    }
}
