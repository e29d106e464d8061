import HTTPTypes
import Hummingbird
import RoostCore
import RoostTransport

/// Copies the client's address from the port's header into the request context.
struct ClientAddressMiddleware: RouterMiddleware {
    func handle(
        _ request: Request, context: ResourceContext, next: (Request, ResourceContext) async throws -> Response
    ) async throws -> Response {
        guard let text = request.headers[ClientAddressField.name], let address = IPAddress(text) else {
            return try await next(request, context)
        }
        var context = context
        context.clientAddress = address
        return try await next(request, context)
    }
}
