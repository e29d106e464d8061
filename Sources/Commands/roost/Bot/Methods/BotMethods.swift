import Foundation
import HTTPTypes
import RoostClient

/// The methods of the Bot API, each with its options.
struct BotMethods: Sendable {
    private typealias Message = RoostClient.Message
    private typealias Method = (options: [String], run: @Sendable (BotMethods, BotOptions) async throws -> JSONValue)

    /// Some options only change the look or the sound of a message. They have no effect.
    private static let looks: [String] = ["parse_mode", "entities", "disable_web_page_preview", "link_preview_options"]
    private static let sending: [String] = [
        "chat_id", "reply_parameters", "reply_to_message_id", "allow_sending_without_reply", "disable_notification",
        "protect_content",
    ]
    private static let captions: [String] = sending + ["caption", "parse_mode", "caption_entities"]
    private static let target: [String] = ["chat_id", "message_id"]

    private static let table: [String: Method] = [
        "getMe": ([], { methods, _ in try await methods.getMe() }),
        "getUpdates": (["offset", "limit", "timeout", "allowed_updates"], { try await $0.polling.updates($1) }),
        "getWebhookInfo": ([], { _, _ in BotMethods.noWebhook }),
        "deleteWebhook": (["drop_pending_updates"], { try await $0.deleteWebhook($1) }),
        "getChat": (["chat_id"], { try await $0.getChat($1) }),
        "leaveChat": (["chat_id"], { try await $0.leaveChat($1) }),
        "trustChat": (["chat_id"], { try await $0.trustChat($1) }),
        "createGroup": (["key", "name", "members"], { try await $0.groups.create($1) }),
        "sendMessage": (sending + looks + ["text"], { try await $0.sendMessage($1) }),
        "sendDocument": (
            captions + ["document", "disable_content_type_detection"], { try await $0.sendFile("document", $1) }
        ),
        "sendPhoto": (captions + ["photo", "show_caption_above_media"], { try await $0.sendFile("photo", $1) }),
        "editMessageText": (target + looks + ["text"], { try await $0.editMessageText($1) }),
        "deleteMessage": (target, { try await $0.deleteMessage($1) }),
        "setMessageReaction": (target + ["reaction", "is_big"], { try await $0.setMessageReaction($1) }),
        "sendChatAction": (["chat_id", "action"], { try await $0.sendChatAction($1) }),
        "getFile": (["file_id"], { try await $0.getFile($1) }),
    ]

    private static let noWebhook: JSONValue = .object([
        "url": .text(""), "has_custom_certificate": .flag(false), "pending_update_count": .integer(0),
    ])

    let files: BotFiles
    private let client: RoostClient
    private let chats: BotChats
    private let wording: BotWording
    private let polling: BotPolling
    private let groups: BotGroups

    init(client: RoostClient, user: String, files: BotFiles) {
        self.client = client
        self.files = files
        chats = BotChats(client: client, user: user)
        wording = BotWording(chats: chats)
        polling = BotPolling(wording: wording)
        groups = BotGroups(chats: chats)
    }

    /// The Bot API ignores the case of a method's name.
    func call(_ name: String, _ options: BotOptions) async throws -> JSONValue {
        let table: [String: Method] = BotMethods.table
        guard let method = table[name] ?? table.first(where: { $0.key.lowercased() == name.lowercased() })?.value else {
            let list: String = table.keys.sorted().joined(separator: ", ")
            throw BotRefusal(.notFound, "\(name.prefix(100)) is not supported. The gateway has the methods: \(list)")
        }
        try options.check(against: method.options)
        return try await method.run(self, options)
    }

    /// pyTelegramBotAPI insists on these fields.
    private func getMe() async throws -> JSONValue {
        let lacking: [String] = [
            "allows_users_to_create_topics", "can_connect_to_business", "can_manage_bots", "has_main_web_app",
            "has_topic_sidebar", "has_topics_enabled", "needs_inline_query_location", "supports_guest_queries",
            "supports_inline_queries", "supports_join_request_queries",
        ]
        var fields: [String: JSONValue] = try await chats.person(chats.user).fields ?? [:]
        for name in lacking { fields[name] = .flag(false) }
        for name in ["can_join_groups", "can_read_all_group_messages"] { fields[name] = .flag(true) }
        return .object(fields)
    }

    private func deleteWebhook(_ options: BotOptions) async throws -> JSONValue {
        if try options.flag("drop_pending_updates") { try await BotUpdates.dropAll(of: client) }
        return .flag(true)
    }

    // MARK: Chats

    private func conversation(_ options: BotOptions) async throws -> String {
        try await chats.conversation(try options.need("chat_id", options.text))
    }

