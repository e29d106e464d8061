import Foundation
import RoostClient

/// Connects a client to a view. Lines are handled one after the other, so a message never overtakes the `/to` before
/// it. Events and Ctrl-C do not wait for them.
@MainActor
final class ChatSession {
    let client: RoostClient
    let view: any ChatView
    /// Whether the first line that fails ends the chat.
    let stopsOnError: Bool
    /// The current conversation.
    private(set) var peer: String?
    /// Until the user names a recipient, the first message that arrives chooses one.
    private(set) var hasChosen = false
    var status: ChatStatus { didSet { view.show(status) } }
    /// Takes the next line, if the chat has asked a question.
    var answer: (@MainActor (String) async throws -> Void)?
    /// The oldest message that `/history` has shown of this conversation.
    var historyStart: RoostClient.Message.ID?
    /// The safety number that the user has seen last.
    var comparedNumber: String?
    /// What `/members` has shown last of each group.
    var shownGroups: [String: RoostClient.Group] = [:]
    /// The messages that were shown from the history. Their events may still come.
    var loaded: Set<RoostClient.Message.ID> = []
    /// The same for notices.
    var loadedNotices: Set<RoostClient.Notice> = []
    var typingTimer: Task<Void, any Error>?
    var isQuitting = false
    /// Whether a `/logout` has not succeeded. A script must not take the keys for deleted.
    var owesLogout: Bool = false
    private var watched: String?
    private var eventCount = 0
    private var isHandlingEvent = false

    /// Longest wait for unsent messages after the end of the input.
    private static let flushTime = Duration.seconds(30)

    init(_ client: RoostClient, user: String, view: any ChatView, stopsOnError: Bool) {
        self.client = client
        self.stopsOnError = stopsOnError
        self.view = view
        status = ChatStatus(user: user)
    }

    func run(peerName: String?, linger: Duration) async throws {
        defer { view.close() }
        view.show(status)
        await KeptFiles(of: client).start()
        if let peerName { try await talk(to: try await conversation(named: peerName)) }
        try await showStart()
        let (lines, queue) = AsyncStream.makeStream(of: String.self)
        // A command that waits for a node must not delay Ctrl-C, so these tasks are cancelled but not awaited.
        let (ends, end) = AsyncThrowingStream.makeStream(of: Never.self)
        func start(_ work: @escaping @MainActor () async throws -> Void) -> Task<Void, Never> {
            Task {
                do { try await work() } catch { end.finish(throwing: error) }
            }
        }
        let tasks = [
            start { try await self.readEvents() },
            start { try await AccountWarnings(of: self.client).show(in: self) },
            start { try await KeepingNotes(self).run() },
            start { if await self.readInput(into: queue) { end.finish() } },
            start {
                // A script that fails for an older message would be repeated, and send its own ones twice.
                let unsent: UnsentWatch? = self.stopsOnError ? try await UnsentWatch(of: self.client) : nil
                let hadLines: Bool = try await self.enter(lines)
                if self.isQuitting { return end.finish() }
                try await self.finishSending(linger: linger, since: hadLines ? unsent : nil)
                // The view has yet to get the events that wait, such as the last tick.
                for _ in 0..<20 {
                    let seen = self.eventCount
                    try await Task.sleep(for: .milliseconds(50))
                    if !self.isHandlingEvent, seen == self.eventCount { break }
                }
                end.finish()
            },
        ]
        defer { for task in tasks { task.cancel() } }
        for try await _ in ends {}
        if owesLogout, !view.isInteractive { throw ChatFailure("the logout has failed: repeat /logout") }
    }

    private func readEvents() async throws {
        for await event in client.events where !isQuitting {
            isHandlingEvent = true
            try await handle(event)
            isHandlingEvent = false
            eventCount += 1
        }
    }

    /// Returns whether the user wants to quit at once.
    private func readInput(into queue: AsyncStream<String>.Continuation) async -> Bool {
        for await input in view.inputs {
            switch input {
            case .line(let line): queue.yield(line)
            case .quit: return true
            case .typing: if let peer, answer == nil { await attempt { try await client.typing(in: peer) } }
            case .scroll: break
            }
        }
        queue.finish()
        return false
    }

