import RoostClient
import RoostCore
import RoostTyping

extension SlashCommand {
    static var security: [SlashCommand] {
        [
            SlashCommand("/safety [NAME]", "show the number that proves whom you talk to") { chat, arguments in
                try await chat.showSafetyNumber(with: arguments.rest.map(Typed.nameOrText) ?? chat.currentPerson())
            },
            SlashCommand("/verify [NAME]", "record that you both see the same number") { chat, arguments in
                let user = try arguments.rest.map(Typed.nameOrText) ?? chat.currentPerson()
                // The identity may have changed since the user saw the number.
                guard try await chat.client.safetyNumber(with: user) == chat.comparedNumber else {
                    return try await chat.showSafetyNumber(with: user)
                }
                try await chat.client.setVerified(user)
                try await chat.refreshStatus()
                chat.note("\(user) is verified: if their identity changes, messages wait for your decision")
            },
            SlashCommand("/devices", "list the devices of your account") { chat, _ in
                for device in try await chat.client.devices() {
                    let facts = [
                        device.name.isEmpty ? nil : device.name,
                        device.addedAt.map { "since \($0.words)" } ?? "logged out",
                        device.isLinked ? nil : "not linked", device.isCurrent ? "this device" : nil,
                    ]
                    chat.note("\(device.id): \(facts.compactMap(\.self).joined(separator: ", "))")
                }
                chat.note("to add one, log in there. To remove one: /remove-device N")
            },
            SlashCommand("/add-device CODE", "link a new device, which shows the code") { chat, arguments in
                let code = try arguments.text()
                try await chat.confirm("That device will read all your messages. Add it only if it is yours.") {
                    let device: UInt64 = try await chat.client.linkDevice(code: code)
                    chat.note("device \(device) is linked")
                    chat.note("to give it your earlier messages and files: /copy-chats \(device)")
                }
            },
            SlashCommand("/copy-chats N|off", "send your messages and files to another device") { chat, arguments in
                guard arguments.keyword == "off" else {
                    return try await HistoryTransfer.begin(to: arguments.number(), from: chat.client)
                }
                for open in try await HistoryTransfer.all(of: chat.client) { try await open.dismiss(in: chat.client) }
                chat.note("this device sends and takes no more chats")
            },
            SlashCommand("/remove-device N", "remove a device; asks for your password") { chat, arguments in
                let device: UInt64 = try arguments.number()
                await chat.nameLostBackups(remedy: "first run: roost recovery take-over") {
                    DeviceID(device).isRecoveryCode || $0.id == device && $0.needsEarlierCode
                }
                if !DeviceID(device).isRecoveryCode {
                    chat.note("A removed device supplies no files. It may have the last copy of some: see /storage.")
                }
                chat.askForPassword { password in
                    try await chat.client.removeDevice(device, password: password)
                    chat.note("device \(device) is removed: it cannot read new messages")
                }
            },
            SlashCommand("/code", "show a new code for linking this device") { chat, _ in
                guard chat.status.needsLink else { throw ChatFailure("this device is linked already") }
                try await chat.showLinkCode()
            },
            SlashCommand("/new-identity", "start again after losing all other devices") { chat, _ in
                chat.note("This logs out all your other devices, and warns your contacts.")
                await chat.nameLostBackups(remedy: "run instead: roost recovery use") { _ in true }
                chat.askForPassword { password in
                    try await chat.client.startNewIdentity(password: password)
                    chat.note("you have a new identity: compare safety numbers with your contacts again")
                }
            },
            SlashCommand("/trust [NAME]", "send the messages that wait after a warning") { chat, arguments in
                let other =
                    if let name = arguments.rest { try await chat.conversation(named: name) } else {
                        try chat.currentConversation()
                    }
                if let group = chat.shownGroups[other] {
                    try await chat.client.trust(asShown: group)
                    chat.shownGroups[other] = nil
                } else {
                    try await chat.client.trust(other)
                }
                try await chat.refreshStatus()
                chat.note("messages to \(try await chat.client.conversation(other).title) no longer wait for you")
            },
            SlashCommand("/unverify [NAME]", "take /verify back") { chat, arguments in
                let user = try arguments.rest.map(Typed.nameOrText) ?? chat.currentPerson()
                try await chat.client.setVerified(user, false)
                try await chat.refreshStatus()
                let waits: Bool = try await chat.client.notices().contains(.newIdentity(user: user, needsTrust: true))
                chat.note(waits ? "nothing changed: a new identity of \(user) waits" : "\(user) is no longer verified")
            },
            SlashCommand("/logout", "delete the keys and the history of this device") { chat, _ in
                chat.owesLogout = true
                let isLast: Bool = try await chat.client.devices().allSatisfy { $0.isCurrent == $0.isInUse }
                if isLast {
                    let need: String = await chat.client.hasRecoveryCode ? "your recovery code" : "a new identity"
                    chat.note("This is your last device: you will need \(need). /quit keeps your keys.")
                }
                try await chat.nameLastCopies(isLastDevice: isLast)
                await chat.nameLostBackups(remedy: "first confirm or replace the code: see roost recovery") {
                    $0.device?.isCurrent == true && $0.needsEarlierCode
                }
                try await chat.confirm("This deletes the keys and all messages on this device.") {
                    // The end of the connection is no failure now.
                    chat.isQuitting = true
                    do {
                        try await chat.client.logOut(evenIfLastDevice: isLast)
                        chat.owesLogout = false
                    } catch {
                        chat.isQuitting = false
                        chat.note("The logout has failed.")
                        throw error
                    }
                }
            },
        ]
    }
}

