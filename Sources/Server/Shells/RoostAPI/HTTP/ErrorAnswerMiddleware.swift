import HTTPTypes
import Hummingbird
import Logging
import RoostCore
import RoostTransport

/// Converts every error that a resource throws to the standard error response.
struct ErrorAnswerMiddleware: RouterMiddleware {
    func handle(
        _ request: Request, context: ResourceContext, next: (Request, ResourceContext) async throws -> Response
    ) async throws -> Response {
        do {
            return try await next(request, context)
        } catch let error as ResourceError {
            return error.response
        } catch let error as HTTPError where error.status == .notFound {
            return ResourceError(.notFound, .notFound, "no such path").response
        } catch let error as HTTPError where error.status == .contentTooLarge {
            return ResourceError(
                .contentTooLarge, .bodyTooLarge, "a request body holds at most \(Limits.httpBodyBytesMax) bytes"
            ).response
        } catch {
            context.logger.error("a resource failed", metadata: ["error": "\(error)"])
            return ResourceError.internalError.response
        }
    }
}