    /// Returns whether there was a line. A chat without any is started to send what waits.
    private func enter(_ lines: AsyncStream<String>) async throws -> Bool {
        var number: Int = 0
        for await line in lines {
            number += 1
            // A person sees what has arrived. A script's `/reply` means the last message that was sent to it.
            if number == 1, !view.isInteractive { await Backlog.wait(in: client) }
            if stopsOnError {
                try await complete(line, number: number)
            } else {
                await attempt { try await enter(line) }
            }
            if isQuitting { return true }
        }
        if stopsOnError, answer != nil { throw ChatFailure("line \(number) has failed: its question has no answer") }
        return number > 0
    }

    /// Enters a line, and waits for its messages and files.
    private func complete(_ line: String, number: Int) async throws {
        var failures: FailureWatch = await FailureWatch(of: client)
        do {
            let unsent: UnsentWatch = try await UnsentWatch(of: client)
            try await enter(line)
            if isQuitting { return }
            try await finishSending(linger: .zero, since: unsent)
            if let failure = await failures.next(in: client) { throw ChatFailure(failure) }
        } catch {
            throw ChatFailure("line \(number) has failed: \(error)")
        }
    }

    private func enter(_ line: String) async throws {
        if let answer = answer.take() { return try await answer(line) }
        guard line.contains(where: { $0 != " " }) else { return }
        if line.hasPrefix("/"), !line.hasPrefix("//") { return try await SlashCommand.run(line, in: self) }
        try await client.send(line.hasPrefix("/") ? String(line.dropFirst()) : line, to: currentConversation())
    }

    private func finishSending(linger: Duration, since watch: UnsentWatch?) async throws {
        var deadline = ContinuousClock.now + Self.flushTime
        while true {
            let transfers = try await client.pendingTransfers().filter(\.isDue)
            if transfers.contains(where: { $0.state != .waiting }) { deadline = .now + Self.flushTime }
            let messages: Int =
                if let watch { try await watch.count(in: client) } else { try await client.unsentCount() }
            let unsent: Int = messages + transfers.count
            if unsent == 0 { return try await Task.sleep(for: linger) }
            guard .now < deadline else {
                throw ChatFailure("unsent messages and files: \(unsent). Start the chat again to send them")
            }
            try await Task.sleep(for: .milliseconds(20))
        }
    }

    func note(_ text: String) {
        view.add(.note(text.withShortCharacters))
    }

    /// Shows the error if `work` fails. The chat continues.
    func attempt(_ work: () async throws -> Void) async {
        do { try await work() } catch { note("\(error)") }
    }

    // MARK: Conversations

    func talk(to conversation: String) async throws {
        if conversation != watched { status.standing = PeerOnScreen() }
        watched = conversation
        peer = conversation
        historyStart = nil
        try await refreshStatus()
        try await client.watch([conversation])
    }

    /// Call it before a change of the recipient that may fail: the next line is not meant for the one before.
    func leaveConversation() {
        hasChosen = true
        peer = nil
        status.peer = nil
    }

    func refreshStatus() async throws {
        let unsent = try await client.unsentCount()
        status.unsent = unsent
        guard let peer else { return }
        let (title, isVerified) = (try await client.conversation(peer).title, await client.isVerified(peer))
        if peer == self.peer { (status.peer, status.isVerified) = (title, isVerified) }
    }

    func currentConversation() throws -> String {
        guard let peer else { throw ChatFailure("choose a recipient first: /to NAME") }
        return peer
    }

    func currentGroup() throws -> String {
        guard let peer, peer.hasPrefix("~") else { throw ChatFailure("choose a group first: /to NAME") }
        return peer
    }

    func currentPerson() throws -> String {
        guard let peer, !peer.hasPrefix("~") else { throw ChatFailure("choose a person first: /to NAME") }
        return peer
    }
}
