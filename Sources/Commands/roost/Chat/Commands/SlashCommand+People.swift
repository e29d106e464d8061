import RoostClient

extension SlashCommand {
    static var people: [SlashCommand] {
        [
            SlashCommand("/contacts", "list your contacts") { chat, _ in
                let contacts = try await chat.client.contacts()
                chat.note(contacts.isEmpty ? "no contacts yet: /contact NAME" : contacts.joined(separator: ", "))
            },
            SlashCommand("/contact NAME", "add a contact") { chat, arguments in
                try await chat.client.addContact(arguments.name())
                chat.note("\(try arguments.name()) is now a contact")
            },
            SlashCommand("/block NAME", "block a person, without telling them") { chat, arguments in
                try await chat.client.block(arguments.name())
                chat.note("\(try arguments.name()) is blocked")
            },
            SlashCommand("/unblock NAME", "end a block") { chat, arguments in
                try await chat.client.unblock(arguments.name())
                chat.note("\(try arguments.name()) is no longer blocked")
            },
            SlashCommand("/requests", "list message requests and invitations") { chat, _ in
                let requests = try await chat.client.requests()
                for request in requests {
                    switch request {
                    case .messages(let sender, let count):
                        var text = "(cannot be shown)"
                        await chat.attempt { text = try await chat.client.previewRequest(from: sender).first ?? text }
                        let more = count > 1 ? " (and \(count - 1) more)" : ""
                        chat.note("\(sender) wants to write to you: \(text.prefix(200))\(more)")
                    case .invitation(let sender, _, let name): chat.note("\(sender) invites you to \(name)")
                    }
                }
                chat.note(requests.isEmpty ? "no requests" : "answer with /accept NAME, /decline NAME or /block NAME")
            },
            SlashCommand("/accept NAME", "accept a request or an invitation") { chat, arguments in
                let other = try await chat.requester(named: arguments.text())
                try await chat.client.accept(other)
                guard other.hasPrefix("~") else { return chat.note("\(other) can write to you now") }
                try await chat.talk(in: chat.client.group(other))
            },
            SlashCommand("/decline NAME", "decline a request or an invitation") { chat, arguments in
                try await chat.client.decline(chat.requester(named: arguments.text()))
                chat.note("declined; the sender is not told")
            },
            SlashCommand("/privacy [WHAT WHO]", "messages or groups: everyone, contacts or nobody") { chat, arguments in
                var change = RoostClient.PrivacyChange()
                let words = arguments.words.map { $0.lowercased() }
                switch (words.count, words.first, words.last.flatMap(RoostClient.Audience.init(rawValue:))) {
                case (0, _, _): break
                case (2, "messages", let audience?): change.firstMessages = audience
                case (2, "groups", let audience?): change.groups = audience
                default: throw ChatFailure("usage: /privacy messages|groups everyone|contacts|nobody")
                }
                if !words.isEmpty { try await chat.client.changePrivacy(change) }
                let privacy = try await chat.client.account().privacy
                chat.note(
                    "can write to you first: \(privacy.firstMessages); can add you to groups: \(privacy.groups); "
                        + "others must ask")
            },
            SlashCommand("/name TEXT", "set the name that apps show for you") { chat, arguments in
                try await chat.client.setDisplayName(arguments.text())
                chat.note("your name is changed")
            },
            SlashCommand("/picture FILE", "set your picture; not encrypted") { chat, arguments in
                let file = try arguments.path()
                try await chat.withoutMetadata(file) { isRemoved in
                    try await chat.client.setAvatar(file, removingMetadata: isRemoved)
                    chat.note("your picture is changed")
                }
            },
        ]
    }
}

extension ChatSession {
    fileprivate func requester(named name: String) async throws -> String {
        let groups = try await client.requests().compactMap { request in
            if case .invitation(_, let group, name) = request { group } else { nil }
        }
        return try await conversation(named: name, invitations: groups)
    }
}
