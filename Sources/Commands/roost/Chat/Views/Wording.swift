import Foundation
import RoostClient
import RoostCore
import RoostOperator

extension String {
    /// Replaces each character that is longer than any script or emoji needs. Comparing one with thousands of combining
    /// marks takes half a second, and a terminal's view does so whenever it draws.
    var withShortCharacters: String { String(map { $0.utf8.count > 128 ? "\u{FFFD}" : $0 }) }
}

extension Date {
    /// The local time, with the day unless that is today.
    var words: String {
        let isToday = Calendar.current.isDateInToday(self)
        return (isToday ? "" : formatted(.dateTime.month(.abbreviated).day()) + ", ") + TimeOfDay.text(self)
    }
}

extension RoostClient.Connection {
    var words: String {
        switch self {
        case .connecting: "connecting"
        case .catchingUp(let node), .online(let node): "connected to \(node)"
        case .offline(let reason), .stopped(let reason): "not connected (\(reason))"
        }
    }
}

extension RoostClient.Group {
    var words: String {
        let members = members.map { $0.isAdmin ? "\($0.user) (admin)" : $0.user }.joined(separator: ", ")
        return "\(name): \(members)" + (invited.isEmpty ? "" : "; invited: \(invited.joined(separator: ", "))")
    }
}

extension RoostClient.Transfer {
    /// What the user should know; `nil` if the status line or a message shows it.
    var sentence: String? {
        let number = if case .download(let message) = id { "[\(message)] " } else { "" }
        return switch state {
        case .waiting, .running, .sent, .cancelled: nil
        case .saved(let url): "\(number)is saved as \(url.path)"
        case .waitingForSender(let user):
            "the servers no longer have \(name): \(user) is asked to send it again, and it is saved if they do"
        case .requested(let user): "sending \(name) to the servers again, for \(user)"
        case .delayed(let reason): "\(number)\(name) is delayed: \(reason)"
        case .failed(let reason): "\(number)\(name) was not \(number.isEmpty ? "sent" : "saved"): \(reason)"
        }
    }

    /// The progress for the status line; empty unless the transfer is running.
    var progress: String {
        guard case .running(let percent) = state else { return "" }
        return "\(name) \(ProgressBar.text(done: percent, of: 100, width: 10)) \(percent) %"
    }
}

extension RoostClient.Notice {
    /// The person or group to whom nothing is sent until the user agrees.
    var awaitsTrust: String? {
        switch self {
        case .newIdentity(let name, needsTrust: true), .devicesDiffer(let name), .membersUnconfirmed(let name): name
        default: nil
        }
    }

    var group: String? {
        switch self {
        case .strangers(let group, _), .membersUnconfirmed(let group), .membersDiffer(let group, _): group
        default: nil
        }
    }

    /// What the user can do about it in the chat.
    var advice: String? {
        switch self {
        case .newIdentity(let user, let needsTrust):
            "\(user) may have lost all devices, or somebody poses as \(user). "
                + (needsTrust ? "Ask them outside this chat, then type /trust \(user)" : "To check: /safety \(user)")
        case .devicesDiffer(let user): "ask \(user) outside this chat. To send all the same: /trust \(user)"
        case .membersUnconfirmed(let group): "check them with /to \(group) and /members, then type /trust"
        case .membersDiffer(let group, _), .strangers(let group, _): "to see the members: /to \(group) and /members"
        case .deviceAdded(let device) where DeviceID(device).isRecoveryCode:
            "after /quit: roost recovery confirm if it is yours, or else roost recovery new"
        case .deviceAdded(let device), .deviceIdle(let device, _): "to remove it: /remove-device \(device)"
        case .linkForged: "tell the operators of the server. To try again: /code"
        case .hasNoKeys: "if the name is wrong, /delete takes your message back"
        default: nil
        }
    }
}
