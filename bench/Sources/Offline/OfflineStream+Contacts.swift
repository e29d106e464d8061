import NIOHTTP1
import RoostConnection
import RoostCore

extension OfflineStream {
    /// Users add writers as contacts if these write more than strangers may.
    static func befriend(
        _ streams: [OfflineStream], _ users: [Credentials], _ writers: [Credentials], bytes: Int,
        at nodes: [NodeAddress]
    ) async throws {
        var waiting: [Int: Int] = [:]
        for stream in streams { waiting[stream.user, default: 0] += stream.count }
        for stream in streams {
            let all = waiting[stream.user] ?? 0
            guard
                stream.count > Limits.strangerMessagesMax || stream.count * bytes > Limits.strangerBytesMax
                    || all > Limits.strangersMessagesMax || all * bytes > Limits.strangersBytesMax
            else { continue }
            let path = "/v1/contacts/\(writers[stream.writer].user)"
            let answer = try await NodeResources(nodes[stream.user % nodes.count])
                .request(.PUT, path, token: users[stream.user].token)
            guard answer.isSuccess else { throw answer.refusal(of: path) }
        }
    }
}
