import Foundation
import RoostCore

/// Writes people's ties again from the ledgers of their accounts. A tie stays in the region of the first sign-on, so it
/// can be lost while its account lives on. It can be repeated.
package struct LostTies: Sendable {
    private let registers: any RegisterService
    private let ledgers: SignOnLedgers

    package init(registers: any RegisterService) {
        (self.registers, ledgers) = (registers, SignOnLedgers(AccountAccess(registers: registers)))
    }

    package func mend(_ wholes: [Address]) async throws {
        _ = try await wholes.compactMap(\.user).mapSideBySide { try await mend($0) }
    }

    func mend(_ name: UserName) async throws {
        do {
            guard let people = try await ledgers.ledger(of: name)?.people, !people.isEmpty,
                let account = try await AccountAccess(registers: registers).account(named: name), account.isPerson
            else { return }
            for person in people { try await tie(person, to: account) }
        } catch let denial as Denial where denial == .internalError {
            // One damaged value must not keep all sign-ups closed. `roost user show` fails on it.
        }
    }

    /// Leaves one record, because a region that comes back brings its own.
    private func tie(_ person: SignOnLedger.Person, to account: Account) async throws {
        var ties: [SignOnIdentity.Tie?] = []
        for region in registers.everywhere {
            if let record = try await region.record(SignOnIdentity.self, key: person.key) { ties.append(record.tie) }
        }
        for tie in ties where tie?.user != account.name.text {
            if try await ledgers.account(of: tie, at: SignOnIdentity.address(of: person.key)) != nil { return }
        }
        let noted: SignOnIdentity.Tie = SignOnIdentity.Tie(user: account.name.text, salt: person.salt, heldUntil: 0)
        let right: SignOnIdentity.Tie = ties.compactMap { $0 }.first { $0.holds(account) } ?? noted
        guard ties != [right] else { return }
        for (index, region) in try await openRegions().enumerated() {
            try await region.update(SignOnIdentity.self, key: person.key) { record in
                guard record?.tie == nil || (ties + [right]).contains(record?.tie) else {
                    throw Denial.changedMeanwhile
                }
                record = index == 0 ? record ?? SignOnIdentity() : nil
                record?.tie = right
            }
        }
    }

    /// A region that closes takes no record.
    private func openRegions() async throws -> [any RegisterService] {
        guard let own = registers.ownRegion else { return [registers] }
        let closings: Closings = try await Closings(in: registers)
        return ([own] + registers.otherRegions).filter { closings[$0] == nil }.map { registers.pinned(to: $0) }
    }
}
