/// Why S3 did not do what it was asked for.
public enum S3Failure: Error, Equatable, Sendable, CustomStringConvertible {
    /// No answer: the reason of the system or of the HTTP client.
    case unreachable(String)
    /// An answer with an error. The code is the one in its body, empty if there is none.
    case refused(status: Int, code: String)
    /// The bytes of a new object could not be read to the end.
    case contentGone
    /// The answer is not what S3 sends.
    case unexpected(String)

    /// Whether the same request may succeed soon.
    public var isTemporary: Bool {
        switch self {
        case .unreachable: true
        case .refused(let status, let code): status >= 500 || status == 429 || code == "RequestTimeout"
        case .contentGone, .unexpected: false
        }
    }

    /// The failure, and what to do about it.
    public var description: String {
        switch self {
        case .unreachable(let reason): "no answer (\(reason)): check the endpoint and the network"
        case .contentGone: "the file was deleted while it was being stored"
        case .unexpected(let reason): "the answer is not S3's (\(reason)): check the endpoint"
        case .refused(let status, let code):
            "\(code.isEmpty ? "status \(status)" : code): \(S3Failure.advice(status, code))"
        }
    }

    private static func advice(_ status: Int, _ code: String) -> String {
        switch code {
        case "RequestTimeTooSkewed": "the clock of this machine or of the server is wrong by more than 15 minutes"
        case "InvalidAccessKeyId", "SignatureDoesNotMatch", "InvalidToken": "check the keys"
        case "ExpiredToken": "the temporary keys have expired: renew them, in a file that the node reads again"
        case "NoSuchBucket": "create the bucket"
        case "PermanentRedirect", "AuthorizationHeaderMalformed", "IllegalLocationConstraintException":
            "the bucket is in another region: set the region and the endpoint"
        default:
            switch status {
            case 403: "the keys need the rights to list the bucket, and to read, write and delete its objects"
            case 404: "there is no such bucket at this endpoint"
            case 300..<400: "the bucket has another address: set the region and the endpoint"
            case 429, 500...: "the server is overloaded or has failed"
            default: "the request was refused"
            }
        }
    }
}
