import Foundation
import RoostClient

extension ChatSession {
    /// Shows what the user must see first: the last messages, the unread ones, and open notices.
    func showStart() async throws {
        let recent = view.isInteractive ? try await client.messages(in: nil, limit: 100) : []
        let unread = try await client.conversations().filter { $0.unreadCount > 0 }
        try await showUnread(with: recent)
        if view.isInteractive, recent.isEmpty {
            note("Welcome! Your messages are end-to-end encrypted.")
            note("/to NAME chooses whom to write to, and /help lists the other commands.")
        }
        if recent.count >= 10, await !client.hasRecoveryCode {
            note("to keep your chats if this device is lost: roost recovery new")
        }
        if !unread.isEmpty {
            note("unread: " + unread.map { "\($0.title) \($0.unreadCount)" }.joined(separator: ", "))
        }
        let notices: [RoostClient.Notice] = try await client.notices()
        loadedNotices = Set(notices)
        for notice in notices { try await show(notice) }
        await showState()
        try await refreshStatus()
    }

    func handle(_ event: RoostClient.Event) async throws {
        switch event {
        case .message(let message):
            guard loaded.remove(message.id) == nil else { return }
            if case .groupChanged = message.body { await learnName(ofGroup: message.conversation) }
            try await show(message)
            try await acknowledgeFailure(of: message)
        case .tick(let message), .changed(let message):
            view.update(try await ShownMessage(message, of: client))
            // A message that has waited is unread again, and has held back the read marks of later ones.
            if message.isUnread { try await client.markRead(message.conversation, upTo: message.id) }
            try await acknowledgeFailure(of: message)
            try await refreshStatus()
        case .removed(let messages, _):
            view.remove(Set(messages))
            try await refreshStatus()
        case .conversation(let conversation): if conversation.id == peer { status.peer = conversation.title }
        case .typing(let user, let conversation, let isRecording, let end):
            guard conversation == peer else { return }
            status.standing.typing = (user == conversation ? nil : user, isRecording)
            typingTimer?.cancel()
            typingTimer = Task {
                try await Task.sleep(for: .seconds(end.timeIntervalSinceNow))
                status.standing.typing = nil
            }
        case .presence(let user, let presence): if user == peer { status.standing.presence = presence }
        case .request(let sender, nil): note("\(sender) wants to write to you: /requests")
        case .request(let sender, _): note("\(sender) invites you to a group: /requests")
        case .notice(let notice):
            // A notice that is told again is stored again.
            // That of a restore is stored only if the person has lost something.
            if loadedNotices.remove(notice) != nil || notice == .databaseRestored,
                try await !client.notices().contains(notice)
            {
                return
            }
            try await show(notice)
        case .transfer(let transfer):
            status.transfer = transfer.progress
            if let sentence = transfer.sentence { note(sentence) }
            guard case .upload = transfer.id, case .failed = transfer.state else { return }
            try await acknowledge { $0.hadEvent && $0.message == nil && $0.subject == transfer.name }
        case .connection(.stopped): try await client.failIfStopped()
        case .connection(let connection):
            if case .offline = connection { status.standing = PeerOnScreen() }
            status.connection = connection
        case .state: await showState()
        case .overflow:
            try await showUnread(with: [])
            status.connection = await client.connection
        }
    }

    private func acknowledgeFailure(of message: RoostClient.Message) async throws {
        guard message.status == .failed || message.status == .expired else { return }
        try await acknowledge { $0.message == message.id }
    }

    /// No later command repeats a failure that the chat has shown.
    private func acknowledge(where isShown: (RoostClient.FailedSend) -> Bool) async throws {
        let shown = try await client.failedSends().filter(isShown)
        try await client.acknowledge(shown)
    }

    /// The first news of a group arrives before its name.
    private func learnName(ofGroup id: String) async {
        do {
            if try await client.conversation(id).title == id {
                _ = try await client.group(id)
            }
        } catch {
            // The id stands in for the name.
        }
    }

    private func showUnread(with recent: [RoostClient.Message]) async throws {
        loaded = []
        let unshown: [RoostClient.Message] = try await UnshownWarnings.withUnread(of: client, limit: .max)
        let messages = unshown + recent.filter { old in !unshown.contains { $0.id == old.id } }
        for message in messages.sorted(by: { $0.id < $1.id }) {
            if message.body != .waiting { loaded.insert(message.id) }
            try await show(message)
        }
    }

    private func show(_ message: RoostClient.Message) async throws {
        if message.isUnread, peer == nil, !hasChosen { try await talk(to: message.conversation) }
        view.add(.message(try await ShownMessage(message, of: client)))
        try await UnshownWarnings.remove(message, of: client)
        if case .groupChanged(let change) = message.body, let user = await client.user, change.ousts(user) {
            let title: String = try await client.conversation(message.conversation).title
            note("\(title): if an earlier message of yours has one tick, it may not reach everybody")
        }
        guard !message.isOwn else { return try await refreshStatus() }
        if view.isInteractive, message.isUnread, case .file = message.body { note("/save \(message.id) saves it") }
        if message.conversation == peer { status.standing.typing = nil }
        if message.isUnread { try await client.markRead(message.conversation, upTo: message.id) }
    }

    private func show(_ notice: RoostClient.Notice) async throws {
        if notice.isAboutLogin, await client.state != .loggedOut { return }
        var text = await client.explanation(of: notice)
        var advice: String? = notice.advice
        if let group = notice.group {
            await learnName(ofGroup: group)
            let title: String = try await client.conversation(group).title
            text = text.replacingOccurrences(of: group, with: title)
            // `/to` takes such a title for an id or for a person.
            if !title.hasPrefix("~"), !title.hasPrefix("@") {
                advice = advice?.replacingOccurrences(of: group, with: title)
            }
        }
        note(text)
        for line in await client.warningOfNewHolder(after: notice) { note(line) }
        if let user = notice.awaitsTrust, await client.hasNewHolder(user) {
            advice = "/delete the waiting messages that were meant for somebody else. To go on: /trust \(user)"
        }
        if let user = notice.awaitsTrust, await client.hasGoneBack(user) {
            note("Groups leave \(user) out meanwhile, and what \(user) writes to you waits too.")
            note("Ask the person you mean, outside this chat, and compare:")
            note("/safety \(user). If it is the same number: /verify \(user)")
        } else if let user = await client.user, notice == .devicesDiffer(user: user) {
            note("to go on: /trust \(user). Then check your /devices")
        } else if let user = await client.user, notice == .hasNoKeys(user: user) {
            note("/devices lists it, and /remove-device removes it")
        } else if let advice {
            note(advice)
        }
        // While messages wait for the user's decision, each start shows the reason again.
        if notice.awaitsTrust == nil, !notice.isAboutLogin { try await client.dismiss(notice) }
        try await refreshStatus()
    }

    private func showState() async {
        let state = await client.state
        if state == .ready, status.needsLink {
            status.needsLink = false
            note("this device is linked: it can read and write now")
        } else if state == .needsLink, !status.needsLink {
            status.needsLink = true
            await attempt {
                do {
                    try await showLinkCode()
                } catch {
                    // A device that was added while it was away needs no code.
                    if await client.state != .ready { throw error }
                }
            }
        }
    }

    func showLinkCode() async throws {
        let code = try await client.startLinking()
        note("This device is new. Add it on one of your other devices:")
        note("    /add-device \(code)")
        note("with a recovery code instead: /quit, then roost recovery use")
        note("In a browser, enter the code in the settings, under Devices.")
        note("It is valid for up to 10 minutes. Then /code makes a new one.")
        note("If you have lost all other devices: /new-identity")
    }
}
