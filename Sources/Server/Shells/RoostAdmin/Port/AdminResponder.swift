import Foundation
import HTTPTypes
import Hummingbird
import NIOCore
import RoostAPI
import RoostCore
import RoostServerCore
import RoostTransport
import Synchronization

/// Answers operators: checks the caller, then forwards to the resources once the node has them. Every change
/// passes here, so this is the one place that records them.
final class AdminResponder: HTTPResponder {
    private static let starting = Denial(
        .unavailable, "STARTING", "the node is still starting, and /readyz says what it waits for: retry later")

    let audit: AuditTrail
    let door: DashboardDoor
    let readToken: ReadToken
    let encryption: OptionalTLS
    private let operators: AdminGuard
    private let health: HealthResources
    private let resources = Mutex<RouterResponder<ResourceContext>?>(nil)
    private let exports = Mutex<RateTable>(RateTable(Rate(burst: 1, interval: .seconds(60)), rowCountLog2: 2))

    init(
        _ operators: AdminGuard, audit: AuditTrail, door: DashboardDoor, readToken: ReadToken, encryption: OptionalTLS,
        health: any HealthService
    ) {
        self.health = HealthResources(health)
        self.door = door
        self.readToken = readToken
        self.encryption = encryption
        self.audit = audit
        self.operators = operators
    }

    /// Starts to forward to these resources.
    func serve(_ resources: RouterResponder<ResourceContext>) {
        self.resources.withLock { $0 = resources }
    }

    func respond(to request: Request, context: ResourceContext) async throws -> Response {
        let head: HTTPRequest = request.head
        if head.onlyReads, let check = health.response(to: request) {
            return request.method == .head ? check.createHeadResponse() : check
        }
        var response: Response
        do {
            let hasTLS: Bool = await encryption.secures(request.head, from: context.clientAddress, on: context.channel)
            func check() throws(Denial) -> AdminCaller {
                try operators.caller(of: head, at: context.localAddress, hasTLS: hasTLS, holder: holder)
            }
            var request: Request = request
            let caller: AdminCaller = try check()
            if case .manager = caller, !head.onlyReads {
                // A slow body must not outlast the login.
                _ = try await request.collectBody(upTo: context.maxUploadSize)
                _ = try check()
            }
            response =
                switch caller {
                case .admin:
                    try await record(request, of: caller, as: AuditEntry.claimedName(in: request.head), context)
                case .manager(let name): try await record(request, of: caller, as: name, context)
                case .reader, .visitor: try await forward(Self.withoutNames(request), of: caller, context)
                }
        } catch let refusal as Denial {
            response = Response(refusal)
            if refusal == .notAllowed {
                let name: String? = if case .manager(let name) = holder(head.shownToken ?? "") { name } else { nil }
                audit.recordRefusal(
                    AuditEntry(
                        head, by: name, body: Data(), status: response.status.code, from: context.clientAddress,
                        node: audit.node))
            }
        }
        response.headers[.cacheControl] = response.headers[.cacheControl] ?? "no-store"
        response.headers[.xContentTypeOptions] = "nosniff"
        return request.method == .head ? response.createHeadResponse() : response
    }

    private func holder(_ token: String) -> AdminCaller? { readToken.matches(token) ? .reader : door.holder(of: token) }

    private func record(
        _ request: Request, of caller: AdminCaller, as name: String?, _ context: ResourceContext
    ) async throws -> Response {
        guard AuditEntry.isDue(for: request.head) || beginsExport(request, by: name), resources.withLock({ $0 != nil })
        else {
            return try await forward(request, of: caller, context)
        }
        var request: Request = request
        let body = Data(try await request.collectBody(upTo: context.maxUploadSize).readableBytesView)
        var status: Int = HTTPResponse.Status.internalServerError.code
        defer {
            audit.record(
                AuditEntry(
                    request.head, by: name, body: body, status: status, from: context.clientAddress, node: audit.node))
        }
        let response: Response = try await forward(request, of: caller, context)
        status = response.status.code
        return response
    }

    private func forward(_ request: Request, of caller: AdminCaller, _ context: ResourceContext) async throws
        -> Response
    {
        do throws(Denial) {
            if let response = try await door.respond(to: request, of: caller, context) { return response }
        } catch {
            return Response(error)
        }
        guard let resources = resources.withLock({ $0 }) else { return Response(Self.starting) }
        return try await resources.respond(to: request, context: context)
    }

    /// A search for one letter gives nearly everybody too. All pages would push everything else out of the record.
    private func beginsExport(_ request: Request, by name: String?) -> Bool {
        request.uri.path.split(separator: "/") == ["admin", "v1", "users"]
            && exports.withLock { $0.take(UInt64(truncatingIfNeeded: name.hashValue), now: .now) == nil }
    }

    /// The overview is the only readable resource that can name a person.
    private static func withoutNames(_ request: Request) -> Request {
        var head: HTTPRequest = request.head
        guard head.resourcePath == "/admin/v1/overview" else { return request }
        head.path = head.resourcePath + "?names=no"
        return Request(head: head, body: request.body)
    }
}
