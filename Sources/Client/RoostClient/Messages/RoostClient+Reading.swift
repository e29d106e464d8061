import Foundation
import NIOHTTP1
import RoostCore
import RoostDevice
import RoostEncryption

extension RoostClient {
    /// All conversations, the one with the latest message first.
    public func conversations() throws(Failure) -> [Conversation] {
        try read { try $0.conversations() }
    }

    /// The conversation with a user or in a group. It is empty if nothing was written yet.
    public func conversation(_ id: String) throws(Failure) -> Conversation {
        try read { try $0.conversation(id) }
    }

    /// The latest messages of a conversation, or of all if it is `nil`, oldest first. For the page before, pass the id
    /// of the first one as `before`.
    public func messages(in conversation: String?, before: Message.ID? = nil, limit: Int = 50) throws(Failure)
        -> [Message]
    {
        try read { try $0.messages(in: conversation, before: before, limit: limit) }
    }

    /// The unread messages of all conversations, oldest first. A bot that marks what it has handled finds the rest here
    /// after a crash.
    public func unreadMessages(limit: Int = 1000) throws(Failure) -> [Message] {
        try read { try $0.unreadMessages(limit: limit) }
    }

    /// One message; `nil` if it has left the history.
    public func message(_ id: Message.ID) throws(Failure) -> Message? {
        try read { try $0.message(id) }
    }

    /// The texts and file names that have a word beginning with each of `words`, newest first. Case and accents do not
    /// matter. For the next page, pass the id of the last one as `before`.
    public func search(
        _ words: String, in conversation: String? = nil, before: Message.ID? = nil, limit: Int = 50
    ) throws(Failure) -> [Message] {
        try read { try $0.search(words, in: conversation, before: before, limit: limit) }
    }

    /// Keeps a text that the person has not sent yet. It stays on this device.
    public func setDraft(_ text: String, in conversation: String) throws(Failure) {
        let address = try RoostClient.address(conversation)
        try read { try $0.setDraft(text, in: address.text) }
    }

    // MARK: Read marks

    /// The person has seen a conversation, or its messages up to one. The authors and the person's other devices are
    /// told, and the lifetime of disappearing messages begins.
    public func markRead(_ conversation: String, upTo: Message.ID? = nil) throws(Failure) {
        try step { try markRead(conversation, upTo: upTo, in: $0) }
    }

    func markRead(_ conversation: String, upTo: Message.ID?, in step: Step) throws {
        func delivery(_ mark: Arrival.Position) -> Incoming.Delivery? {
            Address(mark.sender).map { Incoming.Delivery(from: $0, key: mark.key, number: mark.number) }
        }
        let marks = try step.history.markRead(conversation, upTo: upTo) { mark in
            delivery(mark).flatMap { machine?.readLimit(for: $0) } ?? mark.number
        }
        for mark in marks.compactMap(delivery) where !mark.key.isCopy { machine?.markRead(upTo: mark) }
    }

    // MARK: Backups

    /// Writes the history into a new file, without this device's keys and without disappearing or unsent messages.
    ///
    /// The file is not encrypted, and it opens the files that the messages name.
    public func exportHistory(to file: URL) throws(Failure) {
        guard let store else { throw .closed }
        guard login.owner != nil else { throw .notLoggedIn }
        try Failure.converting { try store.exportHistory(to: file) }
    }

    /// Reads a file of ``exportHistory(to:)`` into a device that has no messages yet. Call it before you log in.
    public func importHistory(from file: URL) throws(Failure) {
        guard let store else { throw .closed }
        login.owner = try Failure.converting { try store.importHistory(from: file, owner: login.owner) }
    }
}