    /// The libraries insist on these fields.
    private func getChat(_ options: BotOptions) async throws -> JSONValue {
        let gifts: [String] = [
            "unlimited_gifts", "limited_gifts", "unique_gifts", "premium_subscription", "gifts_from_channels",
        ]
        var fields: [String: JSONValue] = try await chats.chat(try await conversation(options)).fields ?? [:]
        fields["accent_color_id"] = .integer(0)
        fields["max_reaction_count"] = .integer(1)
        fields["accepted_gift_types"] = .object(Dictionary(uniqueKeysWithValues: gifts.map { ($0, .flag(false)) }))
        return .object(fields)
    }

    private func leaveChat(_ options: BotOptions) async throws -> JSONValue {
        try await groups.leave(try await conversation(options))
        return .flag(true)
    }

    private func trustChat(_ options: BotOptions) async throws -> JSONValue {
        try await chats.trust(try await conversation(options))
        return .flag(true)
    }

    private func sendChatAction(_ options: BotOptions) async throws -> JSONValue {
        let isRecording: Bool = try options.need("action", options.text).hasPrefix("record_")
        try await client.typing(in: try await conversation(options), isRecording: isRecording)
        return .flag(true)
    }

    // MARK: New messages

    private func sendMessage(_ options: BotOptions) async throws -> JSONValue {
        let text: String = try Markup.plain(
            try options.need("text", options.text), mode: try options.text("parse_mode"))
        let (chat, reply): (String, Message.ID?) = try await destination(options)
        return try await wording.message(try await client.send(text, to: chat, replyingTo: reply))
    }

    private func sendFile(_ field: String, _ options: BotOptions) async throws -> JSONValue {
        let caption: String = try Markup.plain(try options.text("caption") ?? "", mode: try options.text("parse_mode"))
        let (chat, reply): (String, Message.ID?) = try await destination(options)
        // A caption that is refused must not leave its file behind.
        try Batch.checkLength(of: caption, room: 200)
        let id: Message.ID
        if let upload = options.upload(field) {
            id = try await files.send(upload, to: chat, removingMetadata: field == "photo")
        } else if field == "photo" {
            let photo: FormBody.Part = try await files.load(try options.need(field, options.text))
            id = try await files.send(photo, to: chat, removingMetadata: true)
        } else {
            id = try await client.forward(try await files.file(try options.need(field, options.text)).id, to: chat).id
        }
        do {
            if !caption.isEmpty { try await client.send(caption, to: chat, replyingTo: reply) }
        } catch {
            throw BotRefusal.bad("the file was sent, but not its caption: \(error)")
        }
        return try await wording.message(try await message(id, in: chat))
    }

    private func destination(_ options: BotOptions) async throws -> (chat: String, reply: Message.ID?) {
        guard try !options.flag("protect_content") else {
            throw BotRefusal.bad("protect_content is not supported: readers can save and forward each message")
        }
        let chat: String = try await conversation(options)
        try await chats.checkWritable(chat)
        let parameters: JSONValue? = try options.object("reply_parameters")
        guard let id = try parameters?["message_id"]?.integer ?? options.integer("reply_to_message_id") else {
            guard parameters == nil else { throw BotRefusal.bad("reply_parameters needs a message_id") }
            return (chat, nil)
        }
        if try await client.message(id)?.conversation == chat { return (chat, id) }
        guard
            try options.flag("allow_sending_without_reply") || parameters?["allow_sending_without_reply"] == .flag(true)
        else { throw BotRefusal.bad("message to be replied not found in this chat") }
        return (chat, nil)
    }

    // MARK: Earlier messages

    private func message(_ id: Message.ID, in chat: String) async throws -> Message {
        guard let message = try await client.message(id), message.conversation == chat else {
            throw BotRefusal.bad("message not found in this chat: it may have disappeared")
        }
        return message
    }

    private func target(_ options: BotOptions) async throws -> Message {
        let chat: String = try await conversation(options)
        try await chats.checkWritable(chat, isChange: true)
        return try await message(try options.need("message_id", options.integer), in: chat)
    }

    private func editMessageText(_ options: BotOptions) async throws -> JSONValue {
        let text: String = try Markup.plain(
            try options.need("text", options.text), mode: try options.text("parse_mode"))
        let edited: Message = try await target(options)
        try await client.edit(edited.id, to: text)
        return try await wording.message(try await message(edited.id, in: edited.conversation))
    }

    private func deleteMessage(_ options: BotOptions) async throws -> JSONValue {
        try await client.delete(try await target(options).id)
        return .flag(true)
    }

    private func setMessageReaction(_ options: BotOptions) async throws -> JSONValue {
        let reactions: [JSONValue] = try options.list("reaction") ?? []
        guard reactions.count <= 1, let emoji = reactions.isEmpty ? "" : reactions[0]["emoji"]?.text else {
            throw BotRefusal.bad(#"reaction must be [] or [{"type": "emoji", "emoji": "👍"}]"#)
        }
        try await client.react(to: try await target(options).id, with: emoji)
        return .flag(true)
    }

    private func getFile(_ options: BotOptions) async throws -> JSONValue {
        let (id, file): (Message.ID, RoostClient.File) = try await files.file(try options.need("file_id", options.text))
        return try await wording.file(file, of: id)
    }
}
