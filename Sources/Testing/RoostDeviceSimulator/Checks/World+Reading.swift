import RoostCore
import RoostDevice
import RoostEncryption
import RoostFrames

/// Checks of what people see.
extension World {
    mutating func noteWritten(_ text: String, by writer: Int, to address: Address) {
        let author = devices[writer].user
        let users =
            address.user.map { [$0, author] } ?? ledger.members.filter { $0 == author || ledger.joining[$0] == nil }
        let readers = devices.indices.filter {
            $0 != writer && users.contains(devices[$0].user)
                && ledger.chains[devices[$0].user]?.device(devices[$0].id) != nil
        }
        let mayWrite = !address.isGroup || users.contains(author)
        let people = users.filter { mayWrite && $0 != author }
        ledger.texts[text] = Ledger.Text(writer: writer, to: address, readers: readers, people: people)
    }

    mutating func checkShown(_ message: EncryptedSession.Message, on device: Int) {
        let who = name(device)
        ledger.counts.shown += 1
        guard case .text(let text, _) = message.content, let written = ledger.texts[text],
            written.to == message.place.to,
            written.writer != device, devices[written.writer].user == message.place.from
        else { return violate(.readable, "\(who) shows \(message.content), which nobody wrote there") }
        if devices[device].database.texts.contains(text) { violate(.readable, "\(who) shows \(text) twice") }
    }

    mutating func checkRefusal(of text: String?, _ code: ErrorCode, at device: Int) {
        let user = devices[device].user
        let hasLeft = ledger.thieves.contains { $0.leftAt != nil && $0.keys.own.user == user }
        guard let text, code == .notAMember, !hasLeft else { return }
        violate(.liveness, "\(text) of \(user) is refused, who has never left the group")
    }

    /// Kills, lost connections and failures of nodes excuse no failed decryption.
    mutating func checkFailures(of device: Int) {
        let failures = devices[device].machine.encryption.failures
        guard !failures.isEmpty, !ledger.isDisturbed, !devices[device].isDoomed else { return }
        // A late device cannot open what was written without it.
        // Messages of removed devices are refused after a while.
        let counted = failures.filter {
            !([.noSlot, .duplicate, .members].contains($0.key) && devices[device].isLate)
                && !($0.key == .device && !ledger.thieves.isEmpty)
        }
        let (who, damaged) = (name(device), devices[device].damaged)
        guard counted.values.reduce(0, +) > damaged else { return }
        violate(.noFailure, "\(who) counts \(counted.map { "\($1) \($0.rawValue)" }.sorted()); \(damaged) were damaged")
    }

    mutating func checkUnreadable(_ id: MessageID, on device: Int) {
        let (reader, who) = (devices[device], name(device))
        guard !ledger.isDisturbed, !reader.isLate, !reader.isDoomed, reader.damaged == 0,
            ledger.unanswered[reader.user] ?? 0 < 5, ledger.thieves.isEmpty
        else {
            return
        }
        violate(.noFailure, "\(who) cannot open \(id)")
    }

    mutating func check(_ notice: EncryptedSession.Notice, on device: Int) {
        let who = name(device)
        switch notice {
        case .chainsDiffer, .chainReplaced, .membersDiffer, .newIdentity, .linkForged, .restoredFromBackup, .removed:
            if !ledger.isDisturbed, !devices[device].isDoomed { violate(.noFailure, "\(who) warns of \(notice)") }
        default: break
        }
    }

    // MARK: The end

    /// Work that must still get done.
    package var unfinished: DeviceViolation? {
        for (index, device) in devices.enumerated() where !device.isDoomed {
            let encryption = device.machine.encryption
            if !encryption.isReady || !device.machine.isOnline
                || device.machine.unsentCount + device.database.drafts.count > 0
            {
                let state = "ready: \(encryption.isReady), unsent: \(device.machine.unsentCount)"
                return DeviceViolation(rule: .liveness, text: "\(name(index)) has not finished; \(state)")
            }
            if encryption.unreadCount + device.database.waiting.count > 0 {
                return DeviceViolation(rule: .repair, text: "\(name(index)) still waits for messages")
            }
        }
        let kept = devices.firstIndex {
            $0.isDoomed && !ledger.deleted.contains($0.user) && ledger.chains[$0.user]?.device($0.id) != nil
        }
        if let kept {
            return DeviceViolation(rule: .liveness, text: "\(name(kept)) was not removed")
        }
        // A repair fails if its author has gone or has forgotten the message.
        let mayBeLost = !ledger.thieves.isEmpty || !ledger.restored.isEmpty || ledger.hasWeeksAway
        for (name, text) in ledger.texts.sorted(by: { $0.key < $1.key }) {
            guard let id = text.id, !text.canExpire else { continue }
            for reader in text.readers where !devices[reader].isDoomed && !devices[reader].database.shown.contains(id) {
                if mayBeLost, devices[reader].database.lost.contains(id) { continue }
                return DeviceViolation(rule: .readable, text: "\(self.name(reader)) does not show \(name)")
            }
        }
        return nil
    }

    /// The count can reach the number of texts, but not exceed it.
    mutating func checkUnread() {
        for user in Set(devices.map(\.user)).sorted() {
            let texts = ledger.texts.values.count { $0.to.isGroup || $0.to.user == user }
            guard let unread = nodes.exactUnread(of: Address(user)), unread > texts else { continue }
            violate(.unread, "\(user) has \(unread) unread messages and got at most \(texts) texts")
        }
    }
}
