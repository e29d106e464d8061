import RoostCore
import RoostMessages
import RoostRegisters
import RoostTransport

/// Gives a home to a name whose last one was given up, so that it can be released. The stand-in of a lost account
/// arrives as after a move. Only the first region does this, so its mark decides between rivals. It can be repeated.
package struct StrandedName: Sendable {
    private let name: UserName
    private let registers: any RegisterService
    private let mailboxes: any MailboxService

    private var key: Address { Address(name).part(.home) }

    package init(_ name: UserName, registers: any RegisterService, mailboxes: any MailboxService) {
        (self.name, self.registers, self.mailboxes) = (name, registers, mailboxes)
    }

    /// `own` is this region, and `slot` the name's slot in it.
    package func bring(into own: ClusterID, at slot: Slot) async throws {
        let here: any RegisterService = registers.local
        let before: HomeMark? = try await here.homeMark(of: name)
        // Before the marks: once a rival has freed the name, they keep this attempt away from the next holder.
        let isVacant: Bool = try await AccountAccess(registers: registers).account(named: name) == nil
        let marks: [HomeMark] = try await registers.homeMarks(of: name)
        guard let lost = registers.lostHome(among: marks) else { return }
        if isVacant {
            let era = HomeEra(after: marks)
            // It names the lost region, so the name is still stranded after an interruption.
            let arrival = HomeMark(version: era.firstVersion, region: lost, stage: .arriving)
            try await replace(before, with: arrival)
            try await storeStandIn(in: era, at: slot)
            try await replace(arrival, with: HomeMark(version: arrival.version, region: own, stage: .here))
        }
        guard let mark = try await here.homeMark(of: name), mark.stage == .here,
            try await AccountAccess(registers: here).account(named: name) != nil
        else { return }
        for region in registers.abroad {
            _ = try await region.carryOut(.change(key, .home(.raise(to: mark.at(.gone))))).value()
        }
    }

    private func replace(_ old: HomeMark?, with new: HomeMark) async throws {
        _ = try await registers.local.carryOut(.change(key, .replace(old?.encode() ?? [], with: new.encode())))
            .value { _ in .changedMeanwhile }
    }

    private func storeStandIn(in era: HomeEra, at slot: Slot) async throws {
        let items: [CopyItem] = era.arriving(LostNameRelease.standIn(for: name)).map { .register($0.key, $0.value) }
        let call = BackupCall(slot: slot, kind: .restore(RestoredData(page: CopyPage(items: items, next: nil))))
        guard case .relayed(let answers) = await mailboxes.ask(.backup(call)),
            answers.allSatisfy({ $0.kind == .confirmed })
        else { throw Denial.unavailable }
    }
}
