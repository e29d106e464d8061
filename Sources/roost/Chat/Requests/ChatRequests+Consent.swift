import Foundation
import NIOHTTP1
import RoostConnection
import RoostCore

/// Message requests, group invitations and privacy settings.
extension ChatRequests {
    private struct Waiting: Decodable {
        struct Sender: Decodable {
            let from: String
            let messages: Int
        }

        struct Invitation: Decodable {
            let group: String
            let name: String
            let from: String
        }

        let messages: [Sender]
        let invitations: [Invitation]
    }

    /// The first messages of a request, each as the frame that delivers it once the request is accepted.
    private struct Shown: Decodable {
        struct Frame: Decodable {
            struct Message: Decodable {
                let body: String?
            }

            let message: Message
        }

        let first: [Frame]
    }

    /// The privacy settings that the chat can change.
    enum Door: String {
        /// Who can write first.
        case messages
        /// Who can add the user to groups.
        case groups
    }

    private struct Me: Codable {
        struct Privacy: Codable {
            var firstMessages: String?
            var groups: String?
        }

        var privacy: Privacy
    }

    /// All pending requests and invitations, with the beginning of each sender's first message.
    func requests() async -> [ChatNews] {
        await news { () async throws(ClientError) in
            let waiting = try await get("/v1/requests", Waiting.self)
            guard !waiting.messages.isEmpty || !waiting.invitations.isEmpty else { return [.note("no requests")] }
            var news: [ChatNews] = []
            for sender in waiting.messages {
                let shown = try await get("/v1/requests/\(sender.from)", Shown.self).first.first?.message.body
                let text = shown.flatMap { Data(base64Encoded: $0) }.map { ChatLine.harmless(Array($0)) } ?? ""
                let more = sender.messages > 1 ? " (and \(sender.messages - 1) more)" : ""
                news.append(.note("\(sender.from) wants to write to you: \(text)\(more)"))
            }
            for invitation in waiting.invitations {
                if let group = Address(invitation.group) { news.append(.groups([(group, invitation.name)])) }
                let name = ChatLine.harmless(Array(invitation.name.utf8))
                news.append(.note("\(invitation.from) invites you to \(name)"))
            }
            return news + [.note("answer with /accept NAME, /decline NAME or /block NAME")]
        }
    }

    /// Lets a user write, or joins a group.
    func accept(_ other: Address) async -> [ChatNews] {
        await news { () async throws(ClientError) in
            let path = "/v1/requests/\(other)"
            guard other.isGroup else {
                _ = try await request(.PUT, path)
                return [.note("\(other) can write to you now")]
            }
            return ChatRequests.entered(try await ask(.PUT, path, [String: String](), Group.self))
        }
    }

    /// Declines a request. The sender is not told.
    func decline(_ other: Address) async -> [ChatNews] {
        await news { () async throws(ClientError) in
            _ = try await request(.DELETE, "/v1/requests/\(other)")
            return [.note("declined; the sender is not told")]
        }
    }

    /// Changes a privacy setting if one is given, then shows all of them.
    func privacy(_ door: Door?, _ audience: String) async -> [ChatNews] {
        await news { () async throws(ClientError) in
            let me: Me
            if let door {
                var privacy = Me.Privacy()
                if door == .messages { privacy.firstMessages = audience } else { privacy.groups = audience }
                me = try await ask(.PATCH, "/v1/me", Me(privacy: privacy), Me.self)
            } else {
                me = try await get("/v1/me", Me.self)
            }
            let (messages, groups) = (me.privacy.firstMessages ?? "", me.privacy.groups ?? "")
            return [.note("can write to you first: \(messages); can add you to groups: \(groups); others must ask")]
        }
    }
}
