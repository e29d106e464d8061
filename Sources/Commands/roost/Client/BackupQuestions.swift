import Foundation
import RoostClient

/// Names the backups that a command would retire or skip. A person is then asked.
struct BackupQuestions {
    let client: RoostClient
    let isAsking: Bool

    func confirm(_ question: String) throws {
        guard isAsking, !["y", "yes"].contains(try answer("\(question) [y/N] ").lowercased()) else { return }
        throw ChatFailure("cancelled")
    }

    func beforeTurningOff() async throws {
        let all: [DeviceBackup] = try await client.backups()
        for backup in all { Output.warning(backup.deletion) }
        if !all.isEmpty { try confirm("Continue?") }
    }

    func beforeNewCode() async throws {
        let all: [DeviceBackup] = try await client.backups()
        for backup in all where backup.device?.isCurrent == false {
            Output.warning("Keep the old code until you have confirmed the new one on \(backup.words).")
        }
        let lost: [DeviceBackup] = all.filter { $0.device == nil }
        for backup in lost { Output.warning(backup.deletion) }
        guard isAsking, !lost.isEmpty else { return }
        Output.warning("Do not keep the chats of a stolen device: they may be forged.")
        if let code = oldCode() {
            var selection: BackupSelection = BackupSelection(leftOut: try stolen(among: lost))
            selection.shown = Set(lost.map(\.id))
            Output.warning(try await takeOver(selection, code: code).words)
        }
        try confirm("Replace the code?")
    }

    /// Completes the selection of the command line.
    func beforeRecovery(_ given: BackupSelection, removesOthers: Bool) async throws -> BackupSelection {
        var selection: BackupSelection = given
        let all: [DeviceBackup] = try await client.backups()
        selection.shown = Set(all.map(\.id))
        try all.require(given.leftOut)
        if given.leftOut.isEmpty { selection.leftOut = try stolen(among: all) }
        var closed: [DeviceBackup] = all.filter { $0.needsEarlierCode && !selection.leftOut.contains($0.id) }
        for backup in closed { Output.warning("Only an earlier code opens the backup of \(backup.words).") }
        closed.removeAll { $0.device != nil && !removesOthers }
        for backup in closed { Output.warning(backup.deletion) }
        guard isAsking, all.contains(where: \.needsEarlierCode) else { return selection }
        while let code = oldCode(isFirst: selection.earlierCodes.isEmpty) { selection.earlierCodes.append(code) }
        if !closed.isEmpty { try confirm("Your password is set. What your codes do not open is retired. Continue?") }
        return selection
    }

    /// A recovery reads no retired backup, and must not fail for one.
    func nameRetired(code: String) async {
        do {
            for backup in try await DeviceBackup.all(of: client, code: code) where backup.retiredUntil != nil {
                Output.warning("Not read: \(backup.words). If chats are missing: roost recovery take-over")
            }
        } catch {
            Output.warning("cannot list the retired backups: \(error)")
        }
    }

    /// It is whole unless a backup that may go stays closed. The save keeps the files of the added messages.
    func takeOver(_ selection: BackupSelection, code: String) async throws -> (words: String, isWhole: Bool) {
        let taken: RoostClient.Recovery
        do {
            taken = try await client.takeOver(selection, code: code)
        } catch {
            guard error == .backupDamaged else { throw error }
            throw ChatFailure("\(error). To keep the rest: roost recovery take-over --skip-damage --earlier")
        }
        do {
            try await client.backUp()
        } catch {
            guard error.needsNewCode || error == .codeUnconfirmed else { throw error }
            Output.warning("the backup was not saved: \(error.withAdvice)")
        }
        if await !client.hasRecoveryCode {
            Output.warning("The files of these chats go with the retired backups, unless you run: roost recovery new")
        }
        let closed: [DeviceBackup] = try await client.backups().filter {
            taken.unopened.contains($0.id) && $0.device?.isCurrent != true
        }
        for backup in closed { Output.warning("This code does not open the backup of device \(backup.id).") }
        return (
            "Messages taken over: \(taken.messages)\(taken.isDamaged ? ", without the damaged parts" : "")."
                + taken.unsavedWords,
            !closed.contains { $0.device == nil || $0.needsEarlierCode }
        )
    }

    func stolen(among backups: [DeviceBackup]) throws -> Set<UInt64> {
        guard isAsking, backups.count > 1 else { return [] }
        Output.warning("The backups, in the order in which their devices were linked:")
        for backup in backups { Output.warning("  \(backup.words)") }
        Output.warning("That of a stolen device can delete or change the messages of the others.")
        let typed: String = try answer("Numbers of the devices to leave out, or Enter for none: ")
        let words: [Substring] = typed.split { $0 == " " || $0 == "," }
        let ids: [UInt64] = words.compactMap { UInt64($0) }
        guard ids.count == words.count else { throw ChatFailure("these are no numbers of devices") }
        try backups.require(Set(ids))
        return Set(ids)
    }

    private func oldCode(isFirst: Bool = true) -> String? {
        let prompt: String =
            isFirst ? "To keep these chats, type the old code. Otherwise Enter: " : "Another old code, or Enter: "
        return getpass(prompt).map { String(cString: $0) }.flatMap { $0.isEmpty ? nil : $0 }
    }

    private func answer(_ prompt: String) throws -> String {
        FileHandle.standardError.write(Data(prompt.utf8))
        guard let line = readLine() else { throw ChatFailure("cancelled") }
        return line
    }
}

extension DeviceBackup {
    var words: String {
        let state: String = retiredUntil.map { "retired, kept until \($0.words)" } ?? "removed"
        return "device \(id) (\(device.map { $0.isCurrent ? "this device" : $0.name } ?? state))"
    }

    var deletion: String {
        "This deletes the backup of \(words) after 14 days. Until then, only `roost recovery take-over` opens it."
    }
}

extension [DeviceBackup] {
    /// A mistyped number must not let the backup of a stolen device in.
    func require(_ ids: Set<UInt64>) throws {
        guard let id = ids.subtracting(map(\.id)).min() else { return }
        throw ChatFailure("device \(id) has no backup. These have one: \(map(\.words).joined(separator: ", "))")
    }
}

extension Error {
    /// The description, with the command that lets a waiting backup go on.
    var withAdvice: String {
        (self as? RoostClient.Failure) == .codeUnconfirmed ? "\(self). If it is: roost recovery confirm" : "\(self)"
    }
}
