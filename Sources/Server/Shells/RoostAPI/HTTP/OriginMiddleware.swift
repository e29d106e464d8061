import HTTPTypes
import Hummingbird

/// Tells browsers which pages may use the resources (CORS, in the Fetch standard).
struct OriginMiddleware: RouterMiddleware {
    let allowed: AllowedOrigins

    private static let methods = "GET, HEAD, POST, PUT, PATCH, DELETE"
    private static let requestHeaders =
        "Authorization, Content-Type, Range, Tus-Resumable, Upload-Length, Upload-Metadata, Upload-Offset"
        + ", X-HTTP-Method-Override"
    private static let responseHeaders =
        "Retry-After, Location, Content-Range, ETag, Tus-Resumable, Upload-Expires, Upload-Length, Upload-Offset"
        + ", Upload-Metadata, Roost-Password-Mark"
    /// How long a browser may cache the permission, in seconds. Browsers cut it to between 2 hours and a day.
    private static let ageSecondsMax = "86400"

    func handle(
        _ request: Request, context: ResourceContext, next: (Request, ResourceContext) async throws -> Response
    ) async throws -> Response {
        guard let origin = request.headers[.origin], allowed.allows(origin) else {
            return try await next(request, context)
        }
        var response: Response
        if request.method == .options, request.headers[.accessControlRequestMethod] != nil {
            response = Response(status: .noContent)
            response.headers[.accessControlAllowMethods] = OriginMiddleware.methods
            response.headers[.accessControlAllowHeaders] = OriginMiddleware.requestHeaders
            response.headers[.accessControlMaxAge] = OriginMiddleware.ageSecondsMax
        } else {
            response = try await next(request, context)
            response.headers[.accessControlExposeHeaders] = OriginMiddleware.responseHeaders
        }
        response.headers[.accessControlAllowOrigin] = origin
        response.headers[.vary] = "Origin"
        return response
    }
}
