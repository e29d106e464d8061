import HTTPTypes
import Hummingbird
import NIOCore
import RoostCore
import RoostTransport

/// An error of a resource, which becomes the response.
public struct ResourceError: Error, Equatable {
    /// The status of the response.
    public let status: HTTPResponse.Status
    /// The body of the response.
    public private(set) var answer: ErrorAnswer
    var headers: HTTPFields = [:]

    /// Creates an error. The text says what happened and what to do.
    public init(_ status: HTTPResponse.Status, _ code: ErrorAnswer.Code, _ text: String, headers: HTTPFields = [:]) {
        self.status = status
        answer = ErrorAnswer(code, text)
        self.headers = headers
    }

    var response: Response {
        var headers = headers
        headers[.contentType] = ErrorAnswer.contentType
        return Response(status: status, headers: headers, body: ResponseBody(byteBuffer: answer.json()))
    }

    static let badUserName = ResourceError(
        .badRequest, .badUserName, "a name is 1 to \(UserName.lengthMax) characters of a-z 0-9 . _ -, not only dots")
    static let passwordTooShort = ResourceError(
        .badRequest, .passwordTooShort, "a password has at least \(Limits.passwordBytesMin) bytes")
    static let passwordTooLong = ResourceError(
        .badRequest, .passwordTooLong, "a password has at most \(Limits.passwordBytesMax) bytes")
    static let wrongCredentials = ResourceError(.unauthorized, .wrongCredentials, "the name or the password is wrong")
    static let passwordNeeded = ResourceError(
        .unauthorized, .wrongCredentials, "this affects another linked device: send the account's password")
    static let unauthenticated = ResourceError(
        .unauthorized, .unauthenticated, "a valid session token is required: log in",
        headers: [.wwwAuthenticate: "Bearer"])
    static let nameTaken = ResourceError(.conflict, .nameTaken, "this name is taken: choose another one")
    static let tooManyDevices = ResourceError(.conflict, .tooManyDevices, tooManyDevicesText)
    static let unknownDevice = ResourceError(
        .notFound, .unknownDevice, "the account has no such device: GET /v1/devices lists them")
    static let badEmail = ResourceError(
        .badRequest, .badEmail, "an e-mail address has at most \(Limits.emailBytesMax) ASCII characters, with one @")
    static let badMobile = ResourceError(
        .badRequest, .badMobile, "a telephone number begins with its country, such as +49, and has 7 to 15 digits")
    static let badDisplayName = ResourceError(
        .badRequest, .badDisplayName, "a display name has at most \(Limits.displayNameBytesMax) bytes on one line")
    static let badDeviceName = ResourceError(
        .badRequest, .badDeviceName, "a device name has at most \(Limits.deviceNameBytesMax) bytes on one line")
    static let badAvatar = ResourceError(
        .badRequest, .badAvatar, "a picture id has at most \(Limits.avatarBytesMax) ASCII characters, without spaces"
    )
    static let accountDisabled = ResourceError(
        .forbidden, .accountDisabled, "the account is disabled: contact the operator of this service")
    static let unknownUser = ResourceError(.notFound, .unknownUser, "user not found: check the spelling")
    static let badMessageID = ResourceError(
        .badRequest, .badMessageID, "a message id has the form to:device:stream:n")
    static let unknownMessage = ResourceError(
        .notFound, .unknownMessage, "message not found: none of your devices has sent it")
    static let emailTaken = ResourceError(
        .conflict, .emailTaken, "another account has this e-mail address: use a different one")
    static let mobileTaken = ResourceError(
        .conflict, .mobileTaken, "another account has this telephone number: use a different one")
    static let tooManyContacts = ResourceError(
        .conflict, .tooManyContacts,
        "the list is full (\(Limits.contactsMax) contacts, or 80 KiB of names): remove one first")
    static let tooManyBlocked = ResourceError(
        .conflict, .tooManyBlocked,
        "the list is full (\(Limits.blockedMax) people, or 80 KiB of names): remove one first")
    static let changedMeanwhile = ResourceError(
        .conflict, .changedMeanwhile, "another request has changed the same data: read it again and retry")
    static let unavailable = ResourceError(
        .serviceUnavailable, .unavailable, "this node cannot reach the account: retry in 2 s, here or at another node",
        headers: [.retryAfter: "2"])
    static let outcomeUnknown = ResourceError(
        .serviceUnavailable, .unavailable,
        "no answer in time, but the change may have been made: check, then retry",
        headers: [.retryAfter: "2"])
    static let overloaded = ResourceError(
        .serviceUnavailable, .overloaded, "too many requests are waiting: retry in 1 s", headers: [.retryAfter: "1"])
    static let internalError = ResourceError(
        .internalServerError, .internalError,
        "internal error: retry at another node, and tell the operator if it happens again")

    /// The error for a handle that belongs to another account.
    static func taken(_ handle: Handle) -> ResourceError { handle.kind == .email ? emailTaken : mobileTaken }

    private static let tooManyDevicesText =
        "the account has \(Limits.devicesMax) devices: log in again and name the one to replace"

    /// The same error, with the list of devices to choose from.
    static func tooManyDevices(listing devices: [Account.Device]) -> ResourceError {
        var error = tooManyDevices
        error.answer = ErrorAnswer(.tooManyDevices, tooManyDevicesText, devices: devices.map { DeviceAnswer($0) })
        return error
    }

    /// The code makes clients that cannot sign the challenge log in as a new device.
    static func unprovenDevice(challenge: [UInt8]) -> ResourceError {
        let text = "this device is linked: send its token or sign the challenge, or log in as a new device"
        var error = unknownDevice
        error.answer = ErrorAnswer(.unknownDevice, text, challenge: challenge)
        return error
    }

    static func rateLimited(_ wait: TimeSpan) -> ResourceError {
        let seconds = wait.nanoseconds / 1_000_000_000 + 1
        return ResourceError(
            .tooManyRequests, .rateLimited, "too many requests: retry in \(seconds) s",
            headers: [.retryAfter: String(seconds)])
    }

    static func badRequest(_ text: String) -> ResourceError {
        ResourceError(.badRequest, .badRequest, text)
    }
}
