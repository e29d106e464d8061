import RoostCore
import RoostFrames

/// The state of an address that sessions watch.
public enum WatchedState: Hashable, Sendable {
    /// The presence of a person.
    case person(PresenceState)
    /// The progress of a group's members.
    case group(GroupProgress)

    /// Used when the watcher may not see the state, or it is not known at the moment. The same for people and groups.
    public static let unknown = WatchedState.person(.unknown)

    /// The state as a session sees it, without reads if it does not share its own.
    package func shown(sharesReads: Bool) -> WatchedState {
        guard case .group(let progress) = self, !sharesReads else { return self }
        return .group(progress.withoutReads)
    }

    /// The frame that carries the state.
    package func frame(of address: Address) -> ServerFrame {
        switch self {
        case .person(let state): .presence(user: address, state)
        case .group(let progress): .groupReceipt(group: address, progress)
        }
    }
}
