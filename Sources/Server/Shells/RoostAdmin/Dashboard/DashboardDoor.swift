import Foundation
import HTTPTypes
import Hummingbird
import RoostAPI
import RoostCore
import RoostStorage
import RoostTransport
import Synchronization

/// Lets browsers into the dashboard. A login needs neither other nodes nor the disk: it is wanted most when they fail.
final class DashboardDoor: Sendable {
    private struct Login: Decodable {
        let code: String
    }

    private struct Session: Encodable {
        let node: String
        let readOnly: Bool
    }

    private static let fileName: String = "dashboard-logins"
    private static let daySeconds: UInt64 = 86_400

    private let logins: Mutex<DashboardLogins>
    private let publicOrigin = Mutex<String?>(nil)
    private let adminToken: String
    private let files: AdminFiles
    private let audit: AuditTrail

    init(adminToken: String, files: AdminFiles, audit: AuditTrail) {
        let stored: [DashboardLogins.Grant]? = files.read(Self.fileName) { directory in
            guard let bytes: [UInt8] = try directory.read(DashboardDoor.fileName) else { return nil }
            return try JSONDecoder().decode([DashboardLogins.Grant].self, from: Data(bytes))
        }
        logins = Mutex(DashboardLogins(sessions: stored ?? []))
        self.adminToken = adminToken
        self.files = files
        self.audit = audit
    }

    /// Names the address for links that leave this machine.
    func advertise(_ origin: String) {
        publicOrigin.withLock { $0 = origin }
    }

    /// Who has logged in with this token.
    func holder(of token: String) -> AdminCaller? {
        let hash: String = hash(token)
        guard let grant = logins.withLock({ $0.session(hash, now: WallClock.now) }) else { return nil }
        return grant.readOnly ? .reader : .manager(name: grant.name)
    }

    /// Answers a request that the guard has let through; `nil` if it is for another resource.
    func respond(
        to request: Request, of caller: AdminCaller, _ context: ResourceContext
    ) async throws(Denial) -> Response? {
        let path: String = request.head.resourcePath
        switch (request.method, path) {
        case (.post, "/dashboard/login"):
            return try await logIn(request, context)
        case (.get, AdminCaller.sessionPath):
            return Response.json(Session(node: audit.node, readOnly: caller == .reader))
        case (.delete, AdminCaller.sessionPath):
            guard let token = request.head.shownToken, holder(of: token) != nil else {
                return Response.json(["ended": 0])
            }
            let hash: String = hash(token)
            return try await end { $0.hash == hash }
        case (.post, "/admin/v1/dashboard/links"):
            let terms: DashboardLink.Terms = try await context.body(of: request)
            return Response.json(try link(terms, by: AuditEntry.claimedName(in: request.head)))
        case (.post, "/admin/v1/dashboard/log-out"):
            let terms: DashboardLink.Terms = try await context.body(of: request)
            let name: String? = terms.name?.excerpt(bytesMax: AuditEntry.nameBytesMax).lowercased()
            return try await end { name == nil || $0.name.lowercased() == name }
        default:
            guard caller == .visitor else { return nil }
            guard request.head.onlyReads, let file = await DashboardFiles.respond(to: request, at: path, context) else {
                throw Denial(.missing, "NOT_FOUND", "no such path")
            }
            return file
        }
    }

    private func link(_ terms: DashboardLink.Terms, by maker: String?) throws(Denial) -> DashboardLink {
        let readOnly: Bool = terms.readOnly ?? false
        let lifetime: UInt64 = terms.lifetimeS ?? 600
        let stay: UInt64 = terms.stayS ?? (readOnly ? 365 : 7) * Self.daySeconds
        guard (1...Self.daySeconds).contains(lifetime), (1...365 * Self.daySeconds).contains(stay) else {
            throw .badAdminRequest("a link lasts from a second to a day, and a login from a second to 365 days")
        }
        let code = String(AdminPort.newSecret().prefix(32))
        let name: String = terms.name?.excerpt(bytesMax: AuditEntry.nameBytesMax) ?? maker ?? "operator"
        let end: WallTime = WallClock.now + .seconds(lifetime)
        let grant = DashboardLogins.Grant(hash: hash(code), name: name, readOnly: readOnly, expiresAtMs: end)
        logins.withLock { $0.offer(grant, stay: .seconds(stay)) }
        return DashboardLink(
            path: "\(DashboardFiles.pagePath)#login=\(code)", origin: publicOrigin.withLock { $0 }, expiresAtMs: end)
    }

    private func logIn(_ request: Request, _ context: ResourceContext) async throws(Denial) -> Response {
        let link: String
        do {
            link = hash(try await RoostAPI.RequestBody.decode(Login.self, request, context).code)
        } catch {
            throw .badAdminRequest("the body must be JSON with the code of a link")
        }
        let token: String = AdminCaller.sessionPrefix + AdminPort.newSecret()
        let session: String = hash(token)
        let (now, expiryTime): (WallTime, WallTime) = (WallClock.now, ExpiryClock.now)
        guard let grant = logins.withLock({ $0.redeem(link: link, for: session, now: now, expiryTime: expiryTime) })
        else {
            throw Denial(
                .unproven, "LINK_ENDED", "this link was used, is too old, or is for another node: make a new one")
        }
        audit.record(
            AuditEntry(
                request.head, by: grant.name, body: Data(), status: 200, from: context.clientAddress, node: audit.node))
        Task { _ = await save() }
        return Response.json(["token": token])
    }

    private func end(where isMeant: (DashboardLogins.Grant) -> Bool) async throws(Denial) -> Response {
        let count: Int = logins.withLock { $0.end(now: WallClock.now, where: isMeant) }
        guard await save() else {
            throw Denial.retry(
                "logged out only until the node restarts, because it cannot write to its disk: mend that, then run"
                    + " roost dashboard --log-out")
        }
        return Response.json(["ended": count])
    }

    private func save() async -> Bool {
        await files.write(Self.fileName) { [self] directory in
            let sessions: [DashboardLogins.Grant] = logins.withLock { $0.sessions }
            try directory.write(Self.fileName, Array(try JSONEncoder().encode(sessions)))
        }
    }

    /// A new admin token ends all logins that the old one has allowed.
    private func hash(_ secret: String) -> String {
        Base64URL.encode(SHA256.hash(Array("\(adminToken) \(secret)".utf8)))
    }
}
