import RoostCore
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
/// First the account is closed: nobody can log in or send to it. `StoredKind` gives the other steps. Each can be
/// repeated.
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
        avatars = AvatarKeeping(media: media, access: access)
        self.departures = departures
    }

    /// Deletes an account, unless that is done. After a failure it may be closed, and a retry continues the deletion.
    package func end(_ name: UserName) async throws(Denial) {
        let account = try await access.change(name, .close)
        guard account.state != .deleted else { return }
        for kind in StoredKind.allCases.sorted(by: { $0.rules.deletion < $1.rules.deletion }) {
            try await delete(kind, of: account)
        }
    }

    private func delete(_ kind: StoredKind, of account: Account) async throws(Denial) {
        let name: UserName = account.name
        switch kind.rules.deletion {
        case .keep, .byOwners:
            break
        case .leaveGroups:
            for departure in departures {
                guard await departure.leave(name) else { throw .outcomeUnknown }
            }
        case .freeHandles:
            for claim in account.taken + account.pending {
                // No need to wait: once the account has dropped the claim, the claim is stale.
                _ = await access.registers.carryOut(HandleReservation.release(claim, of: name))
            }
        case .empty:
            try await access.registers.empty(kind, of: name)
        case .endPicture:
            await avatars.end(for: account)
        case .markDeleted:
            try await access.change(name, AccountChange.delete)
        }
    }
}

extension RegisterService {
    /// Empties a part of a user.
    func empty(_ kind: StoredKind, of user: UserName) async throws(Denial) {
        do {
            _ = try await update(Address(user).part(kind)) { _ in [] }
        } catch {
            throw .outcomeUnknown
        }
    }
}
