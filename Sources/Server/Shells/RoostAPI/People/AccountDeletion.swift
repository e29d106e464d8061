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
        try await takeSteps(for: name, emptying: .retired)
    }

    /// The same at the account's own request, which may be a thief's. So its chat backups are only retired.
    func endOnRequest(of name: UserName) async throws(Denial) {
        try await BackupRetirement(registers: access.registers, user: name).retireAll()
        try await takeSteps(for: name)
    }

    /// After a failure, ``resume(after:)`` does the rest. It leaves the `extra` part, so that goes first.
    private func takeSteps(for name: UserName, emptying extra: StoredKind? = nil) async throws(Denial) {
        guard let found = try await access.account(named: name) else { throw .unknownUser }
        if let extra, found.state == .deleted { try await access.registers.empty(extra, of: name) }
        guard found.state != .deleted else { return }
        // It goes on without the note, because the list's slot must not stop all deletions.
        let turn: UInt32 = .random(in: 0 ... .max)
        await OpenDeletions.set(turn, of: name, in: access.registers)
        do throws(Denial) {
            let account: Account = try await access.change(name, .close)
            if let extra { try await access.registers.empty(extra, of: name) }
            try await finish(account)
        } catch {
            await OpenDeletions.set(turn, of: name, in: access.registers)
            throw error
        }
        await OpenDeletions.set(nil, of: name, expected: turn, in: access.registers)
    }

    /// Finishes the deletions that nobody has taken up since the `earlier` list was read. It closes no account.
    /// Returns the list for the next call.
    package func resume(after earlier: OpenDeletions) async throws(Denial) -> OpenDeletions {
        let present: OpenDeletions = try await access.registers.record(OpenDeletions.self) ?? OpenDeletions()
        for (text, old) in present.turns where earlier.turns[text] == old {
            let turn: UInt32 = .random(in: 0 ... .max)
            guard let name = UserName(text),
                await OpenDeletions.set(turn, of: name, expected: old, in: access.registers)
            else { continue }
            do throws(Denial) {
                if let account = try await access.account(named: name) { try await finish(account) }
                await OpenDeletions.set(nil, of: name, expected: turn, in: access.registers)
            } catch {
                // It stays in the list, and must not hold up the others.
            }
        }
        return present
    }

    private func finish(_ account: Account) async throws(Denial) {
        for kind in StoredKind.allCases.sorted(by: { $0.rules.deletion < $1.rules.deletion })
        where kind.rules.deletion != .keep && kind.rules.deletion != .byOwners {
            // Another node may have finished meanwhile, and the name may even have a new holder.
            guard let present = try await access.account(named: account.name), present.state == .closing,
                present.password == account.password
            else { return }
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
