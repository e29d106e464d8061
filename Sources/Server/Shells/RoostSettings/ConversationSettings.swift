import RoostCore
import RoostSession

/// Limits for conversations through a node. Each node applies its own settings, so all nodes of a cluster should have
/// the same.
public struct ConversationSettings: Equatable, Sendable {
    /// How long a message can be edited; 0 for never.
    public var editMinutes: Int = 15
    /// How long a message can be deleted for everybody; 0 for never.
    public var deletionMinutes: Int = 48 * 60
    /// The maximum number of members of a group.
    public var groupMembers: Int = Limits.groupMembersMax

    /// A year. Nobody changes older messages.
    static let minutesMax = 365 * 24 * 60

    /// The limits in the form that sessions use.
    package var changeWindows: ChangeWindows {
        ChangeWindows(
            editing: .seconds(UInt64(editMinutes) * 60), deletion: .seconds(UInt64(deletionMinutes) * 60))
    }
}
