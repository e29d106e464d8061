import Foundation
import RoostCore

/// Signs requests to S3 with AWS Signature Version 4.
public struct SignatureV4: Sendable {
    /// The SHA-256 of a request without a body, in hexadecimal.
    public static let emptyHash = hexadecimal(SHA256.hash([UInt8]()))

    private let credentials: S3Credentials
    private let region: String
    /// The time as in `x-amz-date`, such as `20130524T000000Z`.
    public let date: String

    /// Creates a signer for requests of one moment.
    /// - Parameters:
    ///   - credentials: the keys.
    ///   - region: the region of the bucket.
    ///   - seconds: the time in seconds since 1970. S3 refuses requests that are more than 15 minutes old.
    public init(credentials: S3Credentials, region: String, atSeconds seconds: UInt64) {
        self.credentials = credentials
        self.region = region
        date = Date(timeIntervalSince1970: TimeInterval(seconds)).formatted(
            Date.ISO8601FormatStyle(dateSeparator: .omitted, timeSeparator: .omitted, timeZone: .gmt))
    }

    /// The value of the `Authorization` field.
    /// - Parameters:
    ///   - method: the HTTP method.
    ///   - path: the path, percent-encoded.
    ///   - query: the query, percent-encoded and sorted by name. A name without a value ends with `=`.
    ///   - fields: the header fields to sign. Proxies must not change them.
    ///   - bodyHash: the SHA-256 of the body, in hexadecimal.
    /// - Returns: the value.
    public func authorization(
        method: String, path: String, query: String = "", fields: [String: String], bodyHash: String
    ) -> String {
        let sorted = fields.map { ($0.key.lowercased(), $0.value) }.sorted { $0.0 < $1.0 }
        let names = sorted.map(\.0).joined(separator: ";")
        let lines = sorted.map { "\($0.0):\($0.1)\n" }.joined()
        let request = "\(method)\n\(path)\n\(query)\n\(lines)\n\(names)\n\(bodyHash)"

        let scope = [String(date.prefix(8)), region, "s3", "aws4_request"]
        let text =
            "AWS4-HMAC-SHA256\n\(date)\n\(scope.joined(separator: "/"))\n"
            + hexadecimal(SHA256.hash(Array(request.utf8)))
        let key = scope.reduce(Array("AWS4\(credentials.secret)".utf8)) { SHA256.hmac($0, $1) }
        return "AWS4-HMAC-SHA256 Credential=\(credentials.keyID)/\(scope.joined(separator: "/")),"
            + "SignedHeaders=\(names),Signature=\(hexadecimal(SHA256.hmac(key, text)))"
    }

    /// A value of a query, as signatures need it: only RFC 3986's unreserved characters stay as they are.
    static func encoded(_ value: String) -> String {
        value.utf8.map { byte -> String in
            let letter = Character(Unicode.Scalar(byte))
            let stays: Bool = letter.isASCII && (letter.isLetter || letter.isNumber || "-._~".contains(letter))
            return stays ? String(letter) : "%" + hexadecimal([byte]).uppercased()
        }.joined()
    }
}
