import HTTPTypes
import Hummingbird
import RoostTransport

/// `/livez` and `/readyz` on connections that have requested another resource before. The port answers all others
/// itself.
package struct HealthResources: ClientFeature {
    private let health: any HealthService

    package init(_ health: any HealthService) { self.health = health }

    package var routes: [Route] {
        [
            Route("/livez", [(.get, check)]),
            Route("/readyz", [(.get, check)]),
        ]
    }

    func check(_ request: Request, _ context: ResourceContext) async throws -> Response {
        guard let response = response(to: request) else { throw Denial(.missing, .notFound, "no such path") }
        return response
    }

    /// `nil` if the request is for another path.
    package func response(to request: Request) -> Response? {
        let query: Substring = Substring(request.uri.query ?? "")
        guard let answer = HealthAnswer(path: request.uri.path, query: query, health: health) else { return nil }
        return Response(
            status: answer.isGood ? .ok : .serviceUnavailable,
            headers: [.contentType: answer.contentType, .cacheControl: "no-store"],
            body: ResponseBody(byteBuffer: answer.body))
    }
}
