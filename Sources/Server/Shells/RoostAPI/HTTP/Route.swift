import HTTPTypes
import Hummingbird
import RoostTransport

/// A part of the client port's API.
package protocol ClientFeature: Sendable {
    var routes: [Route] { get }
}

/// A path with its methods. Other methods get 405. If features share a path, `Allow` lists methods in their order.
package struct Route {
    typealias Handler = @Sendable (Request, ResourceContext) async throws -> Response

    private static let methods: [HTTPRequest.Method] = [.get, .head, .post, .put, .delete, .patch, .options, .trace]

    private let path: String
    private var handlers: [(HTTPRequest.Method, Handler)]
    /// Whether `X-HTTP-Method-Override` replaces the request's method, as TUS demands.
    private let isOverridable: Bool

    init(_ path: String, _ handlers: [(HTTPRequest.Method, Handler)], isOverridable: Bool = false) {
        (self.path, self.handlers, self.isOverridable) = (path, handlers, isOverridable)
    }

    static func add(_ routes: [Route], to router: Router<ResourceContext>) {
        var joined: [Route] = []
        for route in routes {
            if let index = joined.firstIndex(where: { $0.path == route.path }) {
                precondition(joined[index].isOverridable == route.isOverridable, "features differ on \(route.path)")
                joined[index].handlers += route.handlers
            } else {
                joined.append(route)
            }
        }
        for route in joined {
            if route.isOverridable { route.addOverridable(to: router) } else { route.add(to: router) }
        }
    }

    private func add(to router: Router<ResourceContext>) {
        var allowed: [HTTPRequest.Method] = handlers.map(\.0)
        // The router answers HEAD by itself wherever there is a GET.
        if allowed.contains(.get) { allowed.append(.head) }
        for (method, handler) in handlers {
            router.on(RouterPath(path), method: method) { request, context -> Response in
                // Before the handler checks the token: a thief could hold a body back until after a logout.
                var request: Request = request
                if method != .get { _ = try await request.collectBody(upTo: context.maxUploadSize) }
                return try await handler(request, context)
            }
        }
        let refusal: Denial = refusal(allowing: allowed)
        for method in Route.methods where !allowed.contains(method) {
            router.on(RouterPath(path), method: method) { _, _ -> Response in throw refusal }
        }
    }

    private func addOverridable(to router: Router<ResourceContext>) {
        let all: [(HTTPRequest.Method, Handler)] = handlers + handlers.filter { $0.0 == .get }.map { (.head, $0.1) }
        let refusal: Denial = refusal(allowing: all.map(\.0))
        for method in Route.methods {
            router.on(RouterPath(path), method: method) { request, context -> Response in
                let name: String = request.headers[.methodOverride] ?? method.rawValue
                guard let (meant, handler) = all.first(where: { $0.0.rawValue == name }) else { throw refusal }
                // Rate limits depend on the method.
                var head: HTTPRequest = request.head
                head.method = meant
                return try await handler(meant == method ? request : Request(head: head, body: request.body), context)
            }
        }
    }

    private func refusal(allowing methods: [HTTPRequest.Method]) -> Denial {
        let allow: String = methods.map(\.rawValue).joined(separator: ", ")
        return Denial(.wrongMethod(allowed: allow), .methodNotAllowed, "\(RouterPath(path)) takes \(allow) only")
    }
}
