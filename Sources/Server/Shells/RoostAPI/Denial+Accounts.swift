import RoostCore
import RoostTransport

/// The denials of accounts, and those that all features share.
extension Denial {
    package static let badUserName = Denial(
        .invalid, .badUserName, "a name is 1 to \(UserName.lengthMax) characters of a-z 0-9 . _ -, not only dots")
    static let passwordTooShort = Denial(
        .invalid, .passwordTooShort, "a password has at least \(Limits.passwordBytesMin) bytes")
    static let passwordTooLong = Denial(
        .invalid, .passwordTooLong, "a password has at most \(Limits.passwordBytesMax) bytes")
    static let wrongCredentials = Denial(.unproven, .wrongCredentials, "the name or the password is wrong")
    static let passwordNeeded = Denial(
        .unproven, .wrongCredentials, "this affects another linked device: send the account's password")
    static let unauthenticated = Denial(.unproven, .unauthenticated, "a valid session token is required: log in")
    static let nameTaken = Denial(.conflict, .nameTaken, "this name is taken: choose another one")
    static let tooManyDevices = Denial(
        .conflict, .tooManyDevices,
        "the account has \(Limits.devicesMax) devices: log in again and name the one to replace")
    static let unknownDevice = Denial(
        .missing, .unknownDevice, "the account has no such device: GET /v1/devices lists them")
    private static let badEmail = Denial(
        .invalid, .badEmail, "an e-mail address has at most \(Limits.emailBytesMax) ASCII characters, with one @")
    private static let badMobile = Denial(
        .invalid, .badMobile, "a telephone number begins with its country, such as +49, and has 7 to 15 digits")
    package static let badDisplayName = Denial(
        .invalid, .badDisplayName, "a display name has at most \(Limits.displayNameBytesMax) bytes on one line")
    static let badDeviceName = Denial(
        .invalid, .badDeviceName, "a device name has at most \(Limits.deviceNameBytesMax) bytes on one line")
    static let badAvatar = Denial(
        .invalid, .badAvatar, "a picture id has at most \(Limits.avatarBytesMax) ASCII characters, without spaces"
    )
    static let accountDisabled = Denial(
        .forbidden, .accountDisabled, "the account is disabled: contact the operator of this service")
    static let badResetLink = Denial(
        .forbidden, .badResetLink, "this link is incomplete, used or expired: ask the operator for a new one")
    static let resetLinkBeforeRestore: Denial = Denial(
        .forbidden, .badResetLink,
        "this link has ended, because the server was restored: ask the operator for a new one")
    package static let unknownUser = Denial(.missing, .unknownUser, "user not found: check the spelling")
    static let badMessageID = Denial(.invalid, .badMessageID, "a message id has the form to:device:stream:n")
    static let unknownMessage = Denial(.missing, .unknownMessage, "message not found: none of your devices has sent it")
    static let emailTaken = Denial(
        .conflict, .emailTaken, "another account has this e-mail address: use a different one")
    static let mobileTaken = Denial(
        .conflict, .mobileTaken, "another account has this telephone number: use a different one")
    static let tooManyContacts = Denial(
        .conflict, .tooManyContacts,
        "the list is full (\(Limits.contactsMax) contacts, or 80 KiB of names): remove one first")
    static let tooManyBlocked = Denial(
        .conflict, .tooManyBlocked,
        "the list is full (\(Limits.blockedMax) people, or 80 KiB of names): remove one first")
    static let changedMeanwhile = Denial(
        .conflict, .changedMeanwhile, "another request has changed the same data: read it again and retry")
    static let unavailable = Denial(
        .unavailable, .unavailable, "this node cannot reach the account: retry in 2 s, here or at another node",
        retryS: 2)
    static let outcomeUnknown = Denial(
        .unavailable, .unavailable,
        "no answer in time, but the change may have been made: check, then retry", retryS: 2)
    static let overloaded = Denial(.unavailable, .overloaded, "too many requests are waiting: retry in 1 s", retryS: 1)
    static let internalError = Denial(
        .broken, .internalError,
        "internal error: retry at another node, and tell the operator if it happens again")

    package static func bad(_ kind: Handle.Kind) -> Denial { kind == .email ? badEmail : badMobile }

    /// The error for a handle that belongs to another account.
    package static func taken(_ handle: Handle) -> Denial { handle.kind == .email ? emailTaken : mobileTaken }

    /// The same error, with the list of devices to choose from.
    static func tooManyDevices(listing devices: [Account.Device], linked: [DeviceID]) -> Denial {
        var error = tooManyDevices
        error.devices = devices
        error.linked = devices.map(\.id).filter(linked.contains)
        return error
    }

    /// The code makes clients that cannot sign the challenge log in as a new device.
    static func unprovenDevice(challenge: [UInt8]) -> Denial {
        let text = "this device is linked: send its token or sign the challenge, or log in as a new device"
        var error = Denial(.missing, .unknownDevice, text)
        error.challenge = challenge
        return error
    }

    static func rateLimited(_ wait: TimeSpan) -> Denial {
        let seconds = wait.nanoseconds / 1_000_000_000 + 1
        return Denial(.tooMany, .rateLimited, "too many requests: retry in \(seconds) s", retryS: seconds)
    }

    package static func badRequest(_ text: String) -> Denial {
        Denial(.invalid, .badRequest, text)
    }
}
