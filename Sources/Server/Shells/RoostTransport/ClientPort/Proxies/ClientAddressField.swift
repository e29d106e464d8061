import HTTPTypes
import Hummingbird
import RoostCore

/// The header in which the port passes a client's address to the resources. It replaces any such header from the
/// client.
enum ClientAddressField {
    static let text = "roost-client-address"

    fileprivate static let name: HTTPField.Name = {
        guard let name = HTTPField.Name(text) else { preconditionFailure("'\(text)' is not a valid header name") }
        return name
    }()
}

/// Copies that header into the request context.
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