extension ChatSession {
    /// Asks a person before a step that cannot be undone. A script is not asked.
    func confirm(_ warning: String, _ step: @escaping @MainActor () async throws -> Void) async throws {
        note(warning)
        guard view.isInteractive else { return try await step() }
        note("Type yes to continue.")
        answer = { [self] in
            if ["yes", "y"].contains($0.lowercased()) { try await step() } else { note("cancelled") }
        }
    }

    /// Saves the backup before a logout, and says what is not known to be anywhere else.
    fileprivate func nameLastCopies(isLastDevice: Bool) async throws {
        let kept: KeptFiles = KeptFiles(of: client)
        let copies: KeptFiles.Share = try await kept.usage().total
        var isSaved: Bool = await client.hasRecoveryCode
        do {
            try await client.backUp(checkingFiles: copies.files > 0)
        } catch {
            note("The backup was not saved: \(error.withAdvice)")
            isSaved = false
        }
        let lacking: Int = try await kept.lackingInBackup()
        if lacking > 0 { note(KeptFiles.lacking(lacking)) }
        for open in try await HistoryTransfer.all(of: client) where open.isOutgoing && !open.isWhole {
            note("Your chats are still on their way \(open.way). What has not arrived is lost. \(open.words)")
        }
        if !isSaved, !isLastDevice { note("Your other devices may lack the older messages. To be sure: /copy-chats N") }
        if copies.files > 0, !isSaved || lacking > 0 {
            note("This device has \(copies.words). \(KeptFiles.lastCopies)")
        }
    }

    /// It does not throw, because a script's password on the next line would then become a message.
    fileprivate func nameLostBackups(remedy: String, where isLost: (DeviceBackup) -> Bool) async {
        do {
            for backup in try await client.backups() where isLost(backup) {
                note("\(backup.deletion) To keep its chats, \(remedy)")
            }
        } catch {
            note("cannot check whether this deletes a backup: \(error)")
        }
    }

    fileprivate func askForPassword(_ step: @escaping @MainActor (String) async throws -> Void) {
        note("Type your password, or an empty line to cancel.")
        view.expectPassword()
        answer = { [self] password in
            guard !password.isEmpty else { return note("cancelled") }
            do {
                try await step(password)
            } catch RoostClient.Failure.wrongCredentials where !stopsOnError {
                // People type it again at once. That line must not become a message.
                note("wrong password")
                askForPassword(step)
            }
        }
    }

    fileprivate func showSafetyNumber(with user: String) async throws {
        let number = try await client.safetyNumber(with: user)
        let isVerified = await client.isVerified(user)
        comparedNumber = number
        note("your safety number with \(user)\(isVerified ? ", verified" : ""):")
        note(number)
        if !isVerified { note("Compare it in person or in a call. If it is the same: /verify \(user)") }
    }
}
