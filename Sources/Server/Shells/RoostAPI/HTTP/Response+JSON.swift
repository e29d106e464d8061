import Foundation
import HTTPTypes
import Hummingbird
import NIOCore

extension Response {
    /// A JSON answer that no cache may keep.
    package static func uncached(
        _ value: some Encodable, status: HTTPResponse.Status = .ok, _ request: Request, _ context: ResourceContext
    ) throws -> Response {
        var response = try context.responseEncoder.encode(value, from: request, context: context)
        response.status = status
        response.headers[.cacheControl] = "no-store"
        return response
    }

    /// An answer of the admin API, with sorted keys.
    package static func json(_ value: some Encodable) -> Response {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys]
        do {
            let body = ByteBuffer(bytes: try encoder.encode(value))
            return Response(
                status: .ok, headers: [.contentType: "application/json; charset=utf-8"],
                body: ResponseBody(byteBuffer: body))
        } catch {
            preconditionFailure("an answer could not be encoded as JSON: \(error)")
        }
    }
}
