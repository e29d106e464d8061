import HTTPTypes
import Hummingbird
import RoostCore
import RoostTransport

/// Copies the client's address from the port's header into the request context, and sets the request's turns.
struct ClientAddressMiddleware: RouterMiddleware {
    func handle(
        _ request: Request, context: ResourceContext, next: (Request, ResourceContext) async throws -> Response
    ) async throws -> Response {
        guard let text = request.headers[ClientAddressField.name], let address = IPAddress(text) else {
            return try await next(request, context)
        }
        var context = context
        context.clientAddress = address
        let turns: RequestTurns = RequestTurns(channel: context.channel, client: address)
        return try await RequestTurns.$current.withValue(turns) { try await next(request, context) }
    }
}
