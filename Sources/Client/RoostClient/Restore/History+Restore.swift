import GRDB
import RoostCore
import RoostFrames

/// What a restore of the server means for the history.
extension History {
    private static let lostTimeName = "lostTime"

    /// The time from the last restored backup to its restore. The nodes know nothing of it.
    var lostTime: ClosedRange<Int64>? {
        get throws { try value(ClosedRange<Int64>.self, named: History.lostTimeName) }
    }

    /// Tells the person of a restore. Returns `false` if it is known.
    func receiveRestore(in welcome: ServerFrame.Welcome) throws -> Bool {
        let end = Int64(remote: welcome.restoredAt)
        guard end > 0, try lostTime?.upperBound != end else { return false }
        let start = min(Int64(remote: welcome.backupAt), end)
        try setValue(start...end, named: History.lostTimeName)
        // The members' next positions cover these numbers, whether or not they got the messages.
        try run(
            "UPDATE message SET originNumber = NULL WHERE origin = ? AND status = ? AND time BETWEEN ? AND ?",
            [History.groupOrigin, Message.Status.sent.rawValue, start, end])
        try tell(.databaseRestored)
        return true
    }
}
