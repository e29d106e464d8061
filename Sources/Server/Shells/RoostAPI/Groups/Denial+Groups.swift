import RoostCore
import RoostTransport

/// The errors of the group resources.
extension Denial {
    static let unknownGroup = Denial(.missing, .unknownGroup, "group not found, or you are not in it")
    static let tooManyGroups = Denial(
        .conflict, .tooManyGroups, "a user can be in at most \(Limits.groupsJoinedMax) groups: leave one first")

    static let badGroupName = Denial(
        .invalid, .badGroup, "a group's name has 1 to \(Limits.groupNameBytesMax) bytes on one line")

    static let unknownRequest = Denial(.missing, .unknownRequest, "no request from this user is waiting")

    static let signaturesNeedUpgrade = Denial(
        .unavailable, .unavailable,
        "the cluster cannot store signed changes yet: ask the operators to finalize its upgrade")

    /// The user does not exist.
    static func nobodyToTakeIn(_ user: UserName) -> Denial {
        Denial(.missing, .unknownUser, "cannot add \(user): user not found")
    }

    /// Explains why a group was not changed.
    init(_ refusal: Group.Refusal) {
        switch refusal {
        case .unknown, .notAMember: self = .unknownGroup
        case .notAnAdmin: self.init(.forbidden, .notAnAdmin, "only an admin of the group may do that")
        case .lastAdmin:
            self.init(.conflict, .lastAdmin, "a group needs an admin: hand over first, or dissolve the group")
        case .alreadyIn: self.init(.conflict, .alreadyInGroup, "this user is already in the group, or already an admin")
        case .full: self.init(.conflict, .groupFull, "the group is full: remove a member first")
        case .busy:
            self.init(
                .unavailable, .overloaded, "the group is busy with other changes: retry in 1 s", retryS: 1)
        case .badLink:
            self.init(.forbidden, .badLink, "the group link is invalid or was revoked: ask an admin for a new one")
        case .notIn: self.init(.missing, .notInGroup, "this user is not in the group, or not an admin")
        case .badRequest:
            self.init(
                .invalid, .badGroup,
                "list 1 to \(Limits.groupMembersAtOnce) people, each only once"
            )
        case .changedMeanwhile: self = .changedMeanwhile
        case .exists, .unreadable: self = .internalError
        }
    }
}
