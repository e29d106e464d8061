import RoostCore
import RoostRegisters
import RoostTransport

/// An operator ends all that a thief may have of an account. Then only a new reset link opens it.
///
/// The chain and the backups of chats stay, so the owner's code still brings them to a device that is logged in.
package struct TakeBack: Sendable {
    private let admission: Admission

    package init(_ admission: Admission) { self.admission = admission }

    /// Ends the password and all logins in one step. Reset links and ties to a provider end with the password's salt.
    package func lock(_ name: UserName) async throws(Denial) -> Account {
        try await admission.access.change(name, .takeBack(.takenBack(salt: admission.random.randomBytes(16))))
    }

    /// Only a device can take a code out of the chain. So the nodes replace its prekey by one that nothing can follow.
    package func endCode(of name: UserName) async throws(Denial) {
        let keys: KeyAccess = KeyAccess(registers: admission.registers)
        guard let code = try await keys.keys(of: name)?.workingCode else { return }
        guard let last = Prekey([UInt8](repeating: .max, count: Prekey.byteCount)) else { throw .internalError }
        try await keys.change(name, .putPrekey(last, of: code.id, signingKey: code.signingKey))
    }

    package func endInvitations(of name: UserName) async throws {
        for region in admission.registers.everywhere {
            let store: InvitationStore = InvitationStore(registers: region)
            let ids: [String] = try await store.all(of: name.text).map(\.id)
            for id in ids { try await Closings.requireMoved(Invitation.self, key: id, in: admission.registers) }
            try await store.remove(ids, of: name.text)
        }
    }
}

extension PublishedKeys.Device {
    /// Whether this is a recovery code that sets no password, and gets no further backup.
    package var isEndedCode: Bool { id.isRecoveryCode && prekey?.id == UInt32.max }
}

extension Denial {
    /// Browsers know this code since release 0.7, and ask for a new recovery code.
    static let noBackupForEndedCode: Denial = Denial(
        .forbidden, .codeIncomplete, "an operator has ended your recovery code: make a new code to save")
    static let codeEnded: Denial = Denial(
        .forbidden, .codeEnded,
        "an operator has taken the account back, so this code sets no password: use the operator's link, "
            + "and then the code with the password that you chose there")
}
