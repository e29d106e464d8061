import RoostCore
import RoostRegisters
import RoostServerCore
import RoostTransport

/// Removes an account that is being deleted from its groups.
///
/// If it is the last admin, the longest-standing member becomes one. If it is the only member, the group is dissolved.
public struct GroupDeparture: AccountDeparture {
    private let access: GroupAccess
    /// The number of attempts for a group that others change at the same time.
    private static let triesMax = 5
    private static let deliveryPauseMax: Duration = .milliseconds(100)

    /// Creates the departure step.
    /// - Parameters:
    ///   - registers: stores accounts and groups.
    ///   - passwords: supplies random numbers.
    public init(registers: any RegisterService, passwords: any PasswordService) {
        access = GroupAccess(accounts: AccountAccess(registers: registers), passwords: passwords)
    }

    /// Removes the user from all its groups, and keeps others from adding it again.
    public func leave(_ user: UserName) async -> Bool {
        do throws(Denial) {
            for entry in try await access.change(user, .close).entries {
                try await leave(Address(group: entry.group), user)
                try await access.change(user, .remove(entry))
            }
            return true
        } catch {
            return false
        }
    }

    /// Removes the user from one group.
    func leave(_ address: Address, _ user: UserName) async throws(Denial) {
        for _ in 0..<GroupDeparture.triesMax {
            guard let group = try await access.group(address), group.contains(Address(user)) else { return }
            do throws(Denial) {
                _ = try await access.edit(address, GroupDeparture.next(for: Address(user), in: group), by: user)
            } catch {
                // The list was changed concurrently, or waits for the group's messages: read it again.
                guard error.isDueToRequest || error.code == .overloaded else { throw error }
            }
        }
        throw .outcomeUnknown
    }

    /// Whether a group has lost the end of its sequence. It delivers nothing more, and takes only a few more changes.
    func hasStopped(_ address: Address) async throws(Denial) -> Bool {
        let published: GroupVersion = try await access.group(address)?.publishedVersion ?? 0
        guard let order = await access.registers.order(of: address) else { throw .unavailable }
        return order.version < published
    }

    /// Sees to it that a group sends nothing more to those who have left. Returns false if that takes too long.
    /// It lists them until all that was sent before is in their mailboxes, or in its backlog.
    func endDeliveries(of address: Address, to formers: Set<Address>, within time: Duration) async throws -> Bool {
        var (pause, waited): (Duration, Duration) = (.milliseconds(5), .zero)
        while try await access.group(address)?.members.contains(where: { formers.contains($0.address) }) == true {
            guard waited < time else { return false }
            try await Task.sleep(for: pause)
            (pause, waited) = (min(pause * 2, Self.deliveryPauseMax), waited + pause)
        }
        try await access.registers.dropBacklog(of: address, for: formers)
        return true
    }

    /// The next edit that brings a user out of a group.
    private static func next(for user: Address, in group: Group) -> Group.Edit {
        let others = group.presentMembers.filter { $0.address != user }
        guard group.member(user)?.isAdmin == true, !others.contains(where: \.isAdmin) else { return .leave }
        return others.first.map { .handOver(to: $0.address) } ?? .dissolve
    }
}
