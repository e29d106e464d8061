import RoostConnection
import RoostCore
import RoostDevice
import RoostEncryption
import RoostFiles

/// Asks other devices for files that the nodes no longer have, and takes their answers.
enum FileWishes {
    /// Ends the reason of a failed download.
    static let hope: String = ". Other devices of this conversation are asked for a copy: try again later"

    static func askOwnDevices(for ids: [FileID], of client: isolated RoostClient, in step: Step) throws {
        guard (client.machine?.encryption.keys.ownChain.readers.count ?? 0) > 1 else { return }
        try step.history.write(.wantedFiles(ids.map { FileWish($0) }), to: step.history.user)
    }

    /// Asks each conversation that has a file, after its sender has failed.
    static func askAround(for file: SharedFile, of client: isolated RoostClient, in step: Step) throws {
        guard let session = client.machine?.encryption, try FileLedger(step.history).noteAsking(for: file.id) else {
            return
        }
        for name in Set(try step.history.messages(withFile: file.id).map(\.conversation)).sorted() {
            guard let address = Address(name), isOpen(address, session) else { continue }
            try step.history.write(.wantedFiles([FileWish(for: file, by: session.user)]), to: name)
        }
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
