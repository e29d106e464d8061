import Foundation
import GRDB
import RoostEncryption

/// The ids of the lines of release 0.1. Imports up to release 0.7 have made them from the index alone, so different
/// lines of two devices share one. Wherever such an id appears, it gets the form with the time.
package enum LineIDs {
    /// A state of release 0.1 has at most 500 lines.
    private static let indices: [Data: Int] = Dictionary(
        uniqueKeysWithValues: (0..<500).map { (MessageID(unencrypted: Array("line \($0)".utf8)).data, $0) })

    static func id(at index: Int, time: Int64) -> Data {
        MessageID(unencrypted: Array("line \(index) \(time)".utf8)).data
    }

    /// The record of a deletion has no time, so nothing says which line it means.
    package static func renew(_ records: [BackupFormat.Record]) -> [BackupFormat.Record] {
        records.compactMap { record in
            guard let index = record.id.flatMap({ indices[$0] }) else { return record }
            var renewed: BackupFormat.Record = record
            renewed.id = record.atMs.map { id(at: index, time: $0) }
            return renewed.id == nil ? nil : renewed
        }
    }

    package static func renew(in history: History) throws {
        let sql: String = "SELECT id, hash, time FROM message WHERE hash > zeroblob(8) AND hash < x'0000000000000001'"
        for row in try history.rows(sql) {
            guard let index = indices[row[1]] else { continue }
            let (message, hash): (Int64, Data) = (row[0], id(at: index, time: row[2]))
            // A payload without its message would count as deleted.
            try history.run("DELETE FROM payload WHERE hash = ?", [row[1] as Data])
            try history.run("INSERT OR REPLACE INTO payload VALUES (?, ?)", [hash, message])
            try history.run("UPDATE message SET hash = ? WHERE id = ?", [hash, message])
        }
    }
}
