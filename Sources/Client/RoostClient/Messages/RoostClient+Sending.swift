import NIOHTTP1
import RoostCore
import RoostDevice
import RoostEncryption

extension RoostClient {
    /// Writes a message to a user or a group, and empties the conversation's draft.
    ///
    /// Returns when the message is safe on this device. It leaves as soon as it can, also after a restart.
    /// ``Event/tick(_:)`` reports its progress.
    @discardableResult
    public func send(_ text: String, to conversation: String, replyingTo: Message.ID? = nil) throws(Failure) -> Message
    {
        guard !text.isEmpty else { throw .invalid(reason: "the message is empty") }
        return try write(to: conversation, replyingTo: replyingTo) { history in
            try history.setDraft("", in: conversation)
            return .text(text)
        }
    }

    /// Sends the text or the file of a message to another conversation, marked as forwarded.
    ///
    /// A file is also uploaded for this account, so that it does not end with the original.
    @discardableResult
    public func forward(_ id: Message.ID, to conversation: String) throws(Failure) -> Message {
        try write(to: conversation) { history in
            let marks = Content.Marks(isForwarded: true)
            if let file = try history.file(of: id) { return .file(file, marks) }
            guard case .text(let text) = try history.message(id)?.body else { throw Failure.unknownMessage }
            return .text(text, marks)
        }
    }

    /// Writes the text or the file of an own message that was lost or refused as a new message. In a group it goes to
    /// all members.
    @discardableResult
    public func sendAgain(_ id: Message.ID) throws(Failure) -> Message {
        guard let message = try message(id) else { throw .unknownMessage }
        guard message.status == .failed || message.status == .expired else {
            throw .invalid(reason: "this message has not failed: forward it if you want to repeat it")
        }
        let again = try write(to: message.conversation) { history in
            let marks = Content.Marks(isForwarded: message.isForwarded)
            if let file = try history.file(of: id) { return .file(file, marks) }
            if case .lifetimeChanged(let seconds) = message.body { return .lifetime(seconds) }
            guard case .text(let text) = message.body else {
                throw Failure.invalid(reason: "this device no longer has the message: write it again")
            }
            return .text(text, marks)
        }
        // The file may be near its end on the nodes.
        if !again.isForwarded { backgroundStep { try holdFile(of: again, in: $0) } }
        return again
    }

    /// Replaces the text of an own message, within 15 minutes after it was sent.
    public func edit(_ id: Message.ID, to text: String) throws(Failure) {
        guard !text.isEmpty else { throw .invalid(reason: "the message is empty: delete it instead") }
        try change(id, .edit(.pending, text))
    }

    /// Deletes an own message for everybody, within 48 hours after it was sent. One that has not left this device is
    /// never sent.
    public func delete(_ id: Message.ID) throws(Failure) {
        try change(id, .deletion(.pending))
    }

    /// Sets this person's reaction to a message, usually one emoji. An empty text withdraws it.
    public func react(to id: Message.ID, with reaction: String) throws(Failure) {
        try change(id, .reaction(.pending, reaction))
    }

    /// Removes any message from this device only.
    public func deleteLocally(_ id: Message.ID) throws(Failure) {
        try step { step in
            guard let message = try step.history.message(id) else { throw Failure.unknownMessage }
            try BackupRecords(step.history).noteLocalDeletion(of: id)
            try step.history.removeLocally([id], from: message.conversation, withdraw: withdraw)
        }
    }

    /// Lets everybody's later messages in a conversation disappear this long after they were read; 0 ends that.
    public func setLifetime(seconds: UInt32, in conversation: String) throws(Failure) {
        _ = try write(to: conversation) { _ in .lifetime(seconds) }
    }

    /// Deletes the conversation with a person on the nodes and on the devices of both people.
    public func erase(_ conversation: String) async throws(Failure) {
        guard !conversation.hasPrefix("~") else { throw .invalid(reason: "a group cannot be erased: leave it instead") }
        try await request(.DELETE, "/v1/conversations/\(try RoostClient.userName(conversation))")
        try step { step in
            try step.history.writeErasure(of: conversation, withdraw: withdraw)
            try cancelUploads(to: conversation, in: step)
        }
    }

    /// The number of messages and changes that the nodes do not have yet.
    public func unsentCount() throws(Failure) -> Int {
        try read { try $0.unsentCount }
    }

    /// Waits until every message is sent or has failed. A script calls this before it exits.
    public func flush(timeout: Duration = .seconds(30)) async throws(Failure) {
        try await wait(to: "send all messages", timeout: timeout) {
            if try unsentCount() == 0 { return true }
            if state == .needsLink { throw Failure.notLinked }
            return false
        }
    }

    /// Shows the others that the person is typing or recording. Call it for every key.
    public func typing(in conversation: String, isRecording: Bool = false) throws(Failure) {
        let address = try RoostClient.address(conversation)
        try step { _ in machine?.type(to: address, isRecording: isRecording, now: now) }
    }

    /// Names the conversations on the screen, at most 256. The client reports the presence of these people, and the
    /// ticks in these groups.
    public func watch(_ conversations: [String]) throws(Failure) {
        guard conversations.count <= Limits.watchedMax else {
            throw .invalid(reason: "too many conversations: watch at most \(Limits.watchedMax)")
        }
        network.watched = try conversations.map(RoostClient.address)
        try step { _ in machine?.watch(network.watched) }
    }

    /// Puts content into the outbox. Returns its entry in the history, if it has one.
    @discardableResult
    func post(_ content: Content, to address: Address, replyingTo: Message.ID? = nil, in step: Step) throws -> Message?
    {
        _ = try credentials()
        let message = try step.history.write(content, to: address.text, replyingTo: replyingTo)
        let isBarred: Bool = try WriterRule(step.history).bars(content, by: step.history.user, in: address.text)
        if isBarred, case .online = connection { step.afterCommit { self.catchUp() } }
        if let message, message.isForwarded { try holdFile(of: message, in: step) }
        return message
    }

    private func write(
        to conversation: String, replyingTo: Message.ID? = nil, _ content: (History) throws -> Content
    ) throws(Failure) -> Message {
        let address = try RoostClient.address(conversation)
        let message = try step { try post(try content($0.history), to: address, replyingTo: replyingTo, in: $0) }
        guard let message else { throw .unknownMessage }
        return message
    }

    private func change(_ id: Message.ID, _ change: Content) throws(Failure) {
        _ = try credentials()
        try step { try $0.history.write(change: change, of: id, withdraw: withdraw) }
    }

    private func withdraw(_ draft: DraftID) -> Bool { machine?.withdraw(draft) ?? false }
}
