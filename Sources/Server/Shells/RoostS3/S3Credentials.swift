import Foundation
import RoostCore
import Synchronization

/// The keys that sign requests. No way of printing them shows the secret one.
public struct S3Credentials: Equatable, Sendable, CustomStringConvertible, CustomReflectable {
    /// The access key, which is not secret.
    public let keyID: String
    /// The secret key.
    let secret: String
    /// The token of temporary keys.
    let sessionToken: String?

    /// Creates credentials.
    public init(keyID: String, secret: String, sessionToken: String? = nil) {
        self.keyID = keyID
        self.secret = secret
        self.sessionToken = sessionToken
    }

    /// The access key only.
    public var description: String { "access key \(keyID)" }

    /// The access key only.
    public var customMirror: Mirror { Mirror(self, children: ["keyID": keyID]) }

    /// Reads the text of a credentials file as AWS's tools write it. Of several profiles, `default` counts.
    public init(file text: String) throws(S3CredentialsMissing) {
        var values: [String: String] = [:]
        var isDefault = true
        for line in text.split(whereSeparator: \.isNewline) {
            let line = line.trimmingCharacters(in: .whitespaces)
            if line.hasPrefix("[") { isDefault = line == "[default]" }
            guard isDefault, !line.hasPrefix("#"), let end = line.firstIndex(of: "=") else { continue }
            let name = line[..<end].trimmingCharacters(in: .whitespaces)
            values[name.uppercased()] = line[line.index(after: end)...].trimmingCharacters(in: .whitespaces)
        }
        try self.init(environment: values)
    }

    /// Takes the credentials from the variables that AWS's tools use.
    public init(environment values: [String: String]) throws(S3CredentialsMissing) {
        func value(_ name: String) -> String? { values[name].flatMap { $0.isEmpty ? nil : $0 } }
        guard let keyID = value("AWS_ACCESS_KEY_ID") else { throw S3CredentialsMissing(name: "aws_access_key_id") }
        guard let secret = value("AWS_SECRET_ACCESS_KEY") else {
            throw S3CredentialsMissing(name: "aws_secret_access_key")
        }
        self.init(keyID: keyID, secret: secret, sessionToken: value("AWS_SESSION_TOKEN"))
    }
}

/// A part of the credentials is missing.
public struct S3CredentialsMissing: Error, Equatable, Sendable, CustomStringConvertible {
    /// The name of the part in a credentials file. The environment has the same name in upper case.
    public let name: String

    /// The error in a few words.
    public var description: String { "\(name) is missing" }
}

/// Credentials from a file that may change, because the keys are replaced or only valid for hours.
public final class S3CredentialsFile: Sendable {
    private static let ageMax = Duration.seconds(60)

    private let path: String
    private let latest: Mutex<(credentials: S3Credentials, readAt: ContinuousClock.Instant)>

    /// Reads the file for the first time.
    /// - Parameter path: the path of the file.
    /// - Throws: the system's error, or ``S3CredentialsMissing``.
    public init(_ path: String) throws {
        self.path = path
        latest = Mutex((try S3CredentialsFile.read(path), .now))
    }

    /// The credentials, at most a minute old. While the file is missing or incomplete, the previous ones count.
    public func current() -> S3Credentials {
        latest.withLock { latest in
            guard .now - latest.readAt > S3CredentialsFile.ageMax else { return latest.credentials }
            latest.readAt = .now
            do {
                latest.credentials = try S3CredentialsFile.read(path)
            } catch {
                // Somebody is just replacing it. If it stays away, S3 will refuse the old keys, and that is logged.
            }
            return latest.credentials
        }
    }

    private static func read(_ path: String) throws -> S3Credentials {
        let bytes = SavedText.utf8(Array(try Data(contentsOf: URL(filePath: path))))
        return try S3Credentials(file: String(decoding: bytes, as: UTF8.self))
    }
}
