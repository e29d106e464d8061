import HTTPTypes
import Hummingbird
import Logging
import RoostCore
import RoostTransport

/// Converts every error that a resource throws to the standard error response.
package struct ErrorAnswerMiddleware: RouterMiddleware {
    /// Whether it serves the admin port.
    let isForOperators: Bool

    package init(isForOperators: Bool) { self.isForOperators = isForOperators }

    package func handle(
        _ request: Request, context: ResourceContext, next: (Request, ResourceContext) async throws -> Response
    ) async throws -> Response {
        do {
            return try await ClosingRefusal.explaining { try await next(request, context) }
        } catch let error as Denial where isForOperators || !error.isForOperators {
            return Response(error)
        } catch let error as HTTPError where error.status == .notFound {
            return Response(Denial(.missing, .notFound, "no such path"))
        } catch let error as HTTPError where error.status == .contentTooLarge {
            return Response(
                Denial(.tooLarge, .bodyTooLarge, "a request body holds at most \(Limits.httpBodyBytesMax) bytes"))
        } catch {
            context.logger.error("a resource failed", metadata: ["error": "\(error)"])
            return Response(.internalError)
        }
    }
}
