import RoostBackup
import RoostOperator

/// The backups that stay and those that were deleted, as the commands print them.
struct PruneReport: Encodable {
    struct Kept: Encodable {
        let number: Int
        let reason: Retention.Reason
    }

    let keep: Retention
    /// The oldest first.
    let kept: [Kept]
    let deleted: [Int]
    let freedBytes: Int
    /// Why nothing was deleted.
    let hold: String?

    init(_ outcome: PruneRun.Outcome) {
        (keep, deleted, freedBytes) = (outcome.retention, outcome.deleted, outcome.freedBytes)
        kept = outcome.staying.sorted { $0.key < $1.key }.map { Kept(number: $0.key, reason: $0.value) }
        hold = outcome.hold.map { "No older backup is deleted, because \($0)" }
    }

    /// Like `--keep 7 --keep-weekly 4`.
    var rule: String {
        [("--keep", keep.last), ("--keep-weekly", keep.weekly), ("--keep-monthly", keep.monthly)]
            .filter { $0.1 > 0 }.map { "\($0) \($1)" }.joined(separator: " ")
    }

    func lines(isDone: Bool = true) -> [String] {
        let count: String = kept.count == 1 ? "1 backup stays" : "\(kept.count) backups stay"
        let list: String = deleted.map(String.init).joined(separator: ", ")
        let nothing: String = freedBytes == 0 ? "no backup" : "only changes or leftover files"
        let numbers: String = deleted.isEmpty ? nothing : "backup\(deleted.count == 1 ? "" : "s") \(list)"
        let space: String = freedBytes == 0 ? "" : ", which frees \(ByteCount.text(freedBytes))"
        let exceptions: [String] = kept.compactMap { backup in
            switch backup.reason {
            case .lastWhole: "Backup \(backup.number) stays, because the newer ones lack something that it has."
            case .unread: "Backup \(backup.number) stays, because it needs another key or release."
            default: nil
            }
        }
        return ["\(count), with \(rule). \(isDone ? "Deleted" : "To be deleted"): \(numbers)\(space)."] + exceptions
    }
}
