import RoostCore
import RoostFiles
import RoostMedia
import RoostRegisters
import RoostTransport

extension RegisterService {
    func chatBackups(of user: UserName) async throws(Denial) -> ChatBackups {
        let value: [UInt8] = try await perform(.read(ChatBackups.address(of: user))).value()
        return try coded(ChatBackups(stored: value))
    }

    /// Throws if a device has set the password lately.
    func allowEndingRecoveryCode(of user: UserName) async throws(Denial) {
        let (end, now) = (try await chatBackups(of: user).protectedUntil, ExpiryClock.now)
        guard now < end else { return }
        throw Denial(
            .forbidden, .codeProtected,
            "the password was set without the old one, so the recovery code stays for "
                + "\((end.seconds - now.seconds) / 3600 + 1) more hours: wait, or set the password with the code")
    }

    /// The record of a file with the due holds of backups renewed or ended. A list that cannot be read changes nothing.
    public func checkingBackups(_ record: StoredFile, of file: FileID, at now: WallTime) async -> StoredFile {
        var record = record
        for user in record.backupsToCheck(at: now) {
            do throws(Denial) {
                if try await chatBackups(of: user).contains(file) {
                    record.keep(inBackupOf: user, at: now)
                } else {
                    let end: WallTime = try await BackupRetirement(registers: self, user: user).needs(file)
                    record.release(fromBackupOf: user, neededUntil: end, at: now)
                }
            } catch {
                continue  // The next round asks again.
            }
        }
        return record
    }
}

extension PublishedKeys {
    /// The recovery code, unless an operator has ended it.
    var workingCode: Device? { recoveryCode.flatMap { $0.isEndedCode ? nil : $0 } }
}
