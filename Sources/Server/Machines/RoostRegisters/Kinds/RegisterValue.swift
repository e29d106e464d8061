import RoostCore
import RoostServerCore

/// A value that a start can check.
public protocol RegisterValue: Sendable {
    /// Decodes a register's value.
    init(decoding bytes: [UInt8]) throws(ByteReaderError)
}

extension HandleHolder: RegisterValue {}
extension Group: RegisterValue {}
extension GroupOrder: RegisterValue {}
extension People: RegisterValue {}
extension PublishedKeys: RegisterValue {}
extension ChainPage: RegisterValue {}
extension Quotas: RegisterValue {}

extension HomeMark: RegisterValue {
    /// Decodes a value that must be a mark.
    public init(decoding bytes: [UInt8]) throws(ByteReaderError) {
        guard let mark = HomeMark(stored: bytes) else { throw .invalidValue(field: "home") }
        self = mark
    }
}

extension Account: RegisterValue {
    static func renewVisits(in value: inout [UInt8], at time: WallTime) {
        do throws(ByteReaderError) {
            var account = try Account(decoding: value)
            guard account.devices.count > 1 else { return }
            account.renewVisits(at: time)
            value = account.encode()
        } catch {
            // No device can connect to an unreadable account.
        }
    }
}

extension JoinedGroups: RegisterValue {
    /// An invitation from before a restore may be withdrawn or used, and members cannot check its signature.
    static func dropInvitations(in value: inout [UInt8], at _: WallTime) {
        guard var groups = JoinedGroups(stored: value), !groups.invitations.isEmpty else { return }
        for invitation in groups.invitations { groups.removeInvitation(into: invitation.group) }
        value = groups.encode()
    }
}
