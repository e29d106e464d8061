import RoostCore
import RoostRegisters
import RoostServerCore
import RoostTransport

/// Finds people by name, within the limit that keeps accounts from guessing names.
extension AccountAccess {
    /// The lookups that count against the limit.
    enum CountedLookups {
        case all
        /// For requests that an honest client makes for each member of a large group.
        case misses
    }

    /// The account of a person; `nil` if there is none. Beyond the limit it throws, whether or not the person exists,
    /// unless the caller knows the person already.
    func person(
        named name: UserName, for caller: UserName, counting counted: CountedLookups
    ) async throws(Denial) -> Account? {
        let person = try await account(named: name).flatMap { $0.isPerson ? $0 : nil }
        // The limit is checked after the read, because any number of parallel guesses would pass a check before it.
        if limits.wait(.lookup, .account(caller)) == nil {
            if person != nil, counted == .misses { return person }
        } else if try await isKnown(name, to: caller) {
            return person
        }
        try limits.take(.lookup, .account(caller))
        return person
    }

    /// Whether somebody is a contact of the caller, has written to it or accepted it, or shares a group with it. The
    /// caller's own list of accepted people proves nothing: it takes any name.
    private func isKnown(_ name: UserName, to caller: UserName) async throws(Denial) -> Bool {
        if name == caller { return true }
        if try await people(of: caller).has(name, on: .contacts) { return true }
        if try await people(of: name).accepted.time(of: caller) != nil { return true }
        let groups = Set(try await joined(by: caller).entries.map(\.group))
        return try await joined(by: name).entries.contains { groups.contains($0.group) }
    }

    /// The groups that a user may be in, and its invitations.
    func joined(by user: UserName) async throws(Denial) -> JoinedGroups {
        try GroupAccess.joined(in: await registers.perform(.read(Address(user).part(JoinedGroups.part))), by: user)
    }
}
