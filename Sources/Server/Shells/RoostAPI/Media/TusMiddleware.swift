import HTTPTypes
import Hummingbird

/// Adds the version of TUS to every response of the upload resources, errors included.
struct TusMiddleware: RouterMiddleware {
    func handle(
        _ request: Request, context: ResourceContext, next: (Request, ResourceContext) async throws -> Response
    ) async throws -> Response {
        var response = try await next(request, context)
        if request.uri.path == "/v1/media" || request.uri.path.hasPrefix(UploadResources.path) {
            response.headers[.tusResumable] = Tus.version
        }
        return response
    }
}
