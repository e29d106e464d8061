import HTTPTypes
import RoostMedia
import RoostTransport

extension ResourceError {
    static let mediaGone = ResourceError(
        .notFound, .mediaGone, "no such file: it has expired, was deleted, or never existed")
    static let uploadGone = ResourceError(
        .notFound, .uploadGone, "no such upload: it is older than a day or was ended; begin again")
    static let uploadTakenOver = ResourceError(
        .conflict, .uploadTakenOver, "a newer request continues this upload: end this one")
    static let uploadTooLong = ResourceError(
        .contentTooLarge, .badUpload, "more bytes arrived than Upload-Length says")
    static let wrongHash = ResourceError(
        .unprocessableContent, .wrongHash,
        "the bytes do not have the hash in the id: the upload was deleted; begin again")
    static let tooManyUploads = ResourceError(
        .tooManyRequests, .tooManyUploads, "other uploads of this account are running: finish or end one",
        headers: [.retryAfter: "60"])
    static let mediaQuota = ResourceError(
        .tooManyRequests, .mediaQuota, "the account has reached its limit for uploads in 24 hours: retry later",
        headers: [.retryAfter: "3600"])
    static let mediaFull = ResourceError(
        .init(code: 507, reasonPhrase: "Insufficient Storage"), .mediaFull,
        "the nodes of this file have no disk space for it: retry later",
        headers: [.retryAfter: "60"])
    static let mediaUnavailable = ResourceError(
        .serviceUnavailable, .unavailable, "this node cannot reach the nodes of this file: retry in 2 s",
        headers: [.retryAfter: "2"])
    static let objectStoreUnavailable = ResourceError(
        .serviceUnavailable, .unavailable, "the storage of this file cannot be reached: retry in 10 s",
        headers: [.retryAfter: "10"])
    static let badMediaLink = ResourceError(
        .forbidden, .badMediaLink, "this link has expired or is damaged: ask for a new one")

    static func mediaTooLarge(limit: Int) -> ResourceError {
        ResourceError(.contentTooLarge, .mediaTooLarge, "the file is too large: the limit is \(limit) bytes")
    }

    static func badUpload(_ text: String, _ status: HTTPResponse.Status = .badRequest) -> ResourceError {
        ResourceError(status, .badUpload, text)
    }

    /// The client's offset is not the upload's.
    static func wrongOffset(_ offset: Int) -> ResourceError {
        ResourceError(
            .conflict, .wrongOffset, "the upload has \(offset) bytes: continue there",
            headers: [.uploadOffset: String(offset)])
    }
}
