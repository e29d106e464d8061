import Foundation
import RoostCore
import RoostTransport

/// The groups of an invitation.
extension GroupAccess {
    /// The pauses between the tries to join a group that a crowd is joining, in milliseconds.
    private static let joinPauses: [Int] = [50, 100, 200, 400, 800, 1000, 1000, 1000, 2000, 2000]

    /// The way into a group, for an invitation by one of its admins, or by an operator.
    func door(to address: Address, for inviter: UserName?) async throws(Denial) -> Invitation.Door {
        guard let group = try await group(address), !group.isDissolved else { throw .unknownGroup }
        if let inviter {
            guard let member = group.member(Address(inviter)) else { throw .unknownGroup }
            guard member.isAdmin else { throw Denial(Group.Refusal.notAnAdmin) }
        }
        guard !group.invitationHash.isEmpty else { throw .linkNeeded(in: address) }
        return Invitation.Door(group: address.text, name: group.name.text, linkHash: Data(group.invitationHash))
    }

    /// The names of the groups whose links are still open.
    func names(behind doors: [Invitation.Door]) async throws(Denial) -> [String] {
        var names: [String] = []
        for door in doors {
            guard let address = Address(door.group), let group = try await group(address) else { continue }
            if group.isOpen(to: Array(door.linkHash)) { names.append(group.name.text) }
        }
        return names
    }

    /// Joins a group, and returns whether the user is in it.
    func enter(_ door: Invitation.Door, as user: UserName) async -> Bool {
        guard let address = Address(door.group) else { return false }
        for pause in GroupAccess.joinPauses {
            do throws(Denial) {
                _ = try await join(address, linkHash: Array(door.linkHash), as: user)
                return true
            } catch {
                let code: ErrorAnswer.Code = error.code
                guard code == .overloaded || code == .unavailable else { return code == .alreadyInGroup }
                guard await waited(Int.random(in: pause / 2...pause)) else { return false }
            }
        }
        return false
    }
}
