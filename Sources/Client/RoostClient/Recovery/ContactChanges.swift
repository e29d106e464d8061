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
            let length: Int?
            let entries: [Data]?

            var hasAllDevices: Bool {
                let chain: [ChainEntry] = entries?.compactMap { ChainEntry(Array($0)) } ?? []
                return chain.count == length && !chain.contains { $0.change == .remove || $0.signer.isRecoveryCode }
            }
        }
        let keys: [Keys]
    }

    private static let askedMax: Int = 200

    /// Those who are not blocked and have never lost a device. They can open what was written to them.
    let steady: Set<String>
    let blocked: Set<String>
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
        var (renewed, steady): ([UserName], Set<String>) = ([], [])
        while !open.isEmpty {
            let question: [String: [String]] = ["users": open.prefix(askedMax).map(\.text)]
            let answer: Answer = try await client.request(.POST, "/v1/keys", question, as: Answer.self)
            for (user, keys) in zip(open, answer.keys) where keys.identity != nil {
                let saved: [Data] = known.compactMap { $0[user.text] }
                if saved.allSatisfy({ $0 == keys.identity }), keys.hasAllDevices { steady.insert(user.text) }
                if saved.allSatisfy({ $0 != keys.identity }), keys.releasedAtMs == nil { renewed.append(user) }
            }
            open = Array(open.dropFirst(max(1, answer.keys.count)))
        }
        let blocked: Set<String> = Set(try await client.blockedUsers())
        return ContactChanges(steady: steady.subtracting(blocked), blocked: blocked, renewed: renewed)
    }

    /// A message with one tick counts as lost if its reader is renewed.
    func applied(to record: BackupFormat.Record) -> BackupFormat.Record {
        guard record.origin != nil, record.mark == nil, let reader = renewed.first(where: { $0.text == record.chat })
        else { return record }
        var next: BackupFormat.Record = record
        next.loss = record.loss ?? RoostClient.Message.Loss(reason: .newIdentity, readers: [reader.text])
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
