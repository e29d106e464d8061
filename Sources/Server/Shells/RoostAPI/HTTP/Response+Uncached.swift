import Foundation
import HTTPTypes
import Hummingbird

extension Response {
    /// A JSON answer that no cache may keep.
    static func uncached(
        _ value: some Encodable, status: HTTPResponse.Status = .ok, _ request: Request, _ context: ResourceContext
    ) throws -> Response {
        var response = try context.responseEncoder.encode(value, from: request, context: context)
        response.status = status
        response.headers[.cacheControl] = "no-store"
        return response
    }
}
