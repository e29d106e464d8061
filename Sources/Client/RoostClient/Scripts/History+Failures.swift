import Foundation
import GRDB

/// What the person has yet to be told, by whichever process comes next.
extension History {
    typealias FailedSend = RoostClient.FailedSend

    private static let keptName = "failedSends"
    private static let acknowledgedName = "acknowledgedFailures"
    private static let takenName = "takenNotices"
    private static let keptMax = 1000

    /// The failures of a history that has no list of acknowledged ones are old news.
    func tidyReports() throws {
        if try value([Message.ID].self, named: History.acknowledgedName) == nil {
            try setValue(try failedMessages(), named: History.acknowledgedName)
        }
        // The row of a dismissed notice can be used again.
        let taken = try takenNotices()
        let left = try taken.filter(Set(noticeRows().map(\.key)).contains)
        if left != taken { try setValue(left, named: History.takenName) }
    }

    // MARK: Failures

    /// Keeps a failure that no message shows.
    func keep(_ failure: FailedSend) throws {
        try setValue(Array((try keptFailures() + [failure]).suffix(History.keptMax)), named: History.keptName)
    }

    /// The same for a failure that others can cause again and again. It must not push the rest out.
    func keepOnce(_ failure: FailedSend) throws {
        if try !keptFailures().contains(where: { $0.description == failure.description }) { try keep(failure) }
    }

    func failedSends() throws -> [FailedSend] {
        let acknowledged = try acknowledgedMessages()
        let messages = try failedMessages().filter { !acknowledged.contains($0) }.compactMap { try message($0) }
        return try messages.map { FailedSend($0) } + keptFailures()
    }

    func acknowledge(_ failures: [FailedSend]) throws {
        guard !failures.isEmpty else { return }
        let ids = Set(failures.map(\.id))
        try setValue(try keptFailures().filter { !ids.contains($0.id) }, named: History.keptName)
        let acknowledged = try acknowledgedMessages().union(failures.compactMap(\.message))
        try setValue(try failedMessages().filter(acknowledged.contains), named: History.acknowledgedName)
    }

    private func keptFailures() throws -> [FailedSend] { try value([FailedSend].self, named: History.keptName) ?? [] }

    private func acknowledgedMessages() throws -> Set<Message.ID> {
        Set(try value([Message.ID].self, named: History.acknowledgedName) ?? [])
    }

    /// The conversations are named so that the index finds the status. A device that is gone cannot tell what a restore
    /// has lost, so this one does.
    private func failedMessages() throws -> [Message.ID] {
        try numbers(
            """
            SELECT id FROM message
            WHERE conversation IN (SELECT id FROM conversation) AND status IS NOT NULL AND status >= ?
            AND (isLocal OR loss = ?)
            """, [Message.Status.expired.rawValue, try Resends.storedLoss]
        ).sorted()
    }

    // MARK: Notices

    func takeNewNotices() throws -> [RoostClient.Notice] {
        let (taken, all) = (Set(try takenNotices()), try noticeRows())
        let new = all.filter { !taken.contains($0.key) }
        if !new.isEmpty { try setValue(all.map(\.key), named: History.takenName) }
        return try new.map { try JSONDecoder().decode(RoostClient.Notice.self, from: $0.json) }
    }

    private func takenNotices() throws -> [String] { try value([String].self, named: History.takenName) ?? [] }

    /// A notice that is told again gets a new row, and so a new key.
    private func noticeRows() throws -> [(key: String, json: Data)] {
        try rows("SELECT rowid, json FROM notice").map { row in
            let (number, json): (Int64, Data) = (row[0], row[1])
            return ("\(number) \(String(decoding: json, as: UTF8.self))", json)
        }
    }
}
