import NIOHTTP1
import RoostCore
import RoostDevice
import RoostEncryption

/// Fetches what no frame repeats: the groups, the blocks, and what the person has read on other devices.
enum CatchUp {
    private struct Unread: Decodable {
        struct Entry: Decodable {
            let with: String
            let unread: Int
        }
        let conversations: [Entry]
    }

    static func run(_ client: isolated RoostClient) async {
        while !Task.isCancelled {
            do throws(RoostClient.Failure) {
                try await client.repairGroups()
                try await fetchBlocks(client)
                _ = try await client.groups()
                return try await fetchUnreadCounts(client)
            } catch {
                _ = await RoostClient.sleep(.seconds(10))
            }
        }
    }

    /// No device tells a recovered one of the blocks, nor does a program that uses the route.
    private static func fetchBlocks(_ client: isolated RoostClient) async throws(RoostClient.Failure) {
        // A change that crosses the request is later, and so wins.
        let time: UInt64 = UInt64(clamping: try client.read { try $0.nodeTime })
        let blocked: Set<String> = Set(try await client.blockedUsers())
        let times: BlockTimes = try client.step { try PastBlocks($0.history).follow(blocked, at: time) }
        client.machine?.blockedTimes = times
    }

    private static func fetchUnreadCounts(_ client: isolated RoostClient) async throws(RoostClient.Failure) {
        // Without another device, this one knows best.
        guard client.machine?.encryption.keys.ownChain.readers.count ?? 0 > 1,
            try !client.unreadMessages(limit: 1).isEmpty, let last = try client.messages(in: nil, limit: 1).first
        else { return }
        let unread: Unread = try await client.request(.GET, "/v1/unread", as: Unread.self)
        let counts: [String: Int] = Dictionary(unread.conversations.map { ($0.with, $0.unread) }, uniquingKeysWith: max)
        try client.step { try $0.history.limitUnread(to: counts, upTo: last.id) }
    }
}
