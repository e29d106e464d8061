import RoostConsensus

/// A change to any kind of register, as a value that can be sent and retried. The register's address determines which
/// kind is valid.
public enum StoredChange: RegisterChange, Equatable, Sendable {
    /// A user's account, at the user's address.
    case account(AccountChange)
    /// The holder of an e-mail address or a telephone number, at the handle's address.
    case handle(HandleChange)
    /// A user's contacts and blocks, at `alice/people`.
    case people(PeopleChange)
    /// A user's groups and invitations, at `alice/groups`.
    case joined(JoinedGroupsChange)
    /// A group's member list, at the group's address.
    case group(GroupChange)
    /// A group's sequence, at its part.
    case order(GroupOrderChange)
    /// A user's published keys, at `alice/keys`.
    case keys(KeysChange)
    /// Older entries of a user's device chain, at `alice/keysaa` and so on.
    case chainPage(ChainPageChange)
    /// What a user has used of its daily limits, at `alice/quotas`.
    case quota(QuotaChange)
    /// A user's move to another region, at `alice/home`.
    case home(HomeChange)
    /// Compare and swap, for a register whose value only the caller understands. Refused if it has another value.
    case replace([UInt8], with: [UInt8])
    /// No change, but makes sure that the current value is decided.
    case keep

    /// The answer to a change that needs no write, because it is refused or was made before. `nil` if it needs one.
    public func answer(withoutWriting value: [UInt8]) -> RegisterAnswer? {
        switch apply(to: value) {
        case .keep: .value(value)
        case .refuse(let reason): .refused(reason: reason)
        case .write: nil
        }
    }

    /// Decides on the stored value; empty bytes mean that there is none.
    public func apply(to current: [UInt8]) -> RegisterDecision {
        switch self {
        case .account(let change): change.apply(to: current)
        case .handle(let change): change.apply(to: current)
        case .people(let change): change.apply(to: current)
        case .joined(let change): change.apply(to: current)
        case .group(let change): change.apply(to: current)
        case .order(let change): change.apply(to: current)
        case .keys(let change): change.apply(to: current)
        case .chainPage(let change): change.apply(to: current)
        case .quota(let change): change.apply(to: current)
        case .home(let change): change.apply(to: current)
        case .replace(let old, let new): current == new ? .keep : current == old ? .write(new) : .refuse(reason: 1)
        case .keep: .keep
        }
    }
}
