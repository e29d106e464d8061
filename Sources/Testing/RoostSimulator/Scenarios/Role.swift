/// A person in a scenario, at one device.
struct Role: Hashable, Sendable {
    /// The index in the list of people of the run.
    let place: Int
}

/// A group in a scenario.
struct GroupRole: Hashable, Sendable {
    /// The index in the list of groups of the run.
    let place: Int
}

/// A change of a group's list that was requested in a scenario.
struct AskedChange: Hashable, Sendable {
    /// The index in the list of changes of the run.
    let place: Int
}

/// The recipient of a message.
enum Recipient: Hashable, Sendable {
    /// A person, by the index of its first device.
    case person(Int)
    /// A group.
    case group(Int)
}
