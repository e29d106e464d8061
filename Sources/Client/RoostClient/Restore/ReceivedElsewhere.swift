import Foundation
import GRDB
import RoostDevice
import RoostEncryption

/// Messages of a lost time that only another device of this account has got. Their author's device may be gone, and
/// then sends nothing again.
package struct ReceivedElsewhere {
    private static let name: String = "receivedElsewhere"

    private let history: History

    package init(_ history: History) { self.history = history }

    private var ids: [Data] { get throws { try history.value([Data].self, named: ReceivedElsewhere.name) ?? [] } }

    /// Names the latest lasting message of each sending device in each conversation to the other devices.
    func tell(of time: ClosedRange<Int64>, _ machine: DeviceMachine?) throws {
        guard machine?.otherDevices.isEmpty == false else { return }
        let sql: String = """
            SELECT hash, max(time) AS latest FROM message WHERE author <> ? AND time BETWEEN ? AND ? AND lifetime = 0
            AND (text IS NOT NULL OR file IS NOT NULL) GROUP BY stream, author, sentOn ORDER BY latest DESC LIMIT ?
            """
        let rows: [Row] = try history.rows(sql, [history.user, time.lowerBound, time.upperBound, Content.listMax])
        let ids: [MessageID] = rows.compactMap { MessageID(column: $0["hash"]) }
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
