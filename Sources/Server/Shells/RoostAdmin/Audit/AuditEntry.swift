import Foundation
import HTTPTypes
import RoostAPI
import RoostCore
import RoostTransport

/// One changing request of an operator.
public struct AuditEntry: Codable, Equatable, Sendable {
    /// A random id, so that a repeated write counts once.
    public let id: String
    /// When the request ended, in milliseconds since 1970.
    public let atMs: WallTime
    /// The node that answered.
    public let node: String
    /// The IP address of the caller.
    public let from: String
    /// The caller's login name, by its own word; in the dashboard, the name for which the link was made.
    public let by: String?
    /// The method and the path.
    public let request: String
    /// The fields of the body that are known to hold no secret, as `name=value`.
    public let details: String
    /// The HTTP status of the answer.
    public let status: Int

    /// No other field is recorded, so the secret of a future resource cannot get into the log.
    private static let fields: [String] = [
        "action", "verb", "user", "name", "withoutPassword", "node", "with", "bytesPerSecond", "version", "expect",
        "slots", "mode", "usersInvite", "uses", "lifetimeS", "groups", "from", "about", "all", "ids",
        "samePeople", "enable", "disabled",
        "users", "overS", "noticeS", "force", "readOnly", "stayS", "replace", "address", "ownName", "dropHandles",
        "dropNames",
        "region", "into",
    ]
    /// These are recorded without their values, which must not outlive the deletion of an account.
    private static let personalFields: [String] = ["displayName", "email", "mobile"]
    private static let detailsBytesMax = 4096
    static let nameBytesMax: Int = 64

    /// Whether a request may change something. The pieces of a backup would push all else out of the record.
    static func isDue(for head: HTTPRequest) -> Bool {
        !head.onlyReads && !head.isBulk
            && ![
                "/admin/v1/ring/plan", "/admin/v1/regions/plan", "/admin/v1/regions/close/plan",
                "/admin/v1/import/plan",
            ].contains(head.path)
    }

    static func claimedName(in head: HTTPRequest) -> String? {
        head.headerFields.first { $0.name.canonicalName == "roost-operator" }?.value.excerpt(bytesMax: nameBytesMax)
    }

    init(_ head: HTTPRequest, by name: String?, body: Data, status: Int, from address: IPAddress, node: String) {
        id = String(UInt64.random(in: 0...UInt64.max), radix: 36)
        atMs = WallClock.now
        from = "\(address)"
        by = name
        request = "\(head.method) \(head.resourcePath)".excerpt(bytesMax: 160)
        details = Self.details(of: body).excerpt(bytesMax: Self.detailsBytesMax)
        (self.node, self.status) = (node, status)
    }

    private static func details(of body: Data) -> String {
        do {
            var object = try JSONSerialization.jsonObject(with: body) as? [String: Any]
            // After a restore, an operator repeats an import's suspensions from the log.
            let leavers = (object?["users"] as? [[String: Any]])?.filter { $0["disabled"] as? Bool == true } ?? []
            object?["disabled"] = leavers.isEmpty ? nil : leavers
            // Otherwise the greeting `Eve uses=1` would pass for a field.
            let values: [String] = fields.compactMap { name in
                object?[name].map { "\(name)=\(text(of: $0).replacingOccurrences(of: "=", with: "%3D"))" }
            }
            return (values + personalFields.filter { object?[$0] != nil }.map { "\($0)=…" }).joined(separator: " ")
        } catch {
            return ""
        }
    }

    private static func text(of value: Any) -> String {
        switch value {
        case let list as [Any]: list.map(text(of:)).joined(separator: ",")
        case let row as [String: Any]: row["name"] as? String ?? ""
        default: "\(value)"
        }
    }
}

/// The answer of `GET /admin/v1/audit`.
public struct AuditAnswer: Codable, Sendable {
    /// The entries, oldest first.
    public var entries: [AuditEntry]
    /// `false` if a part of the list has no majority now.
    public var complete: Bool
}
