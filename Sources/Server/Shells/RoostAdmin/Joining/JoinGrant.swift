import Foundation
import RoostControl
import RoostCore
import RoostSettings
import RoostStorage
import RoostTransport

/// What a new host inherits from a member. It contains secrets.
public struct JoinGrant: Codable, Sendable {
    /// The settings that are not tied to one host, and the seeds.
    public private(set) var settings: [String: String]
    /// The contents of the files that settings name, by setting.
    public private(set) var files: [String: Data]
    /// The members that the new node must reach before it is added.
    public let serving: [String]
    /// The member's clock.
    public let time: Date

    private static let hostSettings: Set<String> = [
        "name", "data", "data-key", "media-data", "zone", "loops", "free-bytes-min", "peer-listen", "advertise",
        "admin-listen", "admin-hosts",
    ]
    /// The settings whose files travel.
    public static let fileSettings: [String] = [
        "cluster-key", "tls-certificate", "tls-key", "s3-credentials", "webhook-secrets", "apns-key",
        "fcm-credentials", "oidc-client-secret", "turn-secret", "app-login-keys",
    ]

    /// Reads the files: never call it on an event loop.
    init(_ node: NodeSettings, statuses: [NodeStatus]) throws {
        let members: [NodeStatus] = statuses.filter { $0.state == .serving && $0.standing != .leaving }
        serving = members.map(\.name)
        time = Date()
        files = [:]
        settings = node.given.filter { !JoinGrant.hostSettings.contains($0.key) && !$0.value.isEmpty }
        settings["seeds"] = members.prefix(5).map(\.address).joined(separator: ",")
        settings["listen"] = node.listen
        if !node.acme.httpListen.isEmpty { settings["http-listen"] = node.acme.httpListen }
        // A node's address for clients holds for others only if it is the name of the whole service.
        if HostPort.split(node.clientAdvertise)?.host != settings["public-url"].flatMap({ URL(string: $0)?.host }) {
            settings["client-advertise"] = nil
        }
        for key in JoinGrant.fileSettings {
            guard let path = settings.removeValue(forKey: key) else { continue }
            files[key] = Data(try KeyFile(path).read(isSecret: false))
        }
    }
}
