import HTTPTypes
import Hummingbird
import RoostTransport

/// Tells browsers which pages may use the resources. The port does the same for the responses that it writes itself.
struct OriginMiddleware: RouterMiddleware {
    let allowed: AllowedOrigins

    private static let methods = "GET, HEAD, POST, PUT, PATCH, DELETE"
    private static let requestHeaders =
        "Authorization, Content-Type, Range, Tus-Resumable, Upload-Length, Upload-Metadata, Upload-Offset"
        + ", X-HTTP-Method-Override"
    /// How long a browser may cache the permission, in seconds. Browsers cut it to between 2 hours and a day.
    private static let ageSecondsMax = "86400"

    func handle(
        _ request: Request, context: ResourceContext, next: (Request, ResourceContext) async throws -> Response
    ) async throws -> Response {
        let origin: String? = request.headers[.origin]
        var response: Response
        if request.method == .options, request.headers[.accessControlRequestMethod] != nil, allowed.allows(origin) {
            response = Response(status: .noContent)
            response.headers[.accessControlAllowMethods] = OriginMiddleware.methods
            response.headers[.accessControlAllowHeaders] = OriginMiddleware.requestHeaders
            response.headers[.accessControlMaxAge] = OriginMiddleware.ageSecondsMax
        } else {
            response = try await next(request, context)
        }
        for (text, value) in allowed.headers(for: origin) {
            let name: HTTPField.Name = .known(text)
            response.headers[name] = response.headers[name].map { "\($0), \(value)" } ?? value
        }
        return response
    }
}
