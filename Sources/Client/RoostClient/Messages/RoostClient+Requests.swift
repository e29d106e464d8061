import Foundation
import NIOHTTP1
import RoostCore
import RoostDevice
import RoostEncryption
import RoostFiles
import RoostFrameCodec
import RoostFrames

extension RoostClient {
    private struct RequestList: Decodable {
        struct Sender: Decodable {
            let from: String
            let messages: Int
        }
        struct Invitation: Decodable {
            let from: String
            let group: String
            let name: String
        }
        let messages: [Sender]
        let invitations: [Invitation]
    }

    /// The people who ask to write to this person, and the invitations to groups. Fetch them when the client is
    /// online, and after ``Event/request(from:group:)``.
    public func requests() async throws(Failure) -> [Request] {
        let list = try await request(.GET, "/v1/requests", as: RequestList.self)
        return list.messages.map { .messages(from: $0.from, count: $0.messages) }
            + list.invitations.map { .invitation(from: $0.from, group: $0.group, name: $0.name) }
    }

    /// The first texts and file names of a message request. The sender does not notice, and nothing is stored.
    public func previewRequest(from user: String) async throws(Failure) -> [String] {
        let name = try RoostClient.userName(user)
        let messages = try RoostClient.frames(in: try await request(.GET, "/v1/requests/\(name)"))
        let keys = try await request(.GET, "/v1/users/\(name)/keys", as: KeysAnswer.self)
        return (machine?.preview(messages, keys: keys) ?? []).compactMap {
            switch $0.content {
            case .text(let text, _): text
            case .file(let file, _): file.name
            default: nil
            }
        }
    }

    private static func frames(in body: [UInt8]) throws(Failure) -> [ServerFrame.Message] {
        do {
            let fields = try JSONSerialization.jsonObject(with: Data(body)) as? [String: Any]
            return try (fields?["first"] as? [[String: Any]] ?? []).compactMap { frame in
                let json = Array(try JSONSerialization.data(withJSONObject: frame))
                guard case .message(let message) = try ClientFrameCodec.decodeServerFrame(json, .json) else {
                    return nil
                }
                return message
            }
        } catch {
            throw .unreachable(reason: "the request has an unknown format: update this app")
        }
    }

    /// Lets a user's messages in, or joins the group of an invitation.
    public func accept(_ conversation: String) async throws(Failure) {
        let address = try RoostClient.address(conversation)
        try await request(.PUT, "/v1/requests/\(address)")
        if let user = address.user {
            try step { _ in machine?.accept(user) }
        } else {
            _ = try await group(conversation)
        }
    }

    /// Drops a message request or an invitation. The sender is not told.
    public func decline(_ conversation: String) async throws(Failure) {
        try await request(.DELETE, "/v1/requests/\(try RoostClient.address(conversation))")
    }
}
