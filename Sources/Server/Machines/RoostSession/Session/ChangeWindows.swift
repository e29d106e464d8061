import RoostCore
import RoostFrames

/// How long authors can edit and delete their messages.
public struct ChangeWindows: Equatable, Sendable {
    /// The time for edits: long enough to fix a typo, too short to rewrite an agreement.
    public var editing: TimeSpan
    /// The time for deletions.
    public var deletion: TimeSpan

    /// 15 minutes for edits, two days for deletions.
    public static let standard = ChangeWindows(editing: .seconds(15 * 60), deletion: .seconds(48 * 60 * 60))

    /// Creates windows; zero for never.
    public init(editing: TimeSpan, deletion: TimeSpan) {
        self.editing = editing
        self.deletion = deletion
    }
}
