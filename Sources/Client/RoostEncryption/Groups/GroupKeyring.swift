import RoostCore

/// The member list of a group, and the key with which this device writes to it.
public struct GroupKeyring: Equatable, Sendable {
    /// The people who can read the group's messages.
    public var members: MemberList
    /// `nil` if this device has not written to the group yet.
    public var ownKey: OwnSenderKey?
    /// The length of the own chain that the members were told of.
    var announced = 0
    /// Whether ``members`` has replaced a list that was agreed.
    var followsAgreedList = false

    /// Creates the keyring of a group in which this device has not written yet.
    public init(members: MemberList) {
        self.members = members
    }

    /// Whether this device has ever known who is in the group.
    var wasAgreed: Bool { members.isAgreed || followsAgreedList }

    /// The list stays, because it says whom to trust if the person comes back.
    mutating func leave(_ own: UserName) {
        members.leave(own)
        ownKey = nil
    }
}
