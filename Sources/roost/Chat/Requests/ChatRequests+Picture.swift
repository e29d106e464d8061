import Foundation
import NIOHTTP1
import RoostConnection
import RoostCore
import RoostFiles

extension ChatRequests {
    private struct Picture: Codable {
        let avatar: String
    }

    /// Shows a picture with the name of a group, or with the user's own.
    func show(picture path: String, of group: Address?) async -> [ChatNews] {
        let picture: Picture
        do throws(TransferFailure) {
            let path = URL(fileURLWithPath: (path as NSString).expandingTildeInPath).path
            picture = Picture(
                avatar: try await FileTransfers(nodes: nodes, token: credentials.token).sendAvatar(path).description)
        } catch {
            return [.note("the picture was not changed: \(error)")]
        }
        return await news { () async throws(ClientError) in
            _ = try await ask(.PATCH, group.map { "/v1/groups/\($0)" } ?? "/v1/me", picture, Picture.self)
            return [.note(group == nil ? "your picture is changed" : "the picture of the group is changed")]
        }
    }
}
