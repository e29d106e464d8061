import RoostConnection
import RoostCore
import RoostDevice
import RoostEncryption
import RoostFiles

/// Asks other devices for files that the nodes no longer have, and takes their answers.
enum FileWishes {
    static func askOwnDevices(for ids: [FileID], of client: isolated RoostClient, in step: Step) throws {
        guard hasOtherDevices(client) else { return }
        try step.history.write(.wantedFiles(ids.map { FileWish($0) }), to: step.history.user)
    }

    /// A restored message names no device that must answer, so its conversation is asked at once too.
    static func ask(senderOf wanted: WantedFile, of client: isolated RoostClient, in step: Step) throws {
        try client.post(.fileRequest(wanted.file.id), to: RoostClient.address(wanted.author), in: step)
        try askOwnDevices(for: [wanted.file.id], of: client, in: step)
        if try step.history.sender(of: wanted.message) == nil {
            _ = try askAround(for: wanted.file, of: client, in: step)
        }
    }

    /// Asks each conversation that has a file. Returns the end of the reason of its failed download.
    static func askAround(for file: SharedFile, of client: isolated RoostClient, in step: Step) throws -> String {
        guard let session = client.machine?.encryption else { return "" }
        var names: Set<String> = Set(try step.history.messages(withFile: file.id).map(\.conversation))
        if !hasOtherDevices(client) { names.remove(session.user.text) }
        let open: [String] = names.sorted().filter { name in Address(name).map { isOpen($0, session) } ?? false }
        guard !open.isEmpty else { return "" }
        guard try FileLedger(step.history).noteAsking(for: file.id) else {
            return ". Other devices of this conversation were asked for a copy already: try again later"
        }
        for name in open { try step.history.write(.wantedFiles([FileWish(for: file, by: session.user)]), to: name) }
        return ". Other devices of this conversation are asked for a copy: try again later"
    }

    private static func hasOtherDevices(_ client: isolated RoostClient) -> Bool {
        (client.machine?.encryption.keys.ownChain.readers.count ?? 0) > 1
    }

    /// Whether a message that nobody has typed would leave, and would not count as the person's consent.
    static func isOpen(_ address: Address, _ session: EncryptedSession) -> Bool {
        guard let user = address.user else {
            return session.keys.members(of: address).map { $0.isAgreed && $0.members.contains(session.user) } ?? false
        }
        return user == session.user || session.hasAccepted(user) && !session.isBlocked(user)
    }

    static func take(supplied ids: [FileID], _ place: Incoming.Place, of client: isolated RoostClient, in step: Step)
        throws
    {
        guard let user = client.machine?.encryption.user else { return }
        let conversation: String = place.conversation(of: user).text
        for id in ids {
            let messages: [RoostClient.Message] = try step.history.messages(withFile: id)
            guard messages.contains(where: { place.from == user || $0.conversation == conversation }) else { continue }
            try FileLedger(step.history).setExpired(id, false)
            try client.changeFiles(in: step) { $0.supplied(id) }
            step.history.effects.files.append(id)
        }
    }
}
