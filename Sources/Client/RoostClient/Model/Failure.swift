import Foundation
import RoostConnection
import RoostEncryption

extension RoostClient {
    /// Why a call has failed. The description is an English sentence for the person.
    public enum Failure: LocalizedError, Equatable, Sendable, CustomStringConvertible {
        /// Another client, in this process or another, has opened the directory.
        case directoryInUse(path: String)
        /// The directory belongs to this other account. It may have had the same name: `register` has then
        /// created the new account, so log in to it with another directory.
        case otherAccount(user: String)
        /// The database or a file cannot be read or written. Nothing was changed.
        case storage(reason: String)
        /// The client is closed.
        case closed
        /// The calling task was cancelled.
        case cancelled
        /// The call needs an account.
        case notLoggedIn
        /// The call needs a device that is linked.
        case notLinked
        /// The name or the password is wrong.
        case wrongCredentials
        /// Another account has this name.
        case nameTaken
        /// The account has the maximum number of devices. Log in again, and replace one of these.
        case tooManyDevices([Device])
        /// Logging out the account's last device would lose its identity.
        case lastDevice
        /// The code is not the one that the new device shows.
        case wrongLinkCode
        /// The history has no such message.
        case unknownMessage
        /// Only its author can edit or delete a message.
        case notYours
        /// Messages can be edited for 15 minutes and deleted for 48 hours.
        case tooLate
        /// Too many messages wait to be sent.
        case outboxFull
        /// An argument breaks a rule.
        case invalid(reason: String)
        /// A file was not sent or not saved.
        case transferFailed(reason: String)
        /// No node has answered.
        case unreachable(reason: String)
        /// The nodes have refused the request, with a code of the client protocol.
        case refused(code: String, text: String)

        /// What happened, and what the person can do.
        public var description: String {
            switch self {
            case .directoryInUse(let path): "another client is using \(path): close it first"
            case .otherAccount(let user): "this history belongs to another account (\(user)): use another directory"
            case .closed: "the client is closed: open it again"
            case .cancelled: "the task was cancelled"
            case .notLoggedIn: "this device is not logged in: log in or register"
            case .notLinked: "this device is not linked yet: add it on another device of the account"
            case .wrongCredentials: "wrong password or unknown user"
            case .nameTaken: "this name is taken: choose another one, or log in"
            case .tooManyDevices(let devices):
                "the account has too many devices: replace one of "
                    + devices.map(label).joined(separator: ", ")
            case .lastDevice: "this is your last device: link another one first, or you will need a new identity"
            case .wrongLinkCode: "this is not the code that the new device shows: check it and try again"
            case .unknownMessage: "there is no such message: it may have disappeared"
            case .notYours: "you can change only your own messages"
            case .tooLate: "too late: messages can be edited for 15 minutes and deleted for 48 hours"
            case .outboxFull: "too many messages wait to be sent: try again when the device is connected"
            case .storage(let reason), .invalid(let reason), .unreachable(let reason), .transferFailed(let reason):
                reason
            case .refused(let code, let text): "\(text) (\(code))"
            }
        }

        /// The description, for `localizedDescription`.
        public var errorDescription: String? { description }

        static func converting<Value>(_ body: () throws -> Value) throws(Failure) -> Value {
            do {
                return try body()
            } catch {
                throw Failure(error)
            }
        }

        /// Converts an error of a lower layer.
        init(_ error: any Error) {
            switch error {
            case let failure as Failure: self = failure
            case is CancellationError: self = .cancelled
            case ClientError.refused(_, _, "WRONG_CREDENTIALS", _): self = .wrongCredentials
            case ClientError.refused(_, _, "NAME_TAKEN", _): self = .nameTaken
            case ClientError.refused(_, _, let code, let text): self = .refused(code: code, text: text)
            case ClientError.invalidAddress: self = .invalid(reason: "\(error)")
            case EncryptedSession.ChangeFailure.wrongCode: self = .wrongLinkCode
            case EncryptedSession.ChangeFailure.impossible(let reason): self = .invalid(reason: reason)
            case EncryptedSession.ChangeFailure.refused("WRONG_CREDENTIALS", _): self = .wrongCredentials
            case EncryptedSession.ChangeFailure.refused(let code, let text): self = .refused(code: code, text: text)
            case is ClientError: self = .unreachable(reason: "\(error)")
            default: self = .storage(reason: "cannot use this device's storage: \(error)")
            }
        }
    }
}

private func label(of device: RoostClient.Device) -> String {
    let facts: [String] = [device.name, device.isLinked ? "linked" : ""].filter { !$0.isEmpty }
    return facts.isEmpty ? "\(device.id)" : "\(device.id) (\(facts.joined(separator: ", ")))"
}
