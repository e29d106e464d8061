import RoostClient

extension SlashCommand {
    static var messages: [SlashCommand] {
        [
            SlashCommand("/reply [#N] TEXT", "answer message N, or the last that you got here") { chat, arguments in
                let message = try await chat.message(arguments.messageNumber(), isOwn: false)
                try await chat.client.send(arguments.text(), to: message.conversation, replyingTo: message.id)
            },
            SlashCommand("/react [#N] EMOJI|off", "react to message N, or the last that you got") { chat, arguments in
                let message = try await chat.message(arguments.messageNumber(), isOwn: false)
                try await chat.client.react(to: message.id, with: arguments.keyword == "off" ? "" : arguments.text())
            },
            SlashCommand("/edit [#N] TEXT", "change message N or your last, within 15 minutes") { chat, arguments in
                let message = try await chat.message(arguments.messageNumber(), isOwn: true)
                try await chat.client.edit(message.id, to: arguments.text())
            },
            SlashCommand("/delete [#N]", "delete message N or your last, within 48 hours") { chat, arguments in
                let message = try await chat.message(arguments.isEmpty ? nil : arguments.number() as Int64, isOwn: true)
                guard !message.isOwn else { return try await chat.client.delete(message.id) }
                try await chat.client.deleteLocally(message.id)
                chat.note("#\(message.id) is deleted on this device only")
            },
            SlashCommand("/delete-for-all #N", "as an admin: delete a member's message") { chat, arguments in
                let message = try await chat.message(arguments.number() as Int64, isOwn: false)
                let author: String = await AuthorName.of(message, in: chat.client)
                try await chat.confirm("This deletes #\(message.id) of \(author) for everybody.") {
                    try await Moderation.delete(message.id, by: chat.client)
                }
            },
            SlashCommand("/again [#N]", "send message N or your last again, if it has failed") { chat, arguments in
                let message = try await chat.message(arguments.isEmpty ? nil : arguments.number() as Int64, isOwn: true)
                try await chat.client.sendAgain(message.id)
            },
            SlashCommand("/forward #N NAME", "send a copy of a message to somebody else") { chat, arguments in
                let number: Int64 = try arguments.number()
                let conversation: String = try await chat.conversation(named: arguments.text())
                guard try await FileExposure.mayTellPlace(number, of: chat.client) else {
                    try await chat.client.forward(number, to: conversation)
                    return
                }
                try await chat.confirm(
                    "The file of #\(number) goes with its metadata, which may tell the place, the time and the camera. "
                        + "After /save, /send cleans most photos and videos."
                ) { _ = try await chat.client.forward(number, to: conversation) }
            },
            SlashCommand("/report [#N] [REASON]", "show message N, or the last, to the operators") { chat, arguments in
                // In `/report 12`, the number is no reason: that would disclose another message.
                let isNumber: Bool = arguments.words.first.flatMap { Int64($0) } != nil
                let number: Int64? = isNumber ? try arguments.number() as Int64 : try arguments.messageNumber()
                let message = try await chat.message(number, isOwn: false)
                let reason: String = arguments.rest ?? ""
                let author: String = await AuthorName.of(message, in: chat.client)
                try await chat.confirm("The operators will see #\(message.id) of \(author), and your name.") {
                    try await chat.client.report(message.id, reason: reason)
                    chat.note("#\(message.id) is reported, and \(author) is not told")
                }
            },
            SlashCommand("/disappear TIME|off", "delete new messages after 30s, 10m, 8h, 7d …") { chat, arguments in
                guard let seconds = Lifetime.seconds(try arguments.keyword == "off" ? "off" : arguments.text()) else {
                    throw ChatFailure("usage: /disappear 30s, 10m, 8h, 7d or off; at most a year")
                }
                try await chat.client.setLifetime(seconds: seconds, in: chat.currentConversation())
            },
            SlashCommand("/erase", "delete this conversation for both of you") { chat, _ in
                let person = try chat.currentPerson()
                try await chat.confirm("This deletes all messages with \(person), for both of you.") {
                    try await chat.client.erase(person)
                    chat.note("the conversation with \(person) is deleted")
                }
            },
            SlashCommand("/typing", "show that you are typing, as keys do") { chat, _ in
                try await chat.client.typing(in: chat.currentConversation())
            },
            SlashCommand("/recording", "show that you are recording") { chat, _ in
                try await chat.client.typing(in: chat.currentConversation(), isRecording: true)
            },
        ]
    }
}

extension ChatSession {
    /// The message with this number. Without one, the last text or file of this conversation from one side.
    func message(_ number: Int64?, isOwn: Bool) async throws -> RoostClient.Message {
        if let number {
            guard let message = try await client.message(number) else { throw RoostClient.Failure.unknownMessage }
            return message
        }
        let last = try await client.messages(in: currentConversation(), limit: 200).last { message in
            switch message.body {
            case .text, .file: message.isOwn == isOwn
            default: false
            }
        }
        guard let last else { throw ChatFailure("you have not \(isOwn ? "sent" : "got") a message here lately") }
        return last
    }
}
