import Foundation
import RoostS3
import RoostStorage

/// The S3 bucket to which the nodes move files. The keys are in a file or in the environment, never among the settings.
public struct BucketSettings: Equatable, Sendable {
    private static let scheme = "s3://"

    /// The bucket, `s3://NAME`; empty to keep files on the nodes.
    public var store: String
    /// The URL of the server; empty for AWS.
    public var endpoint: String
    /// The region of the bucket.
    public var region: String
    /// The path of the file with the keys; empty to take them from the environment.
    public var credentials: String
    /// How requests name the bucket: `path` or `host`.
    public var style: String

    /// No bucket.
    public static let none = BucketSettings(
        store: "", endpoint: "", region: "us-east-1", credentials: "", style: S3Bucket.Style.path.rawValue)

    /// Creates settings.
    public init(store: String, endpoint: String, region: String, credentials: String, style: String) {
        self.store = store
        self.endpoint = endpoint
        self.region = region
        self.credentials = credentials
        self.style = style
    }

    /// The address of the bucket; `nil` for none.
    public func bucket() throws(SettingsError) -> S3Bucket? {
        guard !store.isEmpty else { return nil }
        guard let style = S3Bucket.Style(rawValue: style) else { throw .invalid("s3-style", style, "path or host") }
        let name = String(store.dropFirst(BucketSettings.scheme.count))
        guard store.hasPrefix(BucketSettings.scheme),
            S3Bucket(name: name, endpoint: "", region: "r", style: style) != nil
        else { throw .invalid("media-store", store, "s3:// and the name of a bucket: 3 to 63 of a-z 0-9 . -") }
        guard S3Bucket(name: name, endpoint: "", region: region, style: style) != nil else {
            throw .invalid("s3-region", region, "the name of a region, such as eu-central-1")
        }
        guard let bucket = S3Bucket(name: name, endpoint: endpoint, region: region, style: style) else {
            throw .invalid(
                "s3-endpoint", endpoint.contains("@") ? "…" : endpoint,
                "http:// or https://, a host, and a port if necessary")
        }
        return bucket
    }

    /// Reads the keys. The result returns the current ones.
    public func keys() throws -> @Sendable () -> S3Credentials {
        do {
            if credentials.isEmpty {
                let keys = try S3Credentials(environment: ProcessInfo.processInfo.environment)
                return { keys }
            }
            let file = try S3CredentialsFile(credentials)
            return { file.current() }
        } catch let error as S3CredentialsMissing {
            throw SettingsError.noKeys(credentials, "\(error)")
        } catch {
            throw SettingsError.noKeys(KeyFile(credentials).shownPath, error.localizedDescription)
        }
    }
}
