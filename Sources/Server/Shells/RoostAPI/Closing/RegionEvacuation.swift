import RoostCore
import RoostMessages
import RoostRegisters
import RoostRing
import RoostTransport

/// Counts what the registers of this region hold, and moves it to another one. Each step can be repeated.
///
/// Users and groups get a fence, and their owners do the rest. Handles and records have no fence, so the
/// ``ClosingGate`` keeps them still: they are copied, and then emptied.
package struct RegionEvacuation: Sendable {
    private static let patience: Duration = .seconds(120)

    private let here: any RegisterService
    private let there: any RegisterService
    private let accounts: AccountAccess
    private let departure: HomeDeparture
    private let rewind: Restoration?
    private let targetGeneration: UInt64?
    private let end: ContinuousClock.Instant

    /// `registers` must not have the gate. After `end`, it only counts. `targetGeneration` keeps a group from
    /// beginning again for a rewind of the target.
    package init(
        registers: any RegisterService, from own: ClusterID, to target: ClusterID, rewind: Restoration?,
        targetGeneration: UInt64?, movingUntil end: ContinuousClock.Instant
    ) {
        (here, there) = (registers.local, registers.pinned(to: target))
        accounts = AccountAccess(registers: registers)
        departure = HomeDeparture(registers: registers, from: own, to: target)
        (self.rewind, self.targetGeneration, self.end) = (rewind, targetGeneration, end)
    }

    private var moves: Bool { .now < end }

    /// Returns what it has found at these addresses, moved or not.
    package func take(_ wholes: [Address]) async throws -> RegionStock {
        let found: RegionStock = try await RegionStock.sum(of: wholes) { whole in
            if whole.kind == .claim { return try await takeRegister(at: whole) }
            let count: Int = try await takeHome(of: whole) ? 1 : 0
            guard whole.isGroup else { return RegionStock(accounts: count) }
            return try await takeRegister(at: whole.part(.signOnUser)) + RegionStock(groups: count)
        }
        // Afterwards, because it reads accounts, which do not answer while they move.
        return try await found + .sum(of: wholes.filter(\.isGroup)) { try await takeSignOn(at: $0.part(.signOn)) }
    }

    /// The same for invitations and reports, which join the target's lists.
    package func takeLists() async throws -> RegionStock {
        let now: UInt64 = ExpiryClock.now.milliseconds
        let invitations: [InvitationStore.Listed] = try await InvitationStore(registers: here).all()
            .filter { $0.invitation.expiresAtMs > now && $0.invitation.used < $0.invitation.uses }
        let reports: [MessageReport] = try await ReportStore(registers: here).all()
        do {
            for (id, invitation) in invitations where moves {
                try await InvitationStore(registers: there).add(invitation, id: id, hasShare: false)
                try await InvitationStore(registers: here).remove([id], of: invitation.inviter)
            }
            for report in reports where moves {
                // No earlier report counts towards the limit of its author.
                _ = try await ReportStore(registers: there).add(report, release: .highest, createdAt: nil)
                try await ReportStore(registers: here).close([report])
            }
        } catch let refusal as Denial where refusal == .tooManyInvitations || refusal.kind == .tooMany {
            throw Denial.badRequest("the other region has no room for more invitations or reports: end some there")
        }
        return RegionStock(records: invitations.count + reports.count)
    }

    /// Returns whether a user or a group was here, or on its way.
    private func takeHome(of whole: Address) async throws -> Bool {
        if let mark = try await here.homeMark(of: whole), mark.stage != .here {
            if mark.isUnderWay, moves { _ = try await settledStage(of: whole) }
            return mark.isUnderWay
        }
        guard try await !here.perform(.read(whole)).value().isEmpty else {
            if moves, let name = whole.user { try await copyRelease(of: name) }
            return false
        }
        guard moves else { return true }
        if whole.isGroup, try await !prepare(group: whole) { return true }
        // A closing refuses nodes of release 0.7.
        switch await departure.begin(whole, knowsEras: { true }) {
        case .begun: break
        case .busy: return true
        case .silentHome, .silentTarget: throw Denial.unavailable
        }
        // Waiting keeps the fences few, because nobody serves what is behind them.
        guard try await settledStage(of: whole) == .gone else {
            throw Denial(.unavailable, .unavailable, "the move of \(whole) was given up")
        }
        return true
    }

    /// Returns false if the group must first begin again after a rewind, of which its next home knows nothing.
    private func prepare(group: Address) async throws -> Bool {
        if let rewind, let order = GroupOrder(stored: try await here.perform(.read(group.part(.order))).value()),
            rewind.outdates(order)
        {
            _ = try await here.perform(.change(group, .keep)).value()
            return false
        }
        if let targetGeneration {
            do {
                _ = try await here.update(group.part(.order)) { stored in
                    var order: GroupOrder = try GroupOrder(decoding: stored)
                    order.raiseGeneration(to: targetGeneration)
                    return order.encode()
                }
            } catch let refusal as Denial where refusal == .changedMeanwhile {
                // The group is busy. The next pass tries again.
                return false
            }
        }
        let settings: GroupSettings? = try await here.record(GroupSettings.self, key: group.text)
        try await there.update(GroupSettings.self, key: group.text) { $0 = settings }
        return true
    }

    private func settledStage(of whole: Address) async throws -> HomeMark.Stage {
        let deadline: ContinuousClock.Instant = .now + Self.patience
        while .now < deadline {
            try await Task.sleep(for: .milliseconds(50))
            if let mark = try await here.homeMark(of: whole), !mark.isUnderWay { return mark.stage }
        }
        throw Denial(.unavailable, .unavailable, "the move of \(whole) has not ended")
    }

    /// The time of a free name's release ends the former holder's holds on files.
    private func copyRelease(of name: UserName) async throws {
        let key: Address = Address(name).part(.released)
        guard let time = try await here.releaseTime(at: key), try await !there.isFenced(name),
            try await here.region(of: Address(name)) == nil
        else { return }
        try await there.raiseReleaseTime(at: key, to: time)
    }

    /// A person may have signed on in both regions before their link. Only one account can keep that login.
    private func takeSignOn(at key: Address) async throws -> RegionStock {
        let ours: [UInt8] = try await here.perform(.read(key)).value()
        guard !ours.isEmpty else { return RegionStock() }
        let theirs: [UInt8] = try await there.perform(.read(key)).value()
        guard !theirs.isEmpty, let user = try await user(ofSignOn: ours, at: key) else {
            return try await takeRegister(at: key)
        }
        var rival: String? = try await self.user(ofSignOn: theirs, at: key)
        if try await hasEnded(signOn: theirs), try await !hasEnded(signOn: ours) { rival = nil }
        let found: RegionStock = try await takeRegister(at: key, replacing: rival == nil ? theirs : [])
        return rival == nil || rival == user ? found : RegionStock(endedSignOns: [user])
    }

    private func hasEnded(signOn value: [UInt8]) async throws -> Bool {
        guard let tie = try SignOnIdentity.record(in: value)?.tie, let name = UserName(tie.user) else { return true }
        return try await accounts.account(named: name).map(tie.holds) == false
    }

    /// The account that a sign-on has, or is creating.
    private func user(ofSignOn value: [UInt8], at key: Address) async throws -> String? {
        guard let tie = try SignOnIdentity.record(in: value)?.tie, let name = UserName(tie.user) else { return nil }
        guard try await accounts.account(named: name) != nil else {
            return tie.heldUntil > WallClock.seconds ? tie.user : nil
        }
        return try await SignOnLedgers(accounts).account(of: tie, at: key)?.name.text
    }

    /// A value in the target stays, unless it is the `unused` one: it is this one, or a later one.
    private func takeRegister(at key: Address, replacing unused: [UInt8] = []) async throws -> RegionStock {
        let value: [UInt8] = try await here.perform(.read(key)).value()
        guard !value.isEmpty else { return RegionStock() }
        if moves {
            _ = try await there.update(key) { $0 == unused ? value : $0 }
            // Somebody has used that value meanwhile. The next pass looks again.
            if !unused.isEmpty, try await there.perform(.read(key)).value() != value { return RegionStock(records: 1) }
            _ = try await here.carryOut(.change(key, .replace(value, with: []))).value { _ in .changedMeanwhile }
        }
        return RegionStock(records: 1)
    }
}
