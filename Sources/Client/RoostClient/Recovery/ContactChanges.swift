import Foundation
import NIOHTTP1
import RoostCore
import RoostEncryption

/// What has become of the people in a backup. A recovered device has none of their keys, so it would notice nothing.
struct ContactChanges: Sendable {
    private struct Answer: Decodable {
        struct Keys: Decodable {
            let identity: Data?
            let releasedAtMs: UInt64?
        }
        let keys: [Keys]
    }

    private static let askedMax: Int = 200

    private let blocked: Set<String>
    /// Those with an identity that no backup knows. A name's new holder has a warning of its own.
    private let renewed: [UserName]

    /// What a backup keeps for this.
    static func identities(in session: EncryptedSession) -> [String: Data] {
        var all: [String: Data] = [:]
        for user in session.acceptedPeople {
            all[user.text] = session.keys[user].chain.identity.map { Data($0) }
        }
        return all
    }

    static func fetch(since heads: [BackupFormat.Head], by client: isolated RoostClient)
        async throws(RoostClient.Failure) -> ContactChanges
    {
        let known: [[String: Data]] = heads.compactMap(\.identities)
        var open: [UserName] = Set(known.flatMap { Array($0.keys) }).sorted().compactMap { UserName($0) }
        var renewed: [UserName] = []
        while !open.isEmpty {
            let question: [String: [String]] = ["users": open.prefix(askedMax).map(\.text)]
            let answer: Answer = try await client.request(.POST, "/v1/keys", question, as: Answer.self)
            for (user, keys) in zip(open, answer.keys) where keys.identity != nil && keys.releasedAtMs == nil {
                if !known.contains(where: { $0[user.text] == keys.identity }) { renewed.append(user) }
            }
            open = Array(open.dropFirst(max(1, answer.keys.count)))
        }
        return ContactChanges(blocked: Set(try await client.blockedUsers()), renewed: renewed)
    }

    /// The lost device may have taken the report that corrects a receipt, and a block drops it. So no receipt counts
    /// for a message with one tick if its reader is blocked or renewed, or is a group: its members are not compared.
    func applied(to record: BackupFormat.Record) -> BackupFormat.Record {
        guard let chat = record.chat, record.origin != nil || record.received != nil, record.mark == nil else {
            return record
        }
        var next: BackupFormat.Record = record
        let isRenewed: Bool = renewed.contains { $0.text == chat }
        if isRenewed || blocked.contains(chat) || chat.hasPrefix("~") { (next.origin, next.received) = (nil, nil) }
        if isRenewed { next.loss = record.loss ?? RoostClient.Message.Loss(reason: .newIdentity, readers: [chat]) }
        return next
    }

    /// Verified people have a warning of their own.
    func warn(in history: History, _ session: EncryptedSession?) throws {
        for user in renewed where session?.isVerified(user) == false && session?.isBlocked(user) == false {
            let groups: [Address] = session?.groups(with: user) ?? []
            try history.receiveNewIdentity(of: user.text, groups: groups.map(\.text), mayWrite: true)
            try history.tell(.newIdentity(user: user.text, needsTrust: false))
        }
    }
}
