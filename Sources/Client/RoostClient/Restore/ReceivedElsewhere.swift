import Foundation
import GRDB
import RoostDevice
import RoostEncryption

/// Messages of a lost time that only another device of this account has got. Their author's device may be gone, and
/// then sends nothing again.
package struct ReceivedElsewhere {
    /// A change has no row in the history.
    private struct Change: Codable {
        let id: Data
        let atMs: Int64
        var edited: Data?
    }

    private static let name: String = "receivedElsewhere"
    private static let changesName: String = "receivedChanges"
    private static let changesMax: Int = 50

    private let history: History

    package init(_ history: History) { self.history = history }

    private var ids: [Data] { get throws { try history.value([Data].self, named: ReceivedElsewhere.name) ?? [] } }

    private var changes: [Change] {
        get throws { try history.value([Change].self, named: ReceivedElsewhere.changesName) ?? [] }
    }

    /// The copy of an edit ends with its message, so only those of lasting messages count.
    package func changes(within time: ClosedRange<Int64>) throws -> [Data] {
        let lasting: String = "SELECT 1 FROM message WHERE hash = ? AND text IS NOT NULL AND lifetime = 0"
        return try changes.filter { change in
            try time.contains(change.atMs) && change.edited.map { try !history.rows(lasting, [$0]).isEmpty } != false
        }.map(\.id)
    }

    /// Remembers another person's edit, deletion or erasure.
    func note(_ content: Content, _ id: MessageID, _ arrival: Arrival) throws {
        guard arrival.author != history.user, content.changeTimeMilliseconds != nil || content.body == .erased else {
            return
        }
        var change: Change = Change(id: id.data, atMs: arrival.time)
        if case .edit(let target, _) = content { change.edited = target.data }
        let all: [Change] = try changes + [change]
        try history.setValue(Array(all.suffix(ReceivedElsewhere.changesMax)), named: ReceivedElsewhere.changesName)
    }

    /// Names the changes to the other devices, and the latest lasting message of each sending device in each chat.
    func tell(of time: ClosedRange<Int64>, _ machine: DeviceMachine?) throws {
        guard machine?.otherDevices.isEmpty == false else { return }
        let sql: String = """
            SELECT hash, max(time) AS latest FROM message WHERE author <> ? AND time BETWEEN ? AND ? AND lifetime = 0
            AND (text IS NOT NULL OR file IS NOT NULL) GROUP BY stream, author, sentOn ORDER BY latest DESC LIMIT ?
            """
        let rows: [Row] = try history.rows(sql, [history.user, time.lowerBound, time.upperBound, Content.listMax])
        let named: [Data?] = try changes(within: time) + rows.map { $0["hash"] }
        let ids: [MessageID] = named.prefix(Content.listMax).compactMap { MessageID(column: $0) }
        if !ids.isEmpty { try history.write(.received(ids), to: history.user) }
    }

    /// Keeps such a list until the backlog, which may have the copies, is open.
    func hear(_ named: [MessageID]) throws {
        guard let end = try Restores(history).lostTime?.upperBound, try end >= EarlierMessages(history).start() ?? 0
        else { return }
        let all: [Data] = try ids + named.map(\.data)
        try history.setValue(Array(all.suffix(Content.listMax)), named: ReceivedElsewhere.name)
        history.effects.mayHaveOrphans = true
    }

    /// Gives the general notice if this device lacks one of them.
    package func compare() throws {
        let named: [MessageID] = try ids.compactMap { MessageID(column: $0) }
        guard !named.isEmpty else { return }
        try history.setValue(nil, named: ReceivedElsewhere.name)
        if try !named.allSatisfy(isKnown) { try history.tell(.databaseRestored) }
    }

    /// One that waits for its repair has a line of its own.
    private func isKnown(_ id: MessageID) throws -> Bool {
        try history.hasRead(id) || !history.rows("SELECT 1 FROM message WHERE hash = ?", [id.data]).isEmpty
    }
}
