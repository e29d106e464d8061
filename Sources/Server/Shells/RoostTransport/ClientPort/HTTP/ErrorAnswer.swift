import Foundation
import NIOCore

/// The body of every HTTP error response: `{"error":{"code":"…","text":"…"}}`.
public struct ErrorAnswer: Codable, Equatable, Sendable {
    /// The registry of error codes. A code never changes its meaning.
    public enum Code: String, Codable, CaseIterable, Sendable {
        /// 400: not HTTP, or the body is not the JSON that the resource expects.
        case badRequest = "BAD_REQUEST"
        /// 400: a header of the WebSocket upgrade is missing or wrong.
        case badUpgrade = "BAD_UPGRADE"
        /// 400: the upgrade offers no subprotocol that the node supports.
        case unknownSubprotocol = "UNKNOWN_SUBPROTOCOL"
        /// 426: the resource is a WebSocket only.
        case upgradeRequired = "UPGRADE_REQUIRED"
        /// 400: the push subscription is invalid, or its service is not set up.
        case badSubscription = "BAD_SUBSCRIPTION"
        /// 400: the user name is invalid.
        case badUserName = "BAD_USER_NAME"
        /// 400: the e-mail address is invalid; it must be plain ASCII.
        case badEmail = "BAD_EMAIL"
        /// 400: the telephone number is not in E.164 format.
        case badMobile = "BAD_MOBILE"
        /// 400: the display name is too long, or has invisible or direction-changing characters.
        case badDisplayName = "BAD_DISPLAY_NAME"
        /// 400: the device name is invalid, by the same rules as a display name.
        case badDeviceName = "BAD_DEVICE_NAME"
        /// 400: the picture id is invalid.
        case badAvatar = "BAD_AVATAR"
        /// 400: the password is shorter than the limit, in bytes.
        case passwordTooShort = "PASSWORD_TOO_SHORT"
        /// 400: the password is longer than the limit, in bytes.
        case passwordTooLong = "PASSWORD_TOO_LONG"
        /// 401: the name or the password is wrong; the response does not say which.
        case wrongCredentials = "WRONG_CREDENTIALS"
        /// 401: the bearer token is missing or invalid.
        case unauthenticated = "UNAUTHENTICATED"
        /// 403: an operator has disabled the account.
        case accountDisabled = "ACCOUNT_DISABLED"
        /// 404: no such user, or the user does not want to be found this way.
        case unknownUser = "UNKNOWN_USER"
        /// 404: no such path.
        case notFound = "NOT_FOUND"
        /// 404: the account has no device with this id.
        case unknownDevice = "UNKNOWN_DEVICE"
        /// 400: the message id is invalid.
        case badMessageID = "BAD_MESSAGE_ID"
        /// 404: no device of the account has sent such a message.
        case unknownMessage = "UNKNOWN_MESSAGE"
        /// 404: no message request or group invitation from this user is waiting.
        case unknownRequest = "UNKNOWN_REQUEST"
        /// 405: the path does not support this method; `Allow` lists the supported ones.
        case methodNotAllowed = "METHOD_NOT_ALLOWED"
        /// 408: the request did not arrive in time.
        case requestTimeout = "REQUEST_TIMEOUT"
        /// 409: the user name is taken.
        case nameTaken = "NAME_TAKEN"
        /// 409: the account has reached the device limit.
        case tooManyDevices = "TOO_MANY_DEVICES"
        /// 409: the e-mail address belongs to another account.
        case emailTaken = "EMAIL_TAKEN"
        /// 409: the telephone number belongs to another account.
        case mobileTaken = "MOBILE_TAKEN"
        /// 409: the contact list is full.
        case tooManyContacts = "TOO_MANY_CONTACTS"
        /// 409: the list of blocked people is full.
        case tooManyBlocked = "TOO_MANY_BLOCKED"
        /// 409: another request has changed the same data.
        case changedMeanwhile = "CHANGED_MEANWHILE"
        /// 400: clients would refuse these keys; the text says why.
        case badKeys = "BAD_KEYS"
        /// 404: the user or device has published no keys.
        case noKeys = "NO_KEYS"
        /// 404: no device is waiting to be added to the chain.
        case noLink = "NO_LINK"
        /// 404: the device has no push subscription.
        case noSubscription = "NO_SUBSCRIPTION"
        /// 409: the device chain has reached its maximum length.
        case chainFull = "CHAIN_FULL"
        /// 400: the group name is empty or too long, or the list of people is empty, too long or has duplicates.
        case badGroup = "BAD_GROUP"
        /// 404: the caller is not in such a group.
        case unknownGroup = "UNKNOWN_GROUP"
        /// 403: only an admin of the group may do this.
        case notAnAdmin = "NOT_AN_ADMIN"
        /// 404: the user is not in the group.
        case notInGroup = "NOT_IN_GROUP"
        /// 403: the group link is invalid or was revoked.
        case badLink = "BAD_LINK"
        /// 409: the user is already in the group.
        case alreadyInGroup = "ALREADY_IN_GROUP"
        /// 409: a group needs an admin: hand it over or dissolve it first.
        case lastAdmin = "LAST_ADMIN"
        /// 409: the group has reached the member limit.
        case groupFull = "GROUP_FULL"
        /// 409: the user has reached the group limit.
        case tooManyGroups = "TOO_MANY_GROUPS"
        /// 404: no such file. It has expired, was deleted, or never existed.
        case mediaGone = "MEDIA_GONE"
        /// 404: no such upload. It is older than a day, was ended, or belongs to another account.
        case uploadGone = "UPLOAD_GONE"
        /// 400, 412, 413 or 415: a header of the upload is missing or wrong, or there are more bytes than declared.
        case badUpload = "BAD_UPLOAD"
        /// 409: the upload continues at another offset, which `Upload-Offset` names.
        case wrongOffset = "WRONG_OFFSET"
        /// 409: a newer request continues the upload.
        case uploadTakenOver = "UPLOAD_TAKEN_OVER"
        /// 422: the bytes do not have the hash that the id says.
        case wrongHash = "WRONG_HASH"
        /// 413: the file exceeds the limit.
        case mediaTooLarge = "MEDIA_TOO_LARGE"
        /// 429: too many uploads of the account are running.
        case tooManyUploads = "TOO_MANY_UPLOADS"
        /// 429: the account has uploaded too much in a day.
        case mediaQuota = "MEDIA_QUOTA"
        /// 507: the owners of the file have no room for media.
        case mediaFull = "MEDIA_FULL"
        /// 416: the file has no byte of the range.
        case badRange = "BAD_RANGE"
        /// 403: the link to a file has expired or is damaged.
        case badMediaLink = "BAD_MEDIA_LINK"
        /// 403: only operators create accounts.
        case signUpClosed = "SIGN_UP_CLOSED"
        /// 403: a node has no memory for new accounts.
        case serverFull = "SERVER_FULL"
        /// 403: sign-up needs an invitation.
        case invitationNeeded = "INVITATION_NEEDED"
        /// 403: the invitation is unknown, revoked, expired or used up.
        case badInvitation = "BAD_INVITATION"
        /// 403: users may not invite.
        case invitationsOff = "INVITATIONS_OFF"
        /// 404: the caller has no invitation with this id.
        case unknownInvitation = "UNKNOWN_INVITATION"
        /// 409: too many invitations are open.
        case tooManyInvitations = "TOO_MANY_INVITATIONS"
        /// 403: the link for a new password is unknown, used or expired.
        case badResetLink = "BAD_RESET_LINK"
        /// A device has set the password lately, so the recovery code cannot be ended yet.
        case codeProtected = "CODE_PROTECTED"
        /// An operator has ended the recovery code.
        case codeEnded = "CODE_ENDED"
        /// The nodes keep no new backup for the recovery code.
        case codeIncomplete = "CODE_INCOMPLETE"
        /// 403: the server takes only single sign-on.
        case passwordsOff = "PASSWORDS_OFF"
        /// 401: the provider's login is refused or too old.
        case signOnFailed = "SIGN_ON_FAILED"
        /// 409: the provider's login or the account is connected to another one.
        case alreadyConnected = "ALREADY_CONNECTED"
        /// 429: too many reports are open.
        case tooManyReports = "TOO_MANY_REPORTS"
        /// 409: for operators: a member must be upgraded first.
        case olderRelease = "OLDER_RELEASE"
        /// 409: for operators: the nodes' clocks must be set first.
        case clocksDiffer = "CLOCKS_DIFFER"
        /// 429: too many requests; `Retry-After` says when to retry.
        case rateLimited = "RATE_LIMITED"
        /// 413: the request body exceeds the limit.
        case bodyTooLarge = "BODY_TOO_LARGE"
        /// 431: the request head exceeds the limit.
        case headTooLarge = "HEAD_TOO_LARGE"
        /// 500: an internal error of the node.
        case internalError = "INTERNAL_ERROR"
        /// 503: the owners of the account cannot be reached; `Retry-After` says when to retry.
        case unavailable = "UNAVAILABLE"
        /// 503: the node is overloaded; `Retry-After` says when to retry.
        case overloaded = "OVERLOADED"
    }

    /// An error, with a code and a text.
    public struct Fault: Codable, Equatable, Sendable {
        /// The code, for programs.
        public let code: Code
        /// The description, for people.
        public let text: String
    }

    /// The error.
    public let error: Fault
    /// With ``Code/tooManyDevices``: the account's devices, one of which can be replaced.
    public let devices: [DeviceAnswer]?
    /// The ids of those ``devices`` that are linked.
    public let linked: [String]?
    /// With ``Code/unknownDevice``: what a linked device signs to get a new token.
    public let challenge: Data?

    /// Creates the response body.
    public init(
        _ code: Code, _ text: String, devices: [DeviceAnswer]? = nil, linked: [String]? = nil, challenge: [UInt8]? = nil
    ) {
        error = Fault(code: code, text: text)
        self.devices = devices
        self.linked = linked
        self.challenge = challenge.map { Data($0) }
    }

    package static let contentType = "application/json; charset=utf-8"

    package func json() -> ByteBuffer {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        do {
            return ByteBuffer(bytes: try encoder.encode(self))
        } catch {
            preconditionFailure("strings were not encodable as JSON: \(error)")
        }
    }
}
