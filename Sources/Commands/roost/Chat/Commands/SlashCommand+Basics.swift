import RoostClient

extension SlashCommand {
    static var basics: [SlashCommand] {
        [
            SlashCommand("/to NAME", "talk to a group, or a user by name, number or e-mail") { chat, arguments in
                chat.leaveConversation()
                let id = try await chat.conversation(named: arguments.text())
                try await chat.talk(to: id)
                chat.note("talking to \(chat.status.peer ?? id)\(id.hasPrefix("~") ? " (group)" : "")")
            },
            SlashCommand("/chats", "list your conversations") { chat, _ in
                let titles = try await chat.client.conversations().map { $0.isGroup ? "\($0.title) (group)" : $0.title }
                chat.note(titles.isEmpty ? "no conversations yet: /to NAME" : titles.joined(separator: ", "))
            },
            SlashCommand("/history [COUNT]", "show this conversation; repeat it to go back") { chat, arguments in
                let count: UInt16 = arguments.isEmpty ? 20 : try arguments.number()
                let found = try await chat.client.messages(
                    in: chat.currentConversation(), before: chat.historyStart, limit: Int(count))
                chat.historyStart = found.first?.id
                try await chat.list(found, or: "no earlier messages")
            },
            SlashCommand("/search WORDS", "find messages in all conversations") { chat, arguments in
                let limit = 50
                let found = try await chat.client.search(arguments.text(), limit: limit)
                try await chat.list(found.reversed(), or: "nothing found")
                if found.count == limit { chat.note("these are the newest \(limit): add a word to find older ones") }
            },
            SlashCommand("/status", "show your name and connection") { chat, _ in
                chat.note(chat.status.text)
                for history in try await HistoryTransfer.all(of: chat.client) {
                    chat.note("chats \(history.way): \(history.words)")
                }
                let failures = await chat.client.decryptionFailures.filter { $0.value > 0 }.map { "\($0) \($1)" }
                if !failures.isEmpty { chat.note("failed decryptions: \(failures.sorted().joined(separator: ", "))") }
            },
            SlashCommand("/quit", "quit; unsent messages are kept") { chat, _ in chat.isQuitting = true },
            SlashCommand("/help [TOPIC]", "list commands. Page Up and Page Down scroll") { chat, arguments in
                help(on: arguments.keyword).forEach(chat.note)
            },
        ]
    }
}

extension ChatSession {
    fileprivate func list(_ messages: [RoostClient.Message], or nothing: String) async throws {
        note(messages.isEmpty ? nothing : messages.count == 1 ? "1 message:" : "\(messages.count) messages:")
        for message in messages { view.add(.found(try await ShownMessage(message, of: client))) }
    }
}
