import Foundation
import GRDB
import RoostCore
import RoostEncryption

/// Own messages that the nodes have refused. An owner of a group may have stored one all the same: the group then gets
/// it when its author is a member again.
///
/// A message with a hash counts as sent, so only the table of payloads keeps that of a refused one.
struct RefusedSends {
    private let history: History

    init(_ history: History) { self.history = history }

    func fail(_ draft: UInt64, reason: String) throws {
        try history.run(
            """
            INSERT OR IGNORE INTO payload SELECT hash, message FROM outbox
            WHERE draft = ? AND conversation LIKE '~%' AND hash IS NOT NULL AND message IN (SELECT id FROM message)
            """, [draft])
        for entry in try history.outbox(where: "draft = ?", [draft]) { try history.fail(entry, reason: reason) }
    }

    /// Takes the failure from a text or a file that has come back from its group. `History.settle` gives it its tick.
    func revive(_ hash: MessageID, _ arrival: Arrival) throws {
        try history.run(
            """
            UPDATE message SET hash = ?1, time = ?2, sentOn = ?3, sentNumber = ?4, status = 0, failure = NULL
            WHERE id = (SELECT message FROM payload WHERE hash = ?1) AND hash IS NULL AND text IS NOT NULL
            AND status = \(Resends.failed)
            """, [hash.data, arrival.time, arrival.origin?.key.column, arrival.origin.map { Int64(remote: $0.number) }])
    }
}
