import RoostCore
import RoostLog
import RoostMessages
import RoostServerCore

extension LogRecord {
    var isBundle: Bool { kind == ReplicaRecord.Kind.bundle.rawValue }

    /// Its size in the log's count of live and dead bytes.
    var countedBytes: Int { LogFormat.accountedBytes(kind: kind, headBytes: head.count, bodyBytes: body.count) }

    /// The record with its items, of which only a bundle has any; `nil` if it is unreadable.
    var contents: (record: ReplicaRecord, items: [AccountBundle.Item])? {
        do throws(ByteReaderError) {
            let record = try ReplicaRecord(kind: kind, head: head)
            guard case .bundle(let bundle) = record else { return (record, []) }
            return (record, try AccountBundle.items(of: bundle.whole, in: body))
        } catch {
            return nil
        }
    }

    /// The part of ``countedBytes`` that messages take.
    var messageBytes: Int {
        switch ReplicaRecord.Kind(rawValue: kind) {
        case .message, .fanOut, .sharing: return countedBytes
        case .bundle:
            var bytes: Int = 0
            for case .inside(let range) in contents?.items.map(\.body) ?? [] { bytes += range.count }
            return bytes
        default: return 0
        }
    }
}
