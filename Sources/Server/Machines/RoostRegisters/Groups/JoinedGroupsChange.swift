import RoostConsensus
import RoostCore
import RoostServerCore

/// A change to a user's list of groups and invitations, as a value that can be sent and retried.
public enum JoinedGroupsChange: RegisterChange, Equatable, Sendable {
    /// Add a group.
    case add(JoinedGroups.Entry)
    /// Remove a group, unless it was added again since.
    case remove(JoinedGroups.Entry)
    /// Store an invitation, unless the user declines invitations from its author.
    case invite(JoinedGroups.Invitation)
    /// Remove the invitation to a group.
    case removeInvitation(GroupID)
    /// Remove the invitations of a user, and refuse new ones from them until this time.
    case decline(UserName, until: WallTime)
    /// Accept nothing more, because the account is being deleted.
    case close

    /// Why a change was refused. The raw value goes through the register.
    public enum Refusal: UInt8, Error, Equatable, Sendable, CaseIterable {
        /// The list has reached its maximum length.
        case full = 1
        /// The account is being deleted.
        case closed = 2
        /// The stored list could not be read.
        case unreadable = 3
    }

    /// Decides on the stored list; empty bytes mean an empty one.
    public func apply(to current: [UInt8]) -> RegisterDecision {
        do throws(ByteReaderError) {
            var joined = try JoinedGroups(decoding: current)
            let before = joined
            switch self {
            case .add(let entry):
                guard !joined.isClosed else { return .refuse(reason: Refusal.closed.rawValue) }
                guard joined.add(entry) else { return .refuse(reason: Refusal.full.rawValue) }
            case .remove(let entry): joined.remove(entry)
            case .invite(let invitation): joined.invite(invitation)
            case .removeInvitation(let group): joined.removeInvitation(into: group)
            case .decline(let author, let time): joined.decline(author, until: time)
            case .close: joined.close()
            }
            return joined == before ? .keep : .write(joined.encode())
        } catch {
            return .refuse(reason: Refusal.unreadable.rawValue)
        }
    }
}

extension JoinedGroups {
    /// Decodes the list in a register's value; `nil` if this version cannot read it.
    public init?(stored value: [UInt8]) {
        do throws(ByteReaderError) {
            self = try JoinedGroups(decoding: value)
        } catch {
            return nil
        }
    }
}
