import RoostCore

/// A state that a scenario waits for or expects.
enum Condition: Equatable, Sendable {
    /// All messages of a person are `sent`.
    case sent(Role)
    /// A device has stored this many messages from another.
    case received(Role, Int, from: Role)
    /// The sender has got delivery receipts for this many of its messages to one person.
    case delivered(Int, of: Role, to: Role)
    /// The sender has got read receipts for this many of its messages to one person.
    case read(Int, of: Role, by: Role)
    /// The sender has got expiry notices for all of its messages with a lifetime to one person.
    case informedOfExpiry(Role, for: Role)
    /// The person has linked another device.
    case linked(Role)
    /// The first person has the second as a contact.
    case knows(Role, Role)
    /// A device was removed from its account, and no node has a session with it.
    case out(Role)
    /// Some node stores at least this many messages.
    case kept(Int)
    /// No node stores more than this many messages.
    case keptAtMost(Int)
    /// No node stores any message.
    case nothingKept
    /// A group was created.
    case made(GroupRole)
    /// A change of a group's list succeeded.
    case changed(AskedChange)
    /// The outcome of a change is known.
    case answered(AskedChange)
    /// A member has got this many messages of another from a group.
    case receivedInGroup(Role, Int, from: Role, GroupRole)
    /// A member has got the event of a change.
    case informedOf(AskedChange, Role)
    /// A person was told that it is not a member of the group.
    case shutOut(Role, GroupRole)
    /// Exactly one of the two is true.
    indirect case oneOf(Condition, Condition)
}
