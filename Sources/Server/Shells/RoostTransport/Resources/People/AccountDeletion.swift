import RoostCore
import RoostPush
import RoostRegisters

/// A cleanup step before an account is deleted, for example leaving its groups. It may be called again for the same
/// user, and then does the rest.
public protocol AccountDeparture: Sendable {
    /// Removes the user.
    /// - Returns: false when some owners could not be reached. The account then stays as it is, and the deletion can be
    ///   retried.
    func leave(_ user: UserName) async -> Bool
}

/// Deletes accounts, at the request of their users or of operators.
///
/// First the account is closed: nobody can log in or send to it. Then its data elsewhere is removed. Last the account
/// is marked as deleted, and its owners delete its mailbox. Every step can be repeated.
///
/// Its public keys stay: without them nobody could open its messages that still wait.
public struct AccountDeletion: Sendable {
    let access: AccountAccess
    let avatars: AvatarKeeping
    let departures: [any AccountDeparture]

    /// Creates the service.
    /// - Parameters:
    ///   - registers: stores accounts.
    ///   - media: stores its picture; `nil` for a node without files.
    ///   - departures: the cleanup steps that run first.
    public init(
        registers: any RegisterService, media: (any MediaService)? = nil, departures: [any AccountDeparture] = []
    ) {
        access = AccountAccess(registers: registers)
        avatars = AvatarKeeping(media: media)
        self.departures = departures
    }

    /// The outcome of a deletion.
    public enum Outcome: Equatable, Sendable {
        /// The account is deleted, now or earlier.
        case deleted
        /// No account ever had this name.
        case unknownUser
        /// Some owners could not be reached. The account may be closed; a retry continues the deletion.
        case unavailable
    }

    /// Deletes an account.
    public func delete(_ name: UserName) async -> Outcome {
        do throws(ResourceError) {
            try await end(name)
            return .deleted
        } catch {
            return error == .unknownUser ? .unknownUser : .unavailable
        }
    }

    func end(_ name: UserName) async throws(ResourceError) {
        let account = try await access.change(name, .close)
        guard account.state != .deleted else { return }
        for departure in departures {
            guard await departure.leave(name) else { throw .outcomeUnknown }
        }
        for claim in account.taken + account.pending {
            // No need to wait: once the account has dropped the claim, the claim is stale.
            _ = await access.registers.carryOut(HandleReservation.release(claim, of: name))
        }
        try await access.change(name, PeopleChange.clear)
        try await access.change(quotasOf: name, .clear)
        let subscriptions = SubscriptionList.address(of: Address(name))
        let stored = try await access.registers.perform(.read(subscriptions)).value()
        let cleared = await access.registers.carryOut(.change(subscriptions, .replace(stored, with: [])))
        _ = try cleared.value { _ in .outcomeUnknown }
        try await access.registers.deleteChatBackups(of: name)
        await avatars.end(for: account)
        try await access.change(name, AccountChange.delete)
    }
}
