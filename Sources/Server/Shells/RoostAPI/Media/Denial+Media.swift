import RoostMedia
import RoostTransport

extension Denial {
    static let mediaGone = Denial(.missing, .mediaGone, "no such file: it has expired, was deleted, or never existed")
    static let uploadGone = Denial(
        .missing, .uploadGone, "no such upload: it is older than a day or was ended; begin again")
    static let uploadTakenOver = Denial(
        .conflict, .uploadTakenOver, "a newer request continues this upload: end this one")
    static let uploadTooLong = Denial(.tooLarge, .badUpload, "more bytes arrived than Upload-Length says")
    static let wrongHash = Denial(
        .damaged, .wrongHash,
        "the bytes do not have the hash in the id: the upload was deleted; begin again")
    static let tooManyUploads = Denial(
        .tooMany, .tooManyUploads, "other uploads of this account are running: finish or end one", retryS: 60)
    static let mediaQuota = Denial(
        .tooMany, .mediaQuota, "the account has reached its limit for uploads in 24 hours: retry later", retryS: 3600)
    static let mediaFull = Denial(
        .noSpace, .mediaFull,
        "the nodes of this file have no disk space for it: retry later", retryS: 60)
    static let mediaUnavailable = Denial(
        .unavailable, .unavailable, "this node cannot reach the nodes of this file: retry in 2 s", retryS: 2)
    static let objectStoreUnavailable = Denial(
        .unavailable, .unavailable, "the storage of this file cannot be reached: retry in 10 s", retryS: 10)
    static let badMediaLink = Denial(
        .forbidden, .badMediaLink, "this link has expired or is damaged: ask for a new one")

    static func mediaTooLarge(limit: Int) -> Denial {
        Denial(.tooLarge, .mediaTooLarge, "the file is too large: the limit is \(limit) bytes")
    }

    static func badUpload(_ text: String, _ kind: Kind = .invalid) -> Denial {
        Denial(kind, .badUpload, text)
    }

    /// The client's offset is not the upload's.
    static func wrongOffset(_ offset: Int) -> Denial {
        Denial(.wrongOffset(expected: offset), .wrongOffset, "the upload has \(offset) bytes: continue there")
    }
}
